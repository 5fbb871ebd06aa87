/**
 * A simulated cluster for tests of transactions, in which every broker leads partitions. Provides clients, faults and
 * committed records.
 */
import assert from 'node:assert/strict';
import type { ClusterClient } from '@skarab/connections';
import { committedRecords, PartitionFetcher, READ_COMMITTED } from '@skarab/sim/clients';
import { clientOf } from './cluster-client.ts';
import { Simulation } from './simulation.ts';
import { type Protocol, TransactionClient } from './transaction-client.ts';

export const BROKERS = 3;
export const TOPIC = 'accounts';
export const PARTITIONS = 6;
export const PROTOCOLS: readonly Protocol[] = ['addedByBrokers', 'addedByClient'];
export type Fault = 'kill' | 'pause' | 'isolate' | 'cut';

export class TransactionCluster {
  readonly simulation: Simulation;
  readonly #clients: TransactionClient[] = [];

  static async start(seed: number): Promise<TransactionCluster> {
    const simulation = await Simulation.start({ seed, brokers: BROKERS });
    const started = new TransactionCluster(simulation);
    const { cluster } = simulation;
    const configs = { 'min.insync.replicas': '2' };
    await simulation.run(cluster.createTopic({ topic: TOPIC, partitions: PARTITIONS, replicationFactor: 3, configs }));
    assert.equal(new Set(started.partitions().map((i) => started.leaderOf(i))).size, BROKERS);
    return started;
  }

  private constructor(simulation: Simulation) {
    this.simulation = simulation;
  }

  get cluster() {
    return this.simulation.cluster;
  }

  /** Requests that clients have retried. */
  get retries(): number {
    return this.#clients.reduce((sum, { producer }) => sum + producer.retries, 0);
  }

  partitions(): number[] {
    return Array.from({ length: PARTITIONS }, (_, i) => i);
  }

  leaderOf(partition: number, topic = TOPIC): number {
    return this.cluster.registration(topic, partition)!.leader;
  }

  client(transactionalId: string, protocol: Protocol): TransactionClient {
    const client = new TransactionClient(clientOf(this.simulation), transactionalId, protocol);
    this.#clients.push(client);
    return client;
  }

  /** Returns the broker that coordinates a transactional ID or a group. */
  coordinatorOf(topic: '__transaction_state' | '__consumer_offsets', key: string): number {
    let hash = 0;
    for (let i = 0; i < key.length; i++) hash = (Math.imul(hash, 31) + key.charCodeAt(i)) | 0;
    const { partitions } = this.cluster.controller.image.topics.byName.get(topic)!;
    return partitions[(hash & 0x7fffffff) % partitions.length]!.leader;
  }

  kill(id: number): Promise<void> {
    return this.simulation.run(this.cluster.broker(id).kill());
  }

  /** Injects one of `faults` at random. */
  async injectFault(id: number, faults: readonly Fault[]): Promise<void> {
    const broker = this.cluster.broker(id);
    const actions: Record<Fault, () => Promise<void> | void> = {
      kill: () => this.kill(id),
      pause: () => broker.pause(),
      isolate: () => this.cluster.isolate(id),
      cut: () => this.cluster.partition(id, (id % BROKERS) + 1),
    };
    await actions[faults[this.simulation.random.int(faults.length)]!]();
  }

  /** Repairs the network, starts all brokers, and waits until all replicas are in sync. */
  async restore(): Promise<void> {
    for (const broker of this.cluster.brokers) broker.resume();
    this.cluster.heal();
    for (const broker of this.cluster.brokers) if (!broker.isRunning) await this.simulation.run(broker.start());
    const names = [TOPIC, '__transaction_state', '__consumer_offsets'];
    const isWhole = (): boolean =>
      names
        .flatMap((name) => this.cluster.controller.image.topics.byName.get(name)?.partitions ?? [])
        .every(({ isr }) => isr.length === BROKERS);
    await this.simulation.run(this.cluster.until(isWhole, 60_000));
  }

  /** Returns what consumers with isolation level read_committed see, after all transactions have ended. */
  async committed(): Promise<string[]> {
    const client = clientOf(this.simulation);
    const read = (partition: number) => this.simulation.run(readToEnd(client, partition));
    const values: string[] = [];
    for (const partition of this.partitions()) values.push(...(await read(partition)));
    client.close();
    return values.sort();
  }

  close(): Promise<void> {
    return this.simulation.run(this.cluster.close());
  }
}

/** Reads a partition until its last stable offset is its high watermark. */
async function readToEnd(client: ClusterClient, partition: number): Promise<string[]> {
  const fetcher = new PartitionFetcher(client, TOPIC, partition, READ_COMMITTED);
  const values: string[] = [];
  for (let offset = 0; ; ) {
    const data = await fetcher.fetch(offset);
    if (data === undefined) continue;
    const { records, nextOffset } = committedRecords(data, offset);
    for (const { value } of records) values.push(value);
    offset = nextOffset;
    if (BigInt(offset) === data.highWatermark) return values;
  }
}
