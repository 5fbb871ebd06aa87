/**
 * Brokers are killed, paused, disconnected, lose power and get partitions reassigned at random, while producers write
 * with acks=all.
 *
 * In the end all replicas are equal byte by byte. They contain every acknowledged record once, at its acknowledged
 * offset, and every other record that was ever visible to a consumer. SEED=… repeats a run, ROUNDS=… makes it longer,
 * DEBUG=1 prints what happens.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newAlterPartitionReassignmentsRequest, newReassignableTopic } from '@skarab/protocol';
import { iterateBatches } from '@skarab/records';
import { seeds } from '../../../../../tests/harness/seeds.ts';
import { CommittedReads } from './committed-reads.ts';
import { Invariants } from './invariants.ts';
import { LedgerProducer } from './ledger-producer.ts';
import { bytesOf, logsOf } from './replica-view.ts';
import { Simulation } from './simulation.ts';

const TOPIC = 'ledger';
const PARTITIONS = 3;
const BROKERS = 4;
const READ_EVERY_MS = 25;
const AMBUSH_MS = 4000;
/** Fields of a registration that DEBUG=1 prints. */
const TRACED_FIELDS = [
  'leader',
  'leaderEpoch',
  'partitionEpoch',
  'isr',
  'elr',
  'lastKnownElr',
  'replicas',
  'addingReplicas',
  'removingReplicas',
];
const ROUNDS = Number(process.env['ROUNDS'] ?? 12);
const SEEDS = seeds(4);

class Run {
  readonly simulation: Simulation;
  readonly producers: LedgerProducer[];
  readonly history: string[] = [];
  readonly #paused = new Set<number>();
  readonly #reads: CommittedReads;
  readonly #traced: string[] = [];

  static async start(seed: number): Promise<Run> {
    const simulation = await Simulation.start({ seed, brokers: BROKERS });
    await simulation.run(
      simulation.cluster.createTopic({
        topic: TOPIC,
        partitions: PARTITIONS,
        replicationFactor: 3,
        configs: { 'min.insync.replicas': '2', 'segment.bytes': '1048576' },
      }),
    );
    return new Run(simulation);
  }

  private constructor(simulation: Simulation) {
    this.simulation = simulation;
    const { cluster } = simulation;
    const invariants = new Invariants(cluster);
    this.#reads = new CommittedReads(cluster, TOPIC);
    let ticks = 0;
    simulation.onTick = () => {
      invariants.check();
      if (ticks++ % READ_EVERY_MS === 0) this.#reads.read();
      for (const { failure } of this.producers) if (failure !== undefined) throw failure;
      if (process.env['DEBUG'] !== undefined) this.#trace();
    };
    this.producers = Array.from({ length: PARTITIONS }, (_, i) => new LedgerProducer(simulation, TOPIC, i));
    for (const producer of this.producers) producer.start();
  }

  registrations() {
    return Array.from({ length: PARTITIONS }, (_, i) => this.simulation.cluster.registration(TOPIC, i)!);
  }

  /** Injects one fault and lets some time pass. */
  async round(): Promise<void> {
    const { simulation } = this;
    const { random, cluster } = simulation;
    const running = cluster.brokers.filter((broker) => broker.isRunning && !this.#paused.has(broker.id));
    const chosen = running[random.int(running.length)];
    if (chosen === undefined) {
      this.#resume();
      return;
    }

    const faults: Record<string, () => Promise<void> | void> = {
      kill: () => this.#kill(chosen.id, 'kill'),
      crash: () => this.#kill(chosen.id, 'crash'),
      restart: () => this.#restart(),
      pause: () => {
        this.#paused.add(chosen.id);
        chosen.pause();
      },
      resume: () => this.#resume(),
      cut: () => cluster.partition(chosen.id, (chosen.id % BROKERS) + 1),
      isolate: () => cluster.isolate(chosen.id),
      heal: () => cluster.heal(),
      move: () => this.#move(),
      ambush: () => this.#ambush(),
    };

    const names = Object.keys(faults);
    const name = names[random.int(names.length)]!;
    this.history.push(`${Math.round(simulation.clock.monotonicMs())} ${name} ${chosen.id}`);
    await faults[name]!();
    await simulation.pass(100 + random.int(2500));
  }

  /** Repairs everything, completes all requests and reassignments, and waits until the replicas have caught up. */
  async settle(): Promise<void> {
    const { simulation } = this;
    const { cluster } = simulation;
    this.#resume();
    cluster.heal();
    await this.#restart();
    await simulation.run(Promise.all(this.producers.map((producer) => producer.stop())));

    const isWhole = (): boolean =>
      this.registrations().every(
        ({ isr, addingReplicas, removingReplicas }) =>
          isr.length === 3 && addingReplicas.length + removingReplicas.length === 0,
      );
    await simulation.run(cluster.until(isWhole, 60_000));

    const areEqual = (): boolean =>
      this.producers.every((_, i) => {
        const logs = [...logsOf(cluster, TOPIC, i).values()];
        return logs.length === 3 && new Set(logs.flatMap((log) => [log.logEndOffset, log.highWatermark])).size === 1;
      });
    await simulation.run(cluster.until(areEqual, 60_000));
  }

  check(): void {
    for (const [i, producer] of this.producers.entries()) {
      const logs = [...logsOf(this.simulation.cluster, TOPIC, i).values()];
      this.#reads.check(i, logs[0]!);
      const [first, ...others] = logs.map(bytesOf);
      for (const other of others) assert.ok(first!.equals(other), `replicas of partition ${i} differ`);
      const stored = new Map<number, string>();
      for (const batch of iterateBatches(first!))
        for (const { offset, value } of batch.records()) stored.set(offset, Buffer.from(value!).toString());
      for (const { offset, value } of producer.acknowledged)
        assert.equal(stored.get(offset), value, `acknowledged at ${offset} of partition ${i}`);
      assert.equal(new Set(stored.values()).size, stored.size, `duplicates in partition ${i}`);
    }
  }

  async #kill(id: number, how: 'kill' | 'crash'): Promise<void> {
    if (!this.#mayDie(id)) return;
    this.history.push(`  ${how} ${id}`);
    if (how === 'crash') await this.simulation.crash(id);
    else await this.simulation.run(this.simulation.cluster.broker(id).kill());
  }

  /**
   * True if every partition has another live broker that can lead it; Kafka does not promise more. A broker that dies
   * is out of ISR and ELR from its next registration until it has caught up.
   */
  #mayDie(id: number): boolean {
    const holds = (other: number): boolean => {
      const broker = this.simulation.cluster.broker(other);
      return other !== id && broker.isRunning && broker.server.reasonNotReady === undefined;
    };
    return this.registrations().every(({ isr, elr }) => [...isr, ...elr].some(holds));
  }

  /** Kills the leader of a partition at the moment when its ISR grows. */
  async #ambush(): Promise<void> {
    await this.#restart();
    const sizes = this.registrations().map(({ isr }) => isr.length);
    for (let ms = 0; ms < AMBUSH_MS; ms++) {
      await this.simulation.tick();
      const now = this.registrations();
      const grown = now.findIndex(({ isr }, i) => isr.length > sizes[i]!);
      for (const [i, { isr }] of now.entries()) sizes[i] = isr.length;
      if (grown >= 0 && now[grown]!.leader >= 0) {
        await this.#kill(now[grown]!.leader, 'kill');
        return;
      }
    }
  }

  async #restart(): Promise<void> {
    const dead = this.simulation.cluster.brokers.filter((broker) => !broker.isRunning);
    await this.simulation.run(Promise.all(dead.map((broker) => broker.start())));
  }

  #resume(): void {
    for (const id of this.#paused) this.simulation.cluster.broker(id).resume();
    this.#paused.clear();
  }

  async #move(): Promise<void> {
    const { random, cluster } = this.simulation;
    const first = 1 + random.int(BROKERS);
    const replicas = [0, 1, 2].map((i) => ((first - 1 + i) % BROKERS) + 1);
    const partitionIndex = random.int(PARTITIONS);
    const { addingReplicas, removingReplicas } = this.registrations()[partitionIndex]!;
    // Kafka's controller never completes a reassignment that reverts the one in progress.
    if (addingReplicas.length + removingReplicas.length > 0) return;
    const partitions = [{ partitionIndex, replicas }];
    const topics = [newReassignableTopic({ name: TOPIC, partitions })];
    const request = newAlterPartitionReassignmentsRequest({ timeoutMs: 5000, topics });
    await this.simulation.run(
      cluster.controller.controller.alterPartitionReassignments({ requestVersion: 1 }, request),
    );
  }

  /** Prints changed registrations (DEBUG=1). */
  #trace(): void {
    for (const [i, registration] of this.registrations().entries()) {
      const text = JSON.stringify(registration, TRACED_FIELDS);
      if (this.#traced[i] === text) continue;
      this.#traced[i] = text;
      const ends = [...logsOf(this.simulation.cluster, TOPIC, i)].map(
        ([id, log]) => `${id}: ${log.highWatermark}..${log.logEndOffset}`,
      );
      console.error(Math.round(this.simulation.clock.monotonicMs()), `${TOPIC}-${i}`, text, ends.join(', '));
    }
  }
}

for (const seed of SEEDS) {
  test(`replicas are equal and contain all acknowledged records after random faults (SEED=${seed})`, async (t) => {
    const run = await Run.start(seed);
    t.after(() => run.simulation.run(run.simulation.cluster.close()));
    try {
      for (let i = 0; i < ROUNDS; i++) await run.round();
      await run.settle();
      run.check();
    } catch (error) {
      t.diagnostic(run.history.join('\n'));
      throw error;
    }
    const count = run.producers.reduce((sum, { acknowledged }) => sum + acknowledged.length, 0);
    t.diagnostic(
      `${count} records, ${Math.round(run.simulation.clock.monotonicMs())} ms, ${run.history.length} faults`,
    );
    // With some seeds, the clients' first broker is cut off from the controller, which assigns producer IDs, for almost
    // the whole run.
    assert.ok(count > 0, 'producers made progress');
  });
}
