/** Reads one partition sequentially, up to an offset that the caller chooses. */
import { type Clock, TimeSlice, TransportError, withDeadline } from '@skarab/base';
import type { Kafka, TopicPartition } from '@skarab/client';
import { BatchReader } from '@skarab/client/batches';
import type { DecodedRecord } from '@skarab/records';

export interface CursorOptions {
  readonly clock: Clock;
  readonly signal?: AbortSignal | undefined;
  readonly isolationLevel: 'read_committed' | 'read_uncommitted';
}

/** The decoded records of one record batch. */
export interface CursorBatch {
  readonly records: readonly DecodedRecord[];
  /** Whether the batch has producer timestamps (CreateTime) rather than broker timestamps (LogAppendTime). */
  readonly hasCreateTime: boolean;
}

const FETCH_BYTES = 2 * 1024 * 1024;
const STALL_MS = 60_000;

export class PartitionCursor implements AsyncDisposable {
  readonly #reader: BatchReader;
  readonly #partition: TopicPartition;
  readonly #options: CursorOptions;
  /** The next offset to fetch. It is undefined before the first read, and while the cursor is rewinding. */
  #offset: number | undefined;
  readonly #onAbort = (): void => void this.#reader.close();

  constructor(kafka: Kafka, partition: TopicPartition, options: CursorOptions) {
    this.#reader = new BatchReader(kafka, {
      isolationLevel: options.isolationLevel,
      maxPartitionFetchBytes: FETCH_BYTES,
    });
    this.#partition = partition;
    this.#options = options;
    options.signal?.addEventListener('abort', this.#onAbort);
  }

  /**
   * Looks up the partition's start or end offset.
   *
   * @throws ClientError
   */
  async offsetAt(end: 'earliest' | 'latest'): Promise<number> {
    const [offset] = await this.#reader.offsetsAt(end, [this.#partition], { signal: this.#options.signal });
    return offset!;
  }

  /** Makes `readTo` begin at this offset instead of the start of the log. */
  seek(offset: number): void {
    this.#offset = offset;
    this.#reader.seek(this.#partition, offset);
  }

  /**
   * Yields the records from the current position up to `end`, and possibly a few beyond it. If the position has become
   * invalid, the cursor restarts at the beginning of the log.
   *
   * @throws ClientError
   * @throws CorruptDataError
   * @throws TransportError if nothing arrives for a minute.
   */
  async *readTo(end: number): AsyncGenerator<CursorBatch> {
    const { clock } = this.#options;
    const slice = new TimeSlice(clock);
    if (this.#offset === undefined) await this.#rewind();

    while (this.#offset! < end) {
      if (!(await withDeadline(clock, STALL_MS, this.#reader.ready(), () => false)))
        throw new TransportError('TIMEOUT', `no records of ${this.#partition.topic} arrive`, { retriable: true });

      for (const fetched of this.#reader.take()) {
        if (fetched.kind !== 'batches') {
          await this.#rewind();
          break;
        }
        for (const batch of fetched.batches) {
          const records = [...batch.records()].filter(({ offset }) => offset >= fetched.offset);
          yield { records, hasCreateTime: batch.timestampType === 'CreateTime' };
          if (slice.isOver) await slice.renew();
        }
        this.#offset = fetched.nextOffset;
      }
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#options.signal?.removeEventListener('abort', this.#onAbort);
    return this.#reader.close();
  }

  async #rewind(): Promise<void> {
    this.#offset = undefined;
    this.seek(await this.offsetAt('earliest'));
  }
}
