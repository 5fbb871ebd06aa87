/**
 * Finds out which records of an uncommitted read are not committed. A broker names the aborted transactions only in
 * its response to a committed read, so this reads the same offsets again in that way.
 */
import type { ConsumerRecord } from '@skarab/client';
import type { ShownRecord } from '../api/records.ts';
import type { ClusterView } from '../host/cluster-view.ts';
import { LogScanner } from './log-scanner.ts';
import { fetchOptions } from './ranges.ts';

/** Each call reads only a short range, and drops the rest of its fetch. */
const FETCH_BYTES = 256 << 10;

export type Marks = ReadonlyMap<ConsumerRecord, ShownRecord['transaction']>;

export class TransactionMarks implements AsyncDisposable {
  readonly #view: ClusterView;
  readonly #scanner: LogScanner;
  /** The last stable offset of each partition, as it was last read. */
  readonly #stable = new Map<number, number>();

  constructor(view: ClusterView, signal: AbortSignal) {
    const options = { ...fetchOptions(true), maxPartitionFetchBytes: FETCH_BYTES };
    this.#view = view;
    this.#scanner = new LogScanner(view.kafka, options, view.clock, signal);
  }

  /**
   * Resolves with the marks of those records that are not committed. All calls must be for the same topic, and only
   * one at a time for a partition.
   *
   * @throws KafkaError
   */
  async of(records: readonly ConsumerRecord[]): Promise<Marks> {
    const marks = new Map<ConsumerRecord, ShownRecord['transaction']>();
    for (const [partition, own] of Map.groupBy(records, (record) => record.partition)) {
      const { topic } = own[0]!;
      const offsets = own.map(({ offset }) => offset);
      const end = Math.max(...offsets) + 1;
      const to = Math.min(end, await this.#stableOffset(topic, partition, end));
      const missing = new Set(offsets);
      for await (const step of this.#scanner.read(topic, { partition, from: Math.min(...offsets), to }))
        for (const { offset } of step.records) missing.delete(offset);
      for (const one of own) if (missing.has(one.offset)) marks.set(one, one.offset < to ? 'aborted' : 'undecided');
    }
    return marks;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#scanner[Symbol.asyncDispose]();
  }

  async #stableOffset(topic: string, partition: number, wanted: number): Promise<number> {
    if ((this.#stable.get(partition) ?? 0) < wanted) {
      const options = { isolationLevel: 'read_committed', signal: this.#scanner.signal } as const;
      const { offset } = await this.#view.admin.listOffsets({ topic, partition, at: 'latest' }, options);
      this.#stable.set(partition, offset);
    }
    return this.#stable.get(partition)!;
  }
}
