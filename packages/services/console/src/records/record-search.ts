/**
 * One search through a topic. Its memory use is bounded, because it keeps only counters, and one page of matches for
 * each partition that it is reading.
 */
import { ConcurrencyLimit, KafkaError } from '@skarab/base';
import type { ConsumerRecord } from '@skarab/client';
import type { SearchProgress, ShownRecord, UnreadPartition } from '../api/records.ts';
import { cellText, valuesAt } from '../core/columns.ts';
import type { Layout } from '../core/export-formats.ts';
import { type Cursor, mergeByTimestamp, nextCursor, type Range, windowsBackwards } from '../core/record-page.ts';
import type { LogScanner } from './log-scanner.ts';
import type { Ranges } from './ranges.ts';
import { type RecordDecoder, toSearchResult } from './record-decoder.ts';
import { type Filters, RecordMatcher } from './record-matcher.ts';
import type { TransactionMarks } from './transaction-marks.ts';

export interface SearchPlan extends Ranges, Filters, Layout {
  readonly topic: string;
  readonly direction: 'backwards' | 'forwards' | 'live';
  readonly topicId: string;
  readonly cursor: Cursor;
  /** The number of offsets after the cursor that have been deleted since the previous page. */
  readonly deleted: number;
  readonly limit: number;
}

const withCells = (record: ShownRecord, columns: readonly string[]): ShownRecord =>
  columns.length === 0 ? record : { ...record, cells: valuesAt(record, columns).map(cellText) };

/**
 * How many partitions a search reads at once. This limits its memory, because each of these partitions holds fetched
 * records and its own page of matches.
 */
const PARTITIONS_AT_ONCE = 8;

export class RecordSearch {
  readonly #plan: SearchPlan;
  readonly #decoder: RecordDecoder;
  readonly #matcher: RecordMatcher;
  readonly #failed: UnreadPartition[] = [];
  /**
   * The merged matches of the partitions that have been searched completely. `#pending` holds the matches of each
   * partition that is still being read.
   */
  #finished: readonly ShownRecord[] = [];
  readonly #pending = new Set<ShownRecord[]>();
  /** The newest matches of a live view. They are decoded only when they are sent to the browser. */
  #newest: ConsumerRecord[] = [];
  #hasChanged = true;
  #marks: TransactionMarks | undefined;

  constructor(plan: SearchPlan, decoder: RecordDecoder) {
    this.#plan = plan;
    this.#decoder = decoder;
    this.#matcher = new RecordMatcher(plan, decoder);
    this.#matcher.counts.deleted = plan.deleted;
  }

  /**
   * Runs the search until it is complete. A partition that fails is reported, and the others are still searched. An
   * uncommitted search needs `marks`.
   *
   * @throws the errors of the CEL filter, and of the scanner if all partitions fail.
   */
  async run(scanner: LogScanner, marks: TransactionMarks | undefined): Promise<void> {
    this.#marks = marks;
    const { ranges, direction } = this.#plan;
    const limit = new ConcurrencyLimit(PARTITIONS_AT_ONCE);
    const search = (range: Range) =>
      direction === 'live' ? this.#follow(scanner, range) : limit.run(() => this.#collect(scanner, range));
    await Promise.all(
      ranges.map((range) =>
        search(range).catch((error: unknown) => {
          if (!(error instanceof KafkaError) || this.#failed.length + 1 === ranges.length) throw error;
          this.#failed.push({ partition: range.partition, reason: error.message });
        }),
      ),
    ).finally(() => this.#newest.splice(0));
  }

  /**
   * Code path: console-search, step 8 — merges the matches of the partitions into one page, which the browser gets five
   * times a second.
   */
  async progress(hasEnded: boolean): Promise<SearchProgress> {
    const { direction, ranges, withheld, cursor, limit } = this.#plan;
    const type = hasEnded ? 'end' : 'progress';
    const unread = [...this.#plan.unread, ...this.#failed];
    if (direction === 'live') {
      const records = await this.#show(this.#newest.splice(0));
      return { type, records, total: undefined, unread, ...this.#matcher.counts };
    }

    const page = [...this.#pending].reduce<readonly ShownRecord[]>(
      (all, part) => this.#merged(all, part),
      this.#finished,
    );
    const records = this.#hasChanged || hasEnded ? page : undefined;
    this.#hasChanged = false;
    const total = ranges.reduce((sum, { from, to }) => sum + Math.max(0, to - from), 0);
    const mayHaveMore =
      hasEnded &&
      page.length === limit &&
      (this.#matcher.counts.matched > limit || this.#matcher.counts.scanned < total);

    return {
      type,
      records,
      total,
      withheld,
      unread,
      ...this.#matcher.counts,
      cursor: mayHaveMore ? `${nextCursor(cursor, page)}@${this.#plan.topicId}` : undefined,
    };
  }

  async #follow(scanner: LogScanner, range: Range): Promise<void> {
    for await (const step of scanner.read(this.#plan.topic, range)) {
      const matches = await this.#matcher.matchesIn(step, scanner.signal);
      this.#newest = [...this.#newest, ...matches].slice(-this.#plan.limit);
    }
  }

  async #collect(scanner: LogScanner, range: Range): Promise<void> {
    const { topic, direction, limit } = this.#plan;
    const isBackwards = direction === 'backwards';
    const found: ShownRecord[] = [];
    this.#pending.add(found);
    let newerCount = 0;

    try {
      for (const window of isBackwards ? windowsBackwards(range, limit) : [range]) {
        newerCount = found.length;
        for await (const step of scanner.read(topic, window, this.#matcher.stepLength)) {
          const matches = await this.#matcher.matchesIn(step, scanner.signal);
          const kept = isBackwards
            ? matches.slice(newerCount - limit).reverse()
            : matches.slice(0, limit - found.length);
          const shown = await this.#show(kept);
          found.splice(isBackwards ? newerCount : found.length, 0, ...shown);
          found.splice(limit);
          this.#hasChanged ||= shown.length > 0;
          if (!isBackwards && found.length === limit) break;
        }
        if (found.length === limit) break;
      }
    } catch (error) {
      // The matches of an unfinished window would move the cursor past the newer records that were not read.
      if (isBackwards) found.splice(newerCount);
      throw error;
    } finally {
      this.#pending.delete(found);
      this.#finished = this.#merged(this.#finished, found);
    }
  }

  #merged(a: readonly ShownRecord[], b: readonly ShownRecord[]): readonly ShownRecord[] {
    return mergeByTimestamp(a, b, this.#plan.direction === 'backwards', this.#plan.limit);
  }

  async #show(records: readonly ConsumerRecord[]): Promise<ShownRecord[]> {
    const marks = await this.#marks?.of(records);
    const show = async (record: ConsumerRecord): Promise<ShownRecord> => ({
      ...toSearchResult(withCells(await this.#decoder.decode(record), this.#plan.columns)),
      transaction: marks?.get(record),
    });
    return Promise.all(records.map(show));
  }
}
