/**
 * Reads older records for streams that lag. It reads only a few records at a time, so that slow clients do not hold on
 * to memory or connections.
 */
import type { Clock } from '@skarab/base';
import type { Consumer, Kafka } from '@skarab/client';
import type { StreamRecord, StreamRecords } from '../records/stream-record.ts';
import type { Positions } from './positions.ts';

export interface LogRange {
  readonly kafka: Kafka;
  readonly topic: string;
  readonly from: Positions;
  /** The positions at which reading may stop. The last batch can reach beyond them. */
  readonly to: Positions;
}

export interface LogPart {
  readonly records: readonly StreamRecord[];
  /** The positions at which the next read continues. */
  readonly next: Positions;
}

/**
 * The maximum number of consumers that are open at once. Further streams wait. With more consumers, each event loop
 * iteration would take too long.
 */
const MAX_OPEN = 8;
/** The number of bytes that are read at a time. This is about how much memory a stalled client occupies. */
const PART_BYTES = 128 << 10;
const PART_MS = 5000;
const CHECK_MS = 20;

const READER_OPTIONS = {
  isolationLevel: 'read_committed',
  autoOffsetReset: 'earliest',
  allowAutoTopicCreation: false,
  fetchMaxBytes: PART_BYTES,
  maxPartitionFetchBytes: PART_BYTES,
} as const;

export class LogReader {
  readonly #records: StreamRecords;
  readonly #clock: Clock;
  #open = 0;
  readonly #waiting: (() => void)[] = [];

  constructor(records: StreamRecords, clock: Clock) {
    this.#records = records;
    this.#clock = clock;
  }

  /**
   * Reads the next part of the range. The part is empty if the range has only gaps, or if nothing arrives for some
   * seconds.
   *
   * @throws ClientError
   */
  async read(range: LogRange): Promise<LogPart> {
    if (this.#open >= MAX_OPEN) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    else this.#open++;
    try {
      return await this.#read(range);
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#open--;
      else next();
    }
  }

  async #read({ kafka, topic, from, to }: LogRange): Promise<LogPart> {
    const stop = new AbortController();
    const consumer = kafka.consumer({ ...READER_OPTIONS, signal: stop.signal });
    const next = to.map((_, partition) => from[partition] ?? 0);
    const behind = next.flatMap((offset, partition) => (offset < to[partition]! ? [{ topic, partition, offset }] : []));
    const endMs = this.#clock.monotonicMs() + PART_MS;
    const isDone = (): boolean => behind.every(({ partition }) => next[partition]! >= to[partition]!);

    /**
     * Polls the consumer's positions to detect the end of the range. If the last offsets have no records, no batch
     * arrives that would end the loop.
     */
    const check = (): void => {
      skipGaps(consumer, next);
      if (isDone() || this.#clock.monotonicMs() > endMs) stop.abort();
      else if (!stop.signal.aborted) this.#clock.after(CHECK_MS, check);
    };
    const records: StreamRecord[] = [];
    let size = 0;

    try {
      consumer.assign(behind);
      check();
      for await (const batch of consumer.batches()) {
        for (const record of batch.records) {
          const one = await this.#records.read(record);
          records.push(one);
          size += one.size;
          next[batch.partition] = record.offset + 1;
        }
        if (size >= PART_BYTES || isDone()) break;
      }

      return { records, next };
    } finally {
      stop.abort();
      await consumer.close();
    }
  }
}

function skipGaps(consumer: Consumer, next: number[]): void {
  for (const { partition, offset } of consumer.positions()) next[partition] = Math.max(next[partition]!, offset);
}
