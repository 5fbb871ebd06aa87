/**
 * Simulates the applications on a replicator's source cluster: one producer for each partition, and a consumer group
 * that reads what they write.
 *
 * Each producer uses a different codec. The producers of odd partitions write in transactions, and abort some of them.
 */
import { type Admin, ClientError, type Producer } from '@skarab/client';
import { compressionTypes } from '@skarab/records';
import { SimClient } from '../clients/sim-client.ts';
import type { Simulation } from '../cluster/simulation.ts';

export const EVENTS_TOPIC = 'events';
export const EVENTS_GROUP = 'readers';

const APPLICATIONS = 197;
const MAX_BURST = 6;
/** A timeout that is longer than any fault lasts. */
const PATIENCE_MS = 600_000;

export class SourceApplications {
  /**
   * For each partition, the offset before which the group has read all records. The group commits only these offsets.
   */
  readonly positions: number[] = [];
  /**
   * Whether the group is currently reading. Even if this is false, the group reads everything at the end of the run.
   */
  isReading = true;
  readonly #simulation: Simulation;
  readonly #client: SimClient;
  readonly #admin: Admin;
  /** For each partition, the offset after its last committed record. */
  readonly #ends: number[] = [];
  readonly #loops: Promise<void>[] = [];
  readonly #maxPauseMs: number;
  #values = 0;
  #isStopped = false;

  /** `maxPauseMs` is the longest time that a producer waits between two bursts of records. */
  constructor(simulation: Simulation, maxPauseMs: number) {
    this.#maxPauseMs = maxPauseMs;
    this.#simulation = simulation;
    this.#client = new SimClient(simulation, APPLICATIONS, simulation.remoteNodes);
    this.#admin = this.#client.kafka().admin();
  }

  /** The number of partitions that have a producer. */
  get partitions(): number {
    return this.#ends.length;
  }

  /** Creates the topic, and starts the applications. */
  async start(partitions: number): Promise<void> {
    await this.#admin.ensureTopic({ name: EVENTS_TOPIC, partitions });
    while (this.partitions < partitions) this.#addProducer();
    this.#loops.push(this.#consume());
  }

  /** Adds partitions to the topic until it has `total`. */
  async grow(total: number): Promise<void> {
    await this.#client.retry(() =>
      this.#admin.createPartitions({ topic: EVENTS_TOPIC, total }).catch((error: unknown) => {
        // This code means that an earlier attempt has already made the change.
        if (!(error instanceof ClientError && error.code === 'INVALID_PARTITIONS')) throw error;
      }),
    );
    while (this.partitions < total && !this.#isStopped) this.#addProducer();
  }

  /** Stops the applications. Each producer writes once more, and the group then reads and commits everything. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#loops);
    this.positions.splice(0, this.partitions, ...this.#ends);
    await this.#commit();
  }

  #addProducer(): void {
    const partition = this.#ends.push(0) - 1;
    this.positions.push(0);
    this.#loops.push(this.#produce(partition));
  }

  async #produce(partition: number): Promise<void> {
    const { random, seed } = this.#simulation;
    const isTransactional = partition % 2 === 1;
    await using producer = this.#client.kafka().producer({
      compression: compressionTypes[(seed + partition) % compressionTypes.length],
      deliveryTimeoutMs: PATIENCE_MS,
      maxBlockMs: PATIENCE_MS,
      ...(isTransactional && { transactionalId: `application-${partition}` }),
    });

    for (let isLast = false; !isLast; ) {
      await this.#client.pause(random.int(this.#maxPauseMs));
      isLast = this.#isStopped;
      const transaction = isTransactional ? await producer.beginTransaction() : undefined;
      const end = await this.#sendBurst(producer, partition);
      if (transaction !== undefined && !isLast && random.int(4) === 0) await transaction.abort();
      else {
        await transaction?.commit();
        this.#ends[partition] = end;
      }
    }
  }

  /** Sends a random number of records, and returns the offset after the last one. */
  async #sendBurst(producer: Producer, partition: number): Promise<number> {
    const length = 1 + this.#simulation.random.int(MAX_BURST);
    const send = () => producer.send({ topic: EVENTS_TOPIC, partition, value: `event-${this.#values++}` });
    return (await Promise.all(Array.from({ length }, send))).at(-1)!.offset + 1;
  }

  /**
   * Runs the consumer group. It lags by a random amount, so that its position is sometimes inside a batch or at a
   * transaction marker.
   */
  async #consume(): Promise<void> {
    const { random } = this.#simulation;
    while (!this.#isStopped) {
      for (const [partition, position] of this.isReading ? this.positions.entries() : [])
        this.positions[partition] = position + random.int(Math.ceil((this.#ends[partition]! - position) / 2) + 1);
      await this.#commit();
      await this.#client.pause(random.int(2 * this.#maxPauseMs));
    }
  }

  #commit(): Promise<void> {
    const offsets = this.positions.map((offset, partition) => ({ topic: EVENTS_TOPIC, partition, offset }));
    return this.#client.retry(() => this.#admin.alterGroupOffsets(EVENTS_GROUP, offsets));
  }
}
