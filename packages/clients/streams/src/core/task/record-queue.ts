import type { HeaderSource, Serde, SerdeContext } from '@skarab/client';
import type { SerdeTraits } from '../formats/serdes.ts';
import type { ByteStore } from '../state/byte-store.ts';
import type { Source } from '../topology/graph-node.ts';
import { FetchedRecords } from './fetched-records.ts';
import { createInputKeyCheck, type KeyCheck } from './input-key-check.ts';
import { MAX_STEP_MS, PartitionTime, RECORDS_TO_PASS_CLOCK } from './partition-time.ts';
import type { ProcessorNode } from './processor-node.ts';
import { SortBuffer, SortMark } from './sort-buffer.ts';
import { withoutSortTime } from './sort-times.ts';
import { createRecord, NO_HEADERS, type RecordContext, type StreamRecord } from './stream-record.ts';
import type { TaskContext } from './task-context.ts';
import type { Header, InputRecord } from './task-ports.ts';
import type { UpstreamWatermark } from './upstream-watermark.ts';

/** The broker's default limit for timestamps that are ahead of the clock. */
const MAX_AHEAD_MS = 3_600_000;

/** Whether a timestamp must come from a wrong clock. The test driver's clock says nothing about that. */
export function isFarAhead({ nowMs, settings }: TaskContext, timestamp: number): boolean {
  return timestamp - MAX_AHEAD_MS > nowMs && !settings.isSequential;
}

/** The fetched records of one input partition of a task. Only the record at the head is deserialized. */
export class RecordQueue implements HeaderSource {
  readonly topic: string;
  readonly source: Source;
  readonly #node: ProcessorNode;
  readonly #keyContext: SerdeContext;
  readonly #valueContext: SerdeContext;
  readonly #checkKey: KeyCheck | undefined;
  #head: StreamRecord | undefined;
  #recordContext: RecordContext | undefined;
  #headers = NO_HEADERS;
  /** The last record for which the serdes were asked to load schemas. */
  #prepared: InputRecord | undefined;
  readonly fetched: FetchedRecords = new FetchedRecords();
  /** Set for an internal topic that is sorted by time. Its fetched records pass through this buffer. */
  readonly sorted: SortBuffer | undefined;
  readonly mark: SortMark;
  /** The sorted queues that must have passed a record's time before it is taken from this queue. */
  awaited: readonly RecordQueue[] = [];
  lag: number | undefined;
  /** The highest timestamp processed from this queue. */
  timeMs = -1;
  /**
   * The offset after the last record that has counted for the partition time, or 0. Other records end no idle period.
   */
  timedOffset = 0;
  /** It leaves out timestamps that are far ahead, so that a wrong clock moves no watermark. */
  readonly time = new PartitionTime();
  /** Set for a repartition topic whose readers wait for the tasks that write it. */
  upstream: UpstreamWatermark | undefined;
  /**
   * When the queue was first seen to be empty while its partition had no lag. `max.task.idle.ms` counts from this time.
   */
  emptySinceMs: number | undefined;

  constructor(topic: string, source: Source, node: ProcessorNode, buffer: ByteStore | undefined) {
    this.topic = topic;
    this.mark = new SortMark(topic);
    this.sorted = buffer && new SortBuffer(buffer, this.fetched, this.mark);
    this.source = source;
    this.#node = node;
    this.#keyContext = { topic, isKey: true };
    this.#valueContext = { topic, isKey: false };
    this.#checkKey = createInputKeyCheck(node.task, topic, source);
  }

  /** The number of records that are fetched and not processed. */
  get length(): number {
    return this.fetched.length + (this.sorted?.length ?? 0);
  }

  /** The offset before which all records are processed. */
  get nextOffset(): number {
    return this.sorted?.firstOffset ?? this.fetched.nextOffset;
  }

  /** Whether records after `nextOffset` may be processed, so that the offset needs its `mark`. */
  get hasGaps(): boolean {
    return this.fetched.nextOffset < this.mark.endOffset || this.sorted?.firstOffset !== undefined;
  }

  /** The record that `peek` deserializes. */
  get first(): InputRecord | undefined {
    return this.sorted === undefined || this.sorted.hasLate ? this.fetched.first : this.sorted.first;
  }

  /** The time before which a repartition topic has no more records. */
  get watermarkMs(): number {
    return Math.min(this.upstream!.ms, this.sorted?.firstMs ?? Number.POSITIVE_INFINITY);
  }

  /** The partition time. A jump counts unconfirmed only if no record is known to follow it. */
  get eventTimeMs(): number {
    if (this.length > 0 || (this.lag ?? 0) > 0) return this.time.confirmedMs;
    const { nowMs, settings } = this.#node.task;
    return this.time.atEnd(Math.floor(nowMs) - settings.partitionIdleMs);
  }

  add(records: readonly InputRecord[]): void {
    if (records.length === 0) return;
    const { fetched, mark } = this;
    mark.checkPosition(records[0]!.offset);
    fetched.add(mark.filter(records));
    fetched.position = Math.max(fetched.position, records.at(-1)!.offset + 1);
    this.emptySinceMs = undefined;
  }

  header(name: string): Uint8Array | null | undefined {
    return this.#headers.findLast(({ key }: Header) => key === name)?.value;
  }

  /**
   * Deserializes and returns the first record. The queue must not be empty. Returns undefined if the record was invalid
   * and has been dropped, or if its schema is still loading.
   */
  peek(): StreamRecord | undefined {
    if (this.#head !== undefined) return this.#head;
    const inputRecord = this.first!;
    const { task, name } = this.#node;
    const headers = this.source.role === 'internal' ? withoutSortTime(inputRecord.headers) : inputRecord.headers;
    this.#headers = headers.length === 0 ? NO_HEADERS : headers;
    if (this.#needsLoading(inputRecord)) return undefined;
    task.recordContext = this.#recordContext = { topic: this.topic, offset: inputRecord.offset, record: inputRecord };
    try {
      this.#head = this.#decode(inputRecord);
    } catch (error) {
      task.fail(name, 'decode', error, inputRecord);
    }
    if (this.#head === undefined) this.#remove();
    return this.#head;
  }

  /** Sends the record that `peek` has returned through the topology. */
  processHead(): void {
    const record = this.#head!;
    const { task, forward } = this.#node;
    task.recordContext = this.#recordContext!;
    this.#remove();
    this.#observe(record.timestamp);
    if (task.trace === undefined) forward(record);
    else task.trace(task.recordContext.record!, () => forward(record));
  }

  #observe(timestamp: number): void {
    const { task } = this.#node;
    const { nowMs, settings } = task;
    if (timestamp > this.timeMs) {
      if (timestamp - (settings.isSequential ? MAX_AHEAD_MS : MAX_STEP_MS) > Math.max(nowMs, this.timeMs))
        this.#reportFuture(timestamp, 'it can close all earlier windows, whose records are then late');
      this.timeMs = timestamp;
    }
    if (isFarAhead(task, timestamp)) return;
    this.timedOffset = task.recordContext.offset + 1;
    if (this.time.observe(timestamp, settings.isSequential ? timestamp : nowMs))
      this.#reportFuture(timestamp, `after ${RECORDS_TO_PASS_CLOCK} such records in a row, the watermark follows them`);
  }

  #reportFuture(timestamp: number, effect: string): void {
    const { task, name } = this.#node;
    const message = `a record of ${this.topic} is ${timestamp - task.nowMs} ms ahead of the clock; ${effect}`;
    task.report('future-timestamp', name, undefined, timestamp, message);
  }

  #remove(): void {
    this.#head = undefined;
    this.#node.task.isDirty = true;
    if (this.sorted === undefined || this.sorted.hasLate) this.fetched.removeFirst();
    else this.sorted.removeFirst();
  }

  #needsLoading(inputRecord: InputRecord): boolean {
    const { key, value } = this.source;
    if ((key.prepare === undefined && value.prepare === undefined) || this.#prepared === inputRecord) return false;
    this.#prepared = inputRecord;
    const { task } = this.#node;
    const { keyBytes, valueBytes } = inputRecord;
    const forKey = keyBytes === null ? undefined : key.prepare?.(keyBytes, this.#keyContext, this);
    const forValue = valueBytes === null ? undefined : value.prepare?.(valueBytes, this.#valueContext, this);
    if (forKey !== undefined) task.waitFor(forKey, this.topic);
    if (forValue !== undefined) task.waitFor(forValue, this.topic);
    return task.loads > 0;
  }

  #decode(inputRecord: InputRecord): StreamRecord | undefined {
    const { source } = this;
    const key = this.#field(source.key, inputRecord.keyBytes, this.#keyContext);
    if (key !== null) this.#checkKey?.(key, inputRecord.keyBytes!);
    const value = this.#field(source.value, inputRecord.valueBytes, this.#valueContext);
    const timestamp = this.#timestampOf(inputRecord, key, value);
    const { task, name } = this.#node;
    if (timestamp < 0) {
      task.drop(name, 'invalid-timestamp', inputRecord.timestamp, `the option timestamp returned ${timestamp}`);
      return undefined;
    }
    if (task.hasChangelogs) task.limits.checkTimestamp(timestamp);
    return createRecord(key, value, timestamp, this.#headers);
  }

  #timestampOf({ timestamp }: InputRecord, key: unknown, value: unknown): number {
    const { extractor, role } = this.source;
    if (extractor === undefined) {
      if (timestamp >= 0) return timestamp;
      throw new RangeError('it has no timestamp; pass the option timestamp to take one from its value');
    }

    // A tombstone has no value to take a time from. In a backfill, Kafka's timestamp would be far ahead of the rows.
    if (role === 'table' && (value === null || key === null))
      return Math.max(this.time.atEnd(Number.POSITIVE_INFINITY), 0);
    const extracted = extractor(value, key, timestamp);
    if (extracted !== null && Number.isSafeInteger(Math.floor(extracted))) return Math.floor(extracted);
    throw new RangeError(`the option timestamp must return milliseconds since the epoch, but returned ${extracted}`);
  }

  #field(serde: Serde<unknown>, bytes: Uint8Array | null, context: SerdeContext): unknown {
    const field = bytes === null ? null : (serde.deserialize(bytes, context, this) ?? null);
    if (field !== null || this.source.role !== 'stream' || (serde as SerdeTraits).acceptsNull) return field;
    const name = context.isKey ? 'key' : 'value';
    throw new TypeError(`its ${name} is null; if that is expected, declare the topic with ${name}: nullable(…)`);
  }
}
