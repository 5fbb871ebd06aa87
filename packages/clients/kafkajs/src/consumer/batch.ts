/** Converts fetched records to kafkajs batches and messages. */
import type { Buffer } from 'node:buffer';
import type { ConsumerRecord } from '@skarab/client';

export interface ReceivedHeaders {
  [name: string]: Buffer | string | (Buffer | string)[] | undefined;
}

interface MessageFields {
  key: Buffer | null;
  value: Buffer | null;
  /** The message's timestamp in milliseconds since the epoch, as a string. */
  timestamp: string;
  attributes: number;
  offset: string;
}

/**
 * A consumed message. At run time, it always has `headers`. The type's variant with `size` exists only because kafkajs
 * declares that variant, and test doubles may imitate it.
 */
export type KafkaMessage = MessageFields &
  ({ headers: ReceivedHeaders; size?: never } | { size: number; headers?: never });

/** Consecutive messages of one partition, as `eachBatch` receives them. Offsets are strings. */
export interface Batch {
  topic: string;
  partition: number;
  highWatermark: string;
  messages: KafkaMessage[];
  /** Returns true if `messages` is empty. */
  isEmpty(): boolean;
  /** Returns the offset at which the batch begins. */
  firstOffset(): string | null;
  /** The last offset of the batch, including transaction markers and aborted records after the last message. */
  lastOffset(): string;
  /** How many offsets of the partition follow the batch's last offset. */
  offsetLag(): string;
  /** How many offsets of the partition follow the batch's first offset. */
  offsetLagLow(): string;
}

export interface OffsetRange {
  readonly topic: string;
  readonly partition: number;
  readonly firstOffset: number;
  readonly lastOffset: number;
}

export class FetchedBatch implements Batch {
  readonly topic: string;
  readonly partition: number;
  readonly highWatermark: string;
  readonly messages: KafkaMessage[];
  readonly #first: number;
  readonly #last: number;
  readonly #end: number;

  /**
   * `endOffset` is the partition's high watermark, or its last stable offset if the consumer reads only committed
   * messages.
   */
  constructor(batch: OffsetRange, records: readonly ConsumerRecord[], endOffset: number) {
    this.topic = batch.topic;
    this.partition = batch.partition;
    this.highWatermark = String(endOffset);
    this.messages = records.map(messageOf);
    this.#first = batch.firstOffset;
    this.#last = batch.lastOffset;
    this.#end = endOffset;
  }

  isEmpty(): boolean {
    return this.messages.length === 0;
  }

  firstOffset(): string | null {
    return String(this.#first);
  }

  lastOffset(): string {
    return String(this.#last);
  }

  offsetLag(): string {
    return String(this.#end - 1 - this.#last);
  }

  offsetLagLow(): string {
    return String(this.#end - 1 - this.#first);
  }
}

function messageOf(record: ConsumerRecord): KafkaMessage & { magicByte: 2; isControlRecord: false } {
  const headers: ReceivedHeaders = {};
  for (const { key, value } of record.headers) {
    const bytes = value as Buffer;
    const before = Object.hasOwn(headers, key) ? headers[key] : undefined;
    const all = before === undefined ? bytes : [before, bytes].flat();
    // Use `defineProperty` for a header named `__proto__`, because assigning it would replace the prototype of
    // `headers`.
    if (key !== '__proto__') headers[key] = all;
    else Object.defineProperty(headers, key, { value: all, enumerable: true, writable: true, configurable: true });
  }

  return {
    key: record.keyBytes,
    value: record.valueBytes,
    timestamp: String(record.timestamp),
    attributes: 0,
    offset: String(record.offset),
    headers,
    magicByte: 2,
    isControlRecord: false,
  };
}
