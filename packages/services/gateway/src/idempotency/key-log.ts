/**
 * Stores the result of each request that has an idempotency key. The results go to a topic that every gateway node
 * reads. The topic's retention determines when a key expires.
 */
import { type Clock, type Logger, parseVersioned } from '@skarab/base';
import type { ConsumerRecord, Kafka, ProducerRecord } from '@skarab/client';
import { type PreparedTopic, prepareTopic, readTopicConfig, TopicLog } from '@skarab/service';
import { hasFreeSlot } from '@skarab/service/callers';
import type { WrittenRecord } from '../records/record-to-write.ts';

export interface KeyResult {
  /** A hash of the request's content, which a retry must match. */
  readonly request: string;
  readonly records: readonly WrittenRecord[];
  /**
   * Identifies the caller, so that keys can be counted per caller. It is undefined in records from earlier releases of
   * the gateway.
   */
  readonly owner: string | undefined;
}

interface StoredResult extends Omit<KeyResult, 'records'> {
  /**
   * The written records' `[partition, offset, timestamp]` tuples as a JSON string, which takes a third of the memory of
   * objects.
   */
  readonly positions: string;
  readonly expiresMs: number;
}

export const KEY_TOPIC = '_skarab_idempotency_keys';
const PARTITIONS = 8;
/**
 * The retention time that the key topic gets when it is created. A node reads the topic's actual retention only when it
 * opens the log.
 */
const DEFAULT_WINDOW_MS = 3_600_000;
/**
 * The approximate memory that an idempotency key takes if its request had few records. If the request had many records,
 * the key counts as several keys towards the limit: one for every `KEY_BYTES` of its `positions`.
 */
const KEY_BYTES = 300;
const MAX_KEYS = 1_000_000;

export class KeyLog {
  readonly partitions: number;
  readonly #clock: Clock;
  readonly #log: TopicLog;
  readonly #windowMs: number;
  /** For each partition of the key topic, the stored results by key, in log order. */
  readonly #results: readonly Map<string, StoredResult>[];
  /** For each partition of the key topic, the ID of the node that appended the last result. */
  readonly #writers: string[] = [];
  /**
   * The number of keys, with large results counted as several (see `KEY_BYTES`). `#countByOwner` has the same count for
   * each caller.
   */
  #count = 0;
  readonly #countByOwner = new Map<string | undefined, number>();

  /**
   * Creates the topic if it is missing.
   *
   * @throws AdminError
   */
  static async open(kafka: Kafka, clock: Clock, logger: Logger): Promise<KeyLog> {
    await using admin = kafka.admin();
    const wanted = {
      name: KEY_TOPIC,
      partitions: PARTITIONS,
      configs: { 'cleanup.policy': 'delete', 'retention.ms': String(DEFAULT_WINDOW_MS), 'segment.ms': '600000' },
      from: 'earliest',
    } as const;
    const topic = await prepareTopic(admin, wanted, clock);
    const retentionMs = Number((await readTopicConfig(admin, KEY_TOPIC, 'retention.ms', clock)) ?? DEFAULT_WINDOW_MS);
    return new KeyLog(kafka, topic, retentionMs < 0 ? Number.POSITIVE_INFINITY : retentionMs, clock, logger);
  }

  private constructor(kafka: Kafka, topic: PreparedTopic, windowMs: number, clock: Clock, logger: Logger) {
    this.partitions = topic.starts.length;
    this.#clock = clock;
    this.#windowMs = windowMs;
    this.#results = topic.starts.map(() => new Map());
    const apply = (record: ConsumerRecord<string, string>): void => this.#apply(record);
    this.#log = new TopicLog(topic, { kafka, clock, logger, apply, isolationLevel: 'read_committed' });
  }

  /** The number of keys in memory, with large results counted as several. */
  get count(): number {
    return this.#count;
  }

  /** False once reading the topic has failed. The caller must then open a new log. */
  get isUsable(): boolean {
    return this.#log.isUsable;
  }

  /**
   * Returns the result for a key unless it has expired. Results from other nodes arrive a few milliseconds late;
   * `catchUp` waits for them.
   */
  find(partition: number, key: string): KeyResult | undefined {
    const result = this.#results[partition]!.get(key);
    if (result === undefined || result.expiresMs <= this.#clock.nowMs()) return undefined;
    return { request: result.request, records: recordsAt(JSON.parse(result.positions)), owner: result.owner };
  }

  /**
   * Returns whether a caller may store another key. When the limit on keys is nearly reached, only callers with few
   * keys may.
   */
  hasRoomFor(owner: string | undefined): boolean {
    const hasRoom = (): boolean => hasFreeSlot(MAX_KEYS, this.#count, () => this.#countByOwner.get(owner) ?? 0);
    if (hasRoom()) return true;
    // Remove expired keys here too. `add` normally does that, but it is not called while new keys are rejected.
    for (const results of this.#results) this.#forgetExpired(results);
    return hasRoom();
  }

  /** Returns the ID of the node that last appended to a partition, as far as this node has read. */
  writerOf(partition: number): string | undefined {
    return this.#writers[partition];
  }

  /** Returns the record that stores a request's result. Produce it in the same transaction as the request's records. */
  buildResultRecord(partition: number, key: string, result: KeyResult, nodeId: string): ProducerRecord<string, string> {
    const stored: Stored = [result.request, toPositions(result.records), nodeId, result.owner];
    return { topic: KEY_TOPIC, partition, key, value: JSON.stringify(stored) };
  }

  /** Adds a result to the in-memory index. Call this only after its record has been committed. */
  add(partition: number, key: string, result: KeyResult, timestamp = this.#clock.nowMs()): void {
    const results = this.#results[partition]!;
    this.#forgetExpired(results);
    const expiresMs = timestamp + this.#windowMs;
    if (expiresMs <= this.#clock.nowMs()) return;
    const earlier = results.get(key);
    if (earlier !== undefined) this.#changeCount(earlier, -1);
    const { request, records, owner } = result;
    const stored = { request, owner, positions: JSON.stringify(toPositions(records)), expiresMs };
    results.set(key, stored);
    this.#changeCount(stored, 1);
  }

  /**
   * Resolves when this node has read every result that was committed to the partition before the call.
   *
   * @throws ClientError
   * @throws StateError
   */
  catchUp(partition: number): Promise<void> {
    return this.#log.readToEnd(partition);
  }

  close(): Promise<void> {
    return this.#log.close();
  }

  #changeCount({ owner, positions }: StoredResult, sign: 1 | -1): void {
    const change = sign * Math.ceil(positions.length / KEY_BYTES);
    const own = (this.#countByOwner.get(owner) ?? 0) + change;
    this.#count += change;
    if (own === 0) this.#countByOwner.delete(owner);
    else this.#countByOwner.set(owner, own);
  }

  #forgetExpired(results: Map<string, StoredResult>): void {
    const nowMs = this.#clock.nowMs();
    for (const [oldest, result] of results) {
      if (result.expiresMs > nowMs) return;
      this.#changeCount(result, -1);
      results.delete(oldest);
    }
  }

  #apply({ partition, key, value, timestamp }: ConsumerRecord<string, string>): void {
    const [request, positions, nodeId, owner] = parseVersioned<Stored>('idempotency-keys', value ?? '', KEY_TOPIC);
    if (key === null || !positions.every(Array.isArray))
      throw new TypeError('the record is not the outcome of a request');
    this.#writers[partition] = nodeId;
    this.add(partition, key, { request, records: recordsAt(positions), owner: owner ?? undefined }, timestamp);
  }
}

type RecordPosition = [partition: number, offset: number, timestamp: number];
type Stored = [request: string, positions: RecordPosition[], nodeId: string, owner: string | null | undefined];

function toPositions(records: readonly WrittenRecord[]): RecordPosition[] {
  return records.map(({ partition, offset, timestamp }) => [partition, offset, timestamp]);
}

function recordsAt(positions: readonly RecordPosition[]): WrittenRecord[] {
  return positions.map(([partition, offset, timestamp]) => ({ partition, offset, timestamp }));
}
