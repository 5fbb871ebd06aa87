/**
 * The partitions of one topic, and the selection of a partition for each record.
 *
 * A record with a key goes to the partition that the key's hash selects, as with Java's producer. Records without a key
 * all go to one partition until a batch is full, and then switch to another partition. Partitions with few waiting
 * batches are more likely to be chosen. A rack-aware producer chooses among the partitions that are led in its rack.
 * Source: org.apache.kafka.clients.producer.internals.BuiltInPartitioner; KIP-480, KIP-794, KIP-1123.
 */
import { Buffer } from 'node:buffer';
import type { Random } from '@skarab/base';
import { type FieldValue, partitionForKey } from '@skarab/records';
import { PartitionQueue } from './partition-queue.ts';

export interface PartitionerSettings {
  readonly batchSize: number;
  readonly ignoreKeys: boolean;
  readonly adaptivePartitioning: boolean;
}

/** What the metadata says about the leaders of a topic's partitions. */
export interface Leaders {
  /** Whether the partition has a leader. */
  isAvailable(partition: number): boolean;
  /** Whether its leader is in the producer's rack. Only rack-aware producers have this. */
  readonly isNear?: ((partition: number) => boolean) | undefined;
}

/** A reused buffer into which string keys are encoded for hashing. */
const scratch = Buffer.allocUnsafeSlow(3 * 256);

export class TopicQueues {
  readonly name: string;
  partitions: readonly PartitionQueue[] = [];
  /**
   * The queue of every partition that the topic has ever had. Queues are never removed: a topic may be recreated with
   * fewer partitions and then grow again, and the sequence numbers must continue in that case.
   */
  readonly #all: PartitionQueue[] = [];
  readonly #settings: PartitionerSettings;
  readonly #random: Random;
  #current = -1;
  /** How many more bytes go to the current partition before another is chosen. */
  #remaining = 0;

  constructor(name: string, settings: PartitionerSettings, random: Random) {
    this.name = name;
    this.#settings = settings;
    this.#random = random;
  }

  /**
   * Sets how many partitions the topic has according to the metadata. A count of 0 is ignored, because the topic may be
   * missing from the metadata for a while.
   */
  resize(count: number): void {
    if (count === 0 || count === this.partitions.length) return;
    while (this.#all.length < count) this.#all.push(new PartitionQueue(this.name, this.#all.length));
    this.partitions = this.#all.slice(0, count);
    if (this.#current >= count) this.#current = -1;
  }

  /** Returns the partition for a record. */
  select(key: FieldValue, recordBytes: number, leaders: Leaders): number {
    if (key !== null && !this.#settings.ignoreKeys) return this.#partitionOf(key);
    if (this.#remaining <= 0 || this.#current < 0) {
      this.#current = this.#choose(leaders);
      this.#remaining = this.#settings.batchSize;
    }
    this.#remaining -= recordBytes;
    return this.#current;
  }

  #partitionOf(key: Uint8Array | string): number {
    const { length } = this.partitions;
    if (typeof key !== 'string') return partitionForKey(key, length);
    if (key.length > scratch.length / 3) return partitionForKey(Buffer.from(key), length);
    return partitionForKey(scratch, length, scratch.write(key));
  }

  #choose({ isAvailable, isNear }: Leaders): number {
    if (this.partitions.length === 1) return 0;
    const available = this.partitions.filter(({ partition }) => isAvailable(partition));
    const near = isNear === undefined ? [] : available.filter(({ partition }) => isNear(partition));
    const candidates = [near, available].find(({ length }) => length > 0) ?? this.partitions;
    if (!this.#settings.adaptivePartitioning) return candidates[this.#random.int(candidates.length)]!.partition;
    const longest = Math.max(...candidates.map(({ size }) => size));
    const weightOf = ({ size }: PartitionQueue): number => longest + 1 - size;
    let rest = this.#random.int(candidates.reduce((sum, queue) => sum + weightOf(queue), 0));
    for (const queue of candidates) {
      rest -= weightOf(queue);
      if (rest < 0) return queue.partition;
    }
    return candidates[0]!.partition;
  }
}
