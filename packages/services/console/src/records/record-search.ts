/**
 * One search through a topic. Its memory use is bounded, because it keeps only counters, and one page of matches for
 * each partition that it is reading.
 */
import { Buffer } from 'node:buffer';
import { ConcurrencyLimit } from '@skarab/base';
import type { ConsumerRecord } from '@skarab/client';
import type { Field, SearchProgress, ShownRecord } from '../api/records.ts';
import { type Cursor, mergeByTimestamp, nextCursor, type Range, windowsBackwards } from '../core/record-page.ts';
import type { CelFilter } from '../filter/cel-filter.ts';
import type { FilterRecord } from '../filter/record-batch.ts';
import type { LogScanner } from './log-scanner.ts';
import { type RecordDecoder, toSearchResult } from './record-decoder.ts';

export interface SearchPlan {
  readonly topic: string;
  readonly direction: 'backwards' | 'forwards' | 'live';
  readonly ranges: readonly Range[];
  readonly withheld: number;
  readonly cursor: Cursor;
  readonly limit: number;
  readonly text: string | undefined;
  readonly cel: CelFilter | undefined;
}

/**
 * How many partitions a search reads at once. This limits its memory, because each of these partitions holds fetched
 * records and its own page of matches.
 */
const PARTITIONS_AT_ONCE = 8;
/**
 * The batch size for a CEL filter. It is large because waking a worker thread costs as much as filtering dozens of
 * records.
 */
const RECORDS_PER_BATCH = 1000;

export class RecordSearch {
  readonly #plan: SearchPlan;
  readonly #decoder: RecordDecoder;
  readonly #needle: Buffer | undefined;
  readonly #counts = { scanned: 0, matched: 0, failed: 0, firstFailure: undefined as string | undefined };
  /**
   * The merged matches of the partitions that have been searched completely. `#pending` holds the matches of each
   * partition that is still being read.
   */
  #finished: readonly ShownRecord[] = [];
  readonly #pending = new Set<ShownRecord[]>();
  /** The newest matches of a live view. They are decoded only when they are sent to the browser. */
  #newest: ConsumerRecord[] = [];
  #hasChanged = true;

  constructor(plan: SearchPlan, decoder: RecordDecoder) {
    this.#plan = plan;
    this.#decoder = decoder;
    this.#needle = plan.text === undefined ? undefined : Buffer.from(plan.text);
  }

  /**
   * Runs the search until it is complete.
   *
   * @throws the errors of the scanner and the CEL filter.
   */
  async run(scanner: LogScanner): Promise<void> {
    const { ranges, direction } = this.#plan;
    const limit = new ConcurrencyLimit(PARTITIONS_AT_ONCE);
    await Promise.all(
      ranges.map((range) =>
        direction === 'live' ? this.#follow(scanner, range) : limit.run(() => this.#collect(scanner, range)),
      ),
    );
  }

  /**
   * Code path: console-search, step 8 — merges the matches of the partitions into one page, which the browser gets five
   * times a second.
   */
  async progress(hasEnded: boolean): Promise<SearchProgress> {
    const { direction, ranges, withheld, cursor, limit } = this.#plan;
    const type = hasEnded ? 'end' : 'progress';
    if (direction === 'live') {
      const records = await Promise.all(
        this.#newest.splice(0).map(async (record) => toSearchResult(await this.#decoder.decode(record))),
      );
      return { type, records, total: undefined, ...this.#counts };
    }

    const page = [...this.#pending].reduce<readonly ShownRecord[]>(
      (all, part) => this.#merged(all, part),
      this.#finished,
    );
    const records = this.#hasChanged || hasEnded ? page : undefined;
    this.#hasChanged = false;
    const total = ranges.reduce((sum, { from, to }) => sum + Math.max(0, to - from), 0);
    const mayHaveMore =
      hasEnded && page.length === limit && (this.#counts.matched > limit || this.#counts.scanned < total);

    return {
      type,
      records,
      total,
      withheld,
      ...this.#counts,
      cursor: mayHaveMore ? nextCursor(cursor, page) : undefined,
    };
  }

  async #follow(scanner: LogScanner, range: Range): Promise<void> {
    for await (const { records, passed } of scanner.read(this.#plan.topic, range)) {
      const matches = await this.#matchesIn(records, passed, scanner.signal);
      this.#newest = [...this.#newest, ...matches].slice(-this.#plan.limit);
    }
  }

  async #collect(scanner: LogScanner, range: Range): Promise<void> {
    const { topic, direction, limit, cel } = this.#plan;
    const isBackwards = direction === 'backwards';
    const found: ShownRecord[] = [];
    this.#pending.add(found);

    for (const window of isBackwards ? windowsBackwards(range, limit) : [range]) {
      const newerCount = found.length;
      for await (const { records, passed } of scanner.read(topic, window, cel && RECORDS_PER_BATCH)) {
        const matches = await this.#matchesIn(records, passed, scanner.signal);
        const kept = isBackwards ? matches.slice(newerCount - limit).reverse() : matches.slice(0, limit - found.length);
        const shown = await Promise.all(kept.map(async (record) => toSearchResult(await this.#decoder.decode(record))));
        found.splice(isBackwards ? newerCount : found.length, 0, ...shown);
        found.splice(limit);
        this.#hasChanged ||= shown.length > 0;
        if (!isBackwards && found.length === limit) break;
      }
      if (found.length === limit) break;
    }

    this.#pending.delete(found);
    this.#finished = this.#merged(this.#finished, found);
  }

  #merged(a: readonly ShownRecord[], b: readonly ShownRecord[]): readonly ShownRecord[] {
    return mergeByTimestamp(a, b, this.#plan.direction === 'backwards', this.#plan.limit);
  }

  /**
   * Code path: console-search, step 4 — drops the records that lack the search string, and passes the others to the CEL
   * filter.
   */
  async #matchesIn(
    records: readonly ConsumerRecord[],
    passed: number,
    signal: AbortSignal,
  ): Promise<readonly ConsumerRecord[]> {
    const { text, cel } = this.#plan;
    const needle = this.#needle;
    const candidates: ConsumerRecord[] = [];
    const inputs: FilterRecord[] = [];

    for (const record of records) {
      const isVerbatim = needle !== undefined && this.#decoder.isVerbatim(record);
      if (isVerbatim && !record.valueBytes?.includes(needle) && !record.keyBytes?.includes(needle)) continue;
      const shown = text === undefined || isVerbatim ? undefined : await this.#decoder.decode(record);
      if (shown !== undefined && !contains(shown, text!)) continue;
      if (cel !== undefined)
        inputs.push(shown ?? this.#decoder.undecoded(record) ?? (await this.#decoder.decode(record)));
      candidates.push(record);
    }

    const results = cel === undefined ? [] : await cel.evaluateAll(inputs, signal);
    const matches = candidates.filter((_, index) => this.#accepts(results[index] ?? true));
    this.#counts.scanned += passed;
    this.#counts.matched += matches.length;
    return matches;
  }

  #accepts(result: boolean | string): boolean {
    if (typeof result === 'boolean') return result;
    this.#counts.failed++;
    this.#counts.firstFailure ??= result;
    return false;
  }
}

/**
 * Whether the key, the value or a header contains the string. Binary fields are searched as raw bytes, not as their
 * hexadecimal digits.
 */
function contains({ key, value, headers }: ShownRecord, wanted: string): boolean {
  const isIn = ({ format, text }: Field): boolean =>
    format === 'bytes' ? Buffer.from(text, 'hex').includes(wanted) : text.includes(wanted);
  return isIn(key) || isIn(value) || headers.some((one) => one.name.includes(wanted) || isIn(one.value));
}
