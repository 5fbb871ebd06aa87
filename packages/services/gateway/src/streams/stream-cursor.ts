/** Tracks the positions of one stream in a topic. It reads records only as fast as the stream's client does. */
import type { Kafka } from '@skarab/client';
import type { StreamRecord } from '../records/stream-record.ts';
import type { LogReader } from './log-reader.ts';
import { type Positions, positionsToText } from './positions.ts';
import type { RecentRecords } from './recent-records.ts';
import type { TopicTailer } from './topic-tailer.ts';

export interface StreamSource {
  readonly topic: string;
  readonly kafka: Kafka;
  readonly tailer: Pick<TopicTailer, 'recent' | 'onChange'>;
  readonly reader: Pick<LogReader, 'read'>;
}

const PIECE_BYTES = 64 << 10;

export class StreamCursor {
  readonly #source: StreamSource;
  readonly #positions: number[];
  /**
   * The positions at which to continue after all records from the last log read have been delivered. A position may be
   * well past the last record, because some offsets have no record.
   */
  #next: Positions | undefined;
  /** The number of the next entry to read from `RecentRecords`. */
  #number = 0;
  #wake: (() => void) | undefined;

  constructor(source: StreamSource, positions: Positions) {
    this.#source = source;
    this.#positions = [...positions];
  }

  /** The current positions as an event ID. A stream that resumes from this ID neither misses nor repeats a record. */
  get id(): string {
    return positionsToText(this.#positions);
  }

  /** Advances the cursor past a record. Call this for each record from `take`, in order. */
  pass({ record }: StreamRecord): void {
    while (this.#positions.length < record.partition) this.#positions.push(0);
    this.#positions[record.partition] = record.offset + 1;
  }

  /**
   * Resolves with the next records. The list may be empty, for example after a wait. In that case, call it again.
   *
   * @throws ClientError
   */
  async take(): Promise<readonly StreamRecord[]> {
    const { tailer, reader, kafka, topic } = this.#source;
    for (const [partition, offset] of this.#next?.entries() ?? []) this.#positions[partition] = offset;
    this.#next = undefined;
    const { recent } = tailer;
    if (!recent.covers(this.#positions)) {
      const { records, next } = await reader.read({ kafka, topic, from: this.#positions, to: [...recent.starts] });
      this.#next = next;
      return records;
    }
    const found = this.#takeRecent(recent);
    if (found.length > 0) return found;
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
      tailer.onChange(resolve);
    });
    return found;
  }

  /** Yields the results of `take` until the signal aborts. */
  async *batches(signal: AbortSignal): AsyncGenerator<readonly StreamRecord[]> {
    while (!signal.aborted) yield await this.take();
  }

  /** Makes a waiting `take` resolve with no records. */
  wake(): void {
    this.#wake?.();
  }

  #takeRecent(recent: RecentRecords): StreamRecord[] {
    const found: StreamRecord[] = [];
    let size = 0;
    let number = Math.max(this.#number, recent.first);
    for (; size < PIECE_BYTES; number++) {
      const entry = recent.at(number);
      if (entry === undefined) break;
      const { partition, offset } = entry.record;
      if (offset < (this.#positions[partition] ?? 0)) continue;
      found.push(entry);
      size += entry.size;
    }
    this.#number = number;
    return found;
  }
}
