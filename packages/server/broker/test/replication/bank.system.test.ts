/**
 * Clients transfer money between accounts in transactions, while brokers are killed, paused and disconnected at random.
 * The accounts are partitions on three brokers.
 *
 * In the end, committed transactions are visible as a whole, aborted ones not at all, and nothing hangs. SEED=… repeats
 * a run, ROUNDS=… makes it longer, DEBUG=1 prints the logs of the brokers.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TransactionAbortableError } from '@skarab/sim/clients';
import { seeds } from '../../../../../tests/harness/seeds.ts';
import { BROKERS, type Fault, PARTITIONS, PROTOCOLS, TOPIC, TransactionCluster } from './transaction-cluster.ts';

const ROUNDS = Number(process.env['ROUNDS'] ?? 8);
const SEEDS = seeds(1, [19, 23]);

/** Clients that transfer money, each with a consumer group, and the outcomes of their transfers. */
class Bank {
  readonly cluster: TransactionCluster;
  /** By transfer: true if it was committed, false if aborted. */
  readonly ended = new Map<string, boolean>();
  /** By client: the position in its last committed transfer, which is the committed offset of its group. */
  readonly positions = new Map<string, number>();
  /** True if a coordinator can be isolated. It may then return old offsets, because it does not know its successor. */
  readonly #mayBeStale: boolean;
  readonly #work: Promise<unknown>;
  #isStopping = false;
  failure: unknown;

  constructor(cluster: TransactionCluster, mayBeStale: boolean) {
    this.cluster = cluster;
    this.#mayBeStale = mayBeStale;
    this.#work = Promise.all(PROTOCOLS.flatMap((protocol) => [1, 2].map((n) => this.#transfer(protocol, n))));
    this.#work.catch((error: unknown) => {
      this.failure = error;
    });
  }

  /**
   * Stops after the transfers in flight.
   *
   * @throws the errors of the clients.
   */
  async stop(): Promise<void> {
    this.#isStopping = true;
    await this.cluster.simulation.run(this.#work);
  }

  async #transfer(protocol: (typeof PROTOCOLS)[number], n: number): Promise<void> {
    const { random } = this.cluster.simulation;
    const id = `${protocol} ${n}`;
    const client = this.cluster.client(id, protocol);
    await client.producer.initialize();

    for (let position = 0; !this.#isStopping; position++) {
      const transfer = `${id}/${position}`;
      const [from, to] = [random.int(PARTITIONS), random.int(PARTITIONS)];
      const amount = 1 + random.int(100);
      let isCommit = random.next() < 0.7;

      try {
        await client.producer.send(TOPIC, from, [`${transfer} ${-amount}`]);
        await client.producer.commitOffset(id, TOPIC, 0, position);
        await client.producer.send(TOPIC, to, [`${transfer} ${amount}`]);
      } catch (error) {
        // For example, a paused coordinator that does not know of its successor yet has verified the transaction.
        if (!(error instanceof TransactionAbortableError)) throw error;
        isCommit = false;
      }

      await client.producer.end(isCommit);
      this.ended.set(transfer, isCommit);
      if (isCommit) this.positions.set(id, position);
      if (this.#mayBeStale) continue;
      assert.equal(await client.committedOffset(id, TOPIC, 0), this.positions.get(id) ?? -1, `offset of ${transfer}`);
    }

    client.close();
  }

  async check(): Promise<void> {
    const lines = (await this.cluster.committed()).map((value) => /^(.*) (-?\d+)$/.exec(value)!);
    const sum = lines.reduce((total, [, , amount]) => total + Number(amount), 0);
    assert.equal(sum, 0);
    const seen = new Map<string, number>();
    for (const [, transfer] of lines) seen.set(transfer!, (seen.get(transfer!) ?? 0) + 1);
    for (const [transfer, isCommit] of this.ended)
      assert.equal(seen.get(transfer) ?? 0, isCommit ? 2 : 0, `${transfer} ${isCommit ? 'committed' : 'aborted'}`);
    assert.equal(seen.size, [...this.ended.values()].filter((isCommit) => isCommit).length);
    const client = this.cluster.client('auditor', 'addedByBrokers');
    for (const [id, position] of this.positions)
      assert.equal(
        await this.cluster.simulation.run(client.committedOffset(id, TOPIC, 0)),
        position,
        `offset of ${id}`,
      );
    client.close();
  }
}

async function run(seed: number, faults: readonly Fault[]): Promise<void> {
  const cluster = await TransactionCluster.start(seed);
  const { simulation } = cluster;
  const { random } = simulation;
  const bank = new Bank(cluster, faults.length > 1);
  for (let round = 0; round < ROUNDS && bank.failure === undefined; round++) {
    await simulation.pass(200 + random.int(1500));
    await cluster.injectFault(1 + random.int(BROKERS), faults);
    await simulation.pass(random.int(4000));
    await cluster.restore();
  }
  await bank.stop();
  await bank.check();
  assert.ok(bank.ended.size > 4 * ROUNDS, `${bank.ended.size} transactions`);
  assert.ok(cluster.retries > 0);
  await cluster.close();
}

for (const seed of SEEDS) {
  test(`keeps the total of all accounts while brokers are killed (seed ${seed})`, () => run(seed, ['kill']));
  test(`keeps the total of all accounts while brokers are killed, paused and disconnected (seed ${seed})`, () =>
    run(seed, ['kill', 'pause', 'isolate', 'cut']));
}
