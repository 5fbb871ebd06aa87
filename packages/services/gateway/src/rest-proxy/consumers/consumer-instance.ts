/**
 * A REST Proxy consumer instance: a consumer that lives across a client's requests, with its subscription, positions
 * and record format.
 *
 * A record counts as consumed only once it is part of a response, so that commits never include records that the client
 * has not received.
 */
import { type Clock, messageOf, partitionName } from '@skarab/base';
import type { Consumer, ConsumerRecord, OffsetToCommit, TopicPartition } from '@skarab/client';
import { RestError } from '../../requests/rest-error.ts';
import type { Format, RecordFormats } from '../record-format.ts';
import { BatchTaker, type TakenBatch } from './batch-taker.ts';

export interface InstanceSettings {
  readonly format: Format;
  /** A request for records keeps waiting until the collected keys and values total this many bytes. */
  readonly minBytes: number;
  /** How long a request for records may wait. */
  readonly timeoutMs: number;
}

/**
 * What an instance reads. It either subscribes to topics or to a pattern, and the group then assigns its partitions. Or
 * it has a fixed list of partitions.
 */
type Selection =
  | { readonly topics: readonly string[] }
  | { readonly pattern: RegExp }
  | { readonly partitions: readonly TopicPartition[] };

/**
 * Opens a consumer. With `hasPattern`, the consumer must use the consumer group protocol, in which brokers evaluate the
 * pattern. If the gateway evaluated it, a malicious pattern could block the event loop.
 */
export type OpenConsumer = (options: { readonly hasPattern: boolean }) => Consumer;

export interface ReadLimits {
  readonly timeoutMs: number;
  /** The maximum total size of the keys and values in a response. The first record is returned even if it is larger. */
  readonly maxBytes: number;
  /** Aborted when the client disconnects. */
  readonly signal: AbortSignal | undefined;
}

export interface RecordView {
  readonly topic: string;
  readonly key: unknown;
  readonly value: unknown;
  readonly partition: number;
  readonly offset: number;
}

const CLOSE_TIMEOUT_MS = 5000;

export class ConsumerInstance {
  readonly settings: InstanceSettings;
  readonly #open: OpenConsumer;
  readonly #formats: RecordFormats;
  readonly #clock: Clock;
  #consumer: Consumer;
  #taker: BatchTaker;
  #selection: Selection | undefined;
  /** Settles when the last request for records has ended. */
  #lastRead: Promise<unknown> = Promise.resolve();

  /** `open` must return a new consumer on each call, because a change of subscription type replaces the consumer. */
  constructor(open: OpenConsumer, settings: InstanceSettings, formats: RecordFormats, clock: Clock) {
    this.settings = settings;
    this.#open = open;
    this.#formats = formats;
    this.#clock = clock;
    this.#consumer = open({ hasPattern: false });
    this.#taker = new BatchTaker(this.#consumer, clock);
  }

  get topics(): string[] {
    const selection = this.#selection;
    if (selection === undefined || 'partitions' in selection) return [];
    return 'topics' in selection
      ? [...selection.topics]
      : [...new Set(this.#consumer.assignment.map(({ topic }) => topic))];
  }

  get assignment(): TopicPartition[] {
    return this.#consumer.assignment;
  }

  /**
   * Subscribes or assigns. An empty list unsubscribes.
   *
   * @throws RestError 40903 if the instance has another kind of subscription.
   */
  async select(selection: Selection): Promise<void> {
    const [kind] = Object.keys(selection);
    if (Object.values(selection)[0].length === 0) return this.unsubscribe();
    if (this.#selection !== undefined && !Object.hasOwn(this.#selection, kind!))
      throw illegalState('Subscription to topics, partitions and pattern are mutually exclusive');
    if ('pattern' in selection && this.#selection === undefined) await this.#reopen(true);
    this.#selection = selection;
    if ('partitions' in selection) this.#consumer.assign(selection.partitions);
    else this.#consumer.subscribe('topics' in selection ? selection.topics : selection.pattern);
  }

  /** Leaves the group. Afterwards, the instance accepts any kind of selection. */
  async unsubscribe(): Promise<void> {
    this.#selection = undefined;
    await this.#reopen(false);
  }

  /**
   * Seeks back to these records. Call it if the response that contained them did not reach the client. Never rejects.
   */
  async unread(views: readonly RecordView[]): Promise<void> {
    const firsts = new Map(views.toSorted((a, b) => b.offset - a.offset).map((view) => [partitionName(view), view]));
    // Skip partitions without a position. Another member may own them now, and that member starts at the last commit.
    for (const position of this.#consumer.positions()) {
      const first = firsts.get(partitionName(position));
      // The position may already have been moved back further, for an earlier response that was lost.
      if (first === undefined || first.offset >= position.offset) continue;
      await this.#consumer.seek(first.offset, [position]).catch(() => {});
    }
  }

  /**
   * Returns the next records. Concurrent calls run one after the other.
   *
   * @throws ClientError
   * @throws RestError if the next record is not in the instance's format.
   */
  read(limits: ReadLimits): Promise<RecordView[]> {
    const reading = this.#lastRead.then(() => this.#read(limits));
    this.#lastRead = reading.catch(() => {});
    return reading;
  }

  /** Commits the given offsets, or by default the position after everything that has been returned to the client. */
  commit(offsets?: readonly OffsetToCommit[]): Promise<void> {
    return this.#consumer.commit(offsets);
  }

  /** @throws RestError 40903 for a partition that is not assigned to the instance. */
  async seek(place: number | 'earliest' | 'latest', partitions: readonly TopicPartition[]): Promise<void> {
    const assigned = new Set(this.assignment.map(partitionName));
    const other = partitions.map(partitionName).find((name) => !assigned.has(name));
    if (other !== undefined) throw illegalState(`No current assignment for partition ${other}`);
    // As in Java, an empty list stands for all partitions.
    await this.#consumer.seek(place, partitions.length === 0 ? this.assignment : partitions);
  }

  close(): Promise<void> {
    return this.#consumer.close({ timeoutMs: CLOSE_TIMEOUT_MS });
  }

  async #reopen(hasPattern: boolean): Promise<void> {
    const consumer = this.#consumer;
    this.#consumer = this.#open({ hasPattern });
    this.#taker = new BatchTaker(this.#consumer, this.#clock);
    await consumer.close({ timeoutMs: CLOSE_TIMEOUT_MS });
  }

  async #read(limits: ReadLimits): Promise<RecordView[]> {
    const views = await this.#collect(limits);
    if (limits.signal?.aborted !== true) return views;
    await this.unread(views);
    return [];
  }

  async #collect({ timeoutMs, maxBytes, signal }: ReadLimits): Promise<RecordView[]> {
    if (this.#selection === undefined)
      throw new RestError(40901, 'Consumer is not subscribed to any topics or assigned any partitions');

    const deadlineMs = this.#clock.monotonicMs() + timeoutMs;
    const views: RecordView[] = [];
    let bytes = 0;

    while (bytes < maxBytes) {
      const isEnough = views.length > 0 && bytes >= this.settings.minBytes;
      const remainingMs = deadlineMs - this.#clock.monotonicMs();
      if (views.length > 0 && remainingMs <= 0) break;

      const waitMs = isEnough ? 0 : Math.max(0, remainingMs);
      let taken: TakenBatch | undefined;
      try {
        taken = await this.#taker.take(waitMs, signal);
      } catch (error) {
        if (views.length === 0) throw error;
        // The records collected so far count as read, so return them now and report the error with the next request.
        this.#taker.postpone(error);
      }
      if (taken === undefined) break;

      try {
        for (const record of taken.batch) {
          const size = sizeOf(record);
          if (views.length > 0 && bytes + size > maxBytes) return views;
          views.push(await this.#view(record));
          taken.batch.markDone(record.offset);
          bytes += size;
        }
      } catch (error) {
        if (views.length === 0) throw error;
        return views;
      } finally {
        await taken.release();
      }
    }

    return views;
  }

  async #view(record: ConsumerRecord): Promise<RecordView> {
    const { topic, partition, offset, keyBytes, valueBytes } = record;
    const { format } = this.settings;
    try {
      const key = await this.#formats.decode(format, keyBytes, record.header('__key_schema_id'), `${topic}-key`);
      const value = await this.#formats.decode(
        format,
        valueBytes,
        record.header('__value_schema_id'),
        `${topic}-value`,
      );
      return { topic, key, value, partition, offset };
    } catch (error) {
      const where = `${topic}-${partition} at offset ${offset}`;
      const text = `The record in ${where} is not ${format}: ${messageOf(error)}. Continue after it with POST positions.`;
      throw new RestError(40801, text);
    }
  }
}

function sizeOf({ keyBytes, valueBytes }: ConsumerRecord): number {
  return (keyBytes?.length ?? 0) + (valueBytes?.length ?? 0);
}

function illegalState(reason: string): RestError {
  return new RestError(40903, `Illegal state: ${reason}`);
}
