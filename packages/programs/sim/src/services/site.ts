/** The applications of one cluster in a disaster recovery drill: producers, and a consumer group that lags. */
import type { Admin, Kafka, TopicPartition } from '@skarab/client';
import { PartitionCursor } from '@skarab/connect-mirror/flow';
import { SimClient } from '../clients/sim-client.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import type { Simulation } from '../cluster/simulation.ts';

export interface SiteRecord {
  readonly offset: number;
  readonly key: string;
  /** No two records have the same value, unless one is a copy of the other. */
  readonly value: string;
}

const GROUP = 'readers';
const KEYS = 5;
const MAX_BURST = 6;
const RETRY_MS = 100;
const PATIENCE_MS = 600_000;

export class Site {
  readonly name: string;
  readonly nodes: readonly SimNode[];
  readonly admin: Admin;
  /** The number of records that were sent here. */
  sent = 0;
  readonly #client: SimClient;
  readonly #kafka: Kafka;

  constructor(simulation: Simulation, name: string, process: number, nodes: readonly SimNode[]) {
    this.name = name;
    this.nodes = nodes;
    this.#client = new SimClient(simulation, process, nodes);
    this.#kafka = this.#client.kafka();
    this.admin = this.#kafka.admin();
  }

  /** Writes a few records. With `openMs`, it uses a transaction that stays open for that long, and may abort it. */
  async write(partition: TopicPartition, openMs?: number): Promise<void> {
    const { random } = this.#client.simulation;
    await using producer = this.#kafka.producer({
      deliveryTimeoutMs: PATIENCE_MS,
      maxBlockMs: PATIENCE_MS,
      ...(openMs !== undefined && { transactionalId: 'application' }),
    });
    const transaction = openMs === undefined ? undefined : await producer.beginTransaction();
    const send = () => producer.send({ ...partition, key: `${random.int(KEYS)}`, value: `${this.name}${this.sent++}` });
    await Promise.all(Array.from({ length: 1 + random.int(MAX_BURST) }, send));

    await this.#client.pause(openMs ?? 0);
    await (random.int(3) === 0 ? transaction?.abort() : transaction?.commit());
  }

  /** Returns the committed records of a partition. */
  read(partition: TopicPartition): Promise<SiteRecord[]> {
    return this.#client.retry(async () => {
      const { clock } = this.#client.simulation;
      await using cursor = new PartitionCursor(this.#kafka, partition, { clock, isolationLevel: 'read_committed' });
      const found: SiteRecord[] = [];
      for await (const { records } of cursor.readTo(await cursor.offsetAt('latest')))
        found.push(...records.map(({ offset, key, value }) => ({ offset, key: textOf(key), value: textOf(value) })));
      return found;
    });
  }

  /** Returns the group's committed offset, or undefined if it has none. */
  async offsetIn({ topic, partition }: TopicPartition): Promise<number | undefined> {
    const { offsets } = await this.#client.retry(() => this.admin.listGroupOffsets(GROUP));
    return offsets.find((one) => one.topic === topic && one.partition === partition)?.offset;
  }

  commit(partition: TopicPartition, offset: number): Promise<void> {
    return this.#client.retry(() => this.admin.alterGroupOffsets(GROUP, { ...partition, offset }));
  }

  /** Returns the leader and the follower of a partition with two replicas, once both are in sync. */
  async replicasOf({ topic, partition }: TopicPartition): Promise<[SimNode, SimNode]> {
    for (; ; await this.#client.pause(RETRY_MS)) {
      const { leader, inSyncReplicas: isr } = (await this.#client.retry(() => this.admin.describeTopics(topic)))
        .partitions[partition]!;
      const nodeOf = (id: number | null | undefined) => this.nodes.find((node) => node.id === id)!;
      if (isr.length === 2 && leader !== null) return [nodeOf(leader), nodeOf(isr.find((id) => id !== leader))];
    }
  }
}

const textOf = (bytes: Uint8Array | null): string => Buffer.from(bytes!).toString();
