/**
 * The place of one stream in a topic. It takes records only as its client does.
 */
import type { Kafka } from '@skarab/client';
import type { LogReader } from './log-reader.ts';
import { type Positions, positionsToText } from './positions.ts';
import type { RecentRecords } from './recent-records.ts';
import type { StreamRecord } from './stream-record.ts';
import type { TopicTail } from './topic-tail.ts';

export interface StreamSource {
  readonly topic: string;
  readonly kafka: Kafka;
  readonly tail: Pick<TopicTail, 'recent' | 'onChange'>;
  readonly reader: Pick<LogReader, 'read'>;
}

const PIECE_BYTES = 64 << 10;

export class StreamCursor {
  readonly #source: StreamSource;
  readonly #positions: number[];
  /** Where to continue after the records of the last call. */
  #next: Positions | undefined;
  /** Of the next recent record. */
  #number = 0;
  #wake: (() => void) | undefined;

  constructor(source: StreamSource, positions: Positions) {
    this.#source = source;
    this.#positions = [...positions];
  }

  /** A stream that starts here misses and repeats nothing. */
  get id(): string {
    return positionsToText(this.#positions);
  }

  /** Call this for each record before the next one. */
  pass({ record }: StreamRecord): void {
    while (this.#positions.length < record.partition) this.#positions.push(0);
    this.#positions[record.partition] = record.offset + 1;
  }

  /** Resolves with the next records; with none if nothing has arrived for some seconds. Errors: ClientError. */
  async take(): Promise<readonly StreamRecord[]> {
    const { tail, reader, kafka, topic } = this.#source;
    for (const [partition, offset] of this.#next?.entries() ?? []) this.#positions[partition] = offset;
    this.#next = undefined;
    const { recent } = tail;
    if (!recent.covers(this.#positions)) {
      const { records, next } = await reader.read({ kafka, topic, from: this.#positions, to: [...recent.starts] });
      this.#next = next;
      return records;
    }
    const found = this.#takeRecent(recent);
    if (found.length > 0) return found;
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
      tail.onChange(resolve);
    });
    return found;
  }

  /** Yields the results of `take` until the signal aborts. */
  async *batches(signal: AbortSignal): AsyncGenerator<readonly StreamRecord[]> {
    while (!signal.aborted) yield await this.take();
  }

  /** Has `take` resolve without records if it waits for some. */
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
