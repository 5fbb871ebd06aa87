/** Applies the filters of a search or an export to records, and counts what they could not judge. */
import type { ConsumerRecord } from '@skarab/client';
import type { SearchProgress, ShownRecord } from '../api/records.ts';
import type { TextFilter } from '../core/text-filter.ts';
import type { CelFilter } from '../filter/cel-filter.ts';
import type { FilterRecord } from '../filter/record-batch.ts';
import type { Step } from './log-scanner.ts';
import type { RecordDecoder } from './record-decoder.ts';

export interface Filters {
  readonly text: TextFilter | undefined;
  readonly cel: CelFilter | undefined;
  /** The first and the last timestamp that match. */
  readonly period: readonly [number, number];
}

type Counts = Pick<
  SearchProgress,
  'scanned' | 'deleted' | 'matched' | 'failed' | 'firstFailure' | 'undecoded' | 'firstUndecoded'
>;

/** The batch size for CEL is large because waking a worker thread costs as much as filtering dozens of records. */
const RECORDS_PER_BATCH = 1000;

export class RecordMatcher {
  readonly counts: { -readonly [Name in keyof Counts]: Counts[Name] } = {
    scanned: 0,
    deleted: 0,
    matched: 0,
    failed: 0,
    firstFailure: undefined,
    undecoded: 0,
    firstUndecoded: undefined,
  };
  /** How many records to pass to `matchesIn` at once, unless the scanner's default suits. */
  readonly stepLength: number | undefined;
  readonly #filters: Filters;
  readonly #decoder: RecordDecoder;

  constructor(filters: Filters, decoder: RecordDecoder) {
    this.#filters = filters;
    this.#decoder = decoder;
    this.stepLength = filters.cel && RECORDS_PER_BATCH;
  }

  /**
   * Code path: console-search, step 4 — drops the records that lack the search string, and passes the others to the CEL
   * filter.
   */
  async matchesIn({ records, passed, deleted }: Step, signal: AbortSignal): Promise<readonly ConsumerRecord[]> {
    const { text, cel, period } = this.#filters;
    const candidates: ConsumerRecord[] = [];
    const inputs: FilterRecord[] = [];

    for (const record of records) {
      if (record.timestamp < period[0] || record.timestamp > period[1]) continue;
      if (text !== undefined && !this.#mayMatch(record, text)) continue;
      const shown = text && (await this.#decode(record));
      if (shown !== undefined && !text!.matches(shown) && !this.#matchesOversized(record, text!)) continue;
      if (cel !== undefined) inputs.push(shown ?? this.#decoder.undecoded(record) ?? (await this.#decode(record)));
      candidates.push(record);
    }

    const results = cel === undefined ? [] : await cel.evaluateAll(inputs, signal);
    const matches = candidates.filter((_, index) => this.#accepts(results[index] ?? true));
    this.counts.scanned += passed;
    this.counts.deleted += deleted;
    this.counts.matched += matches.length;
    return matches;
  }

  #mayMatch(record: ConsumerRecord, text: TextFilter): boolean {
    return (
      !this.#decoder.isGuessed(record) ||
      text.mayMatch(record.valueBytes) ||
      text.mayMatch(record.keyBytes) ||
      record.headers.some(({ key, value }) => text.matchesName(key) || text.mayMatch(value))
    );
  }

  #matchesOversized(record: ConsumerRecord, text: TextFilter): boolean {
    const fields = [record.keyBytes, record.valueBytes, ...record.headers.map(({ value }) => value)];
    return fields.some((bytes) => text.matchesOversized(bytes)) && !this.#decoder.hidesParts(record);
  }

  async #decode(record: ConsumerRecord): Promise<ShownRecord> {
    const shown = await this.#decoder.decode(record);
    const { format, note } = shown.value;
    if (note !== undefined && format !== 'json') {
      this.counts.undecoded++;
      this.counts.firstUndecoded ??= note;
    }
    return shown;
  }

  #accepts(result: boolean | string): boolean {
    if (typeof result === 'boolean') return result;
    this.counts.failed++;
    this.counts.firstFailure ??= result;
    return false;
  }
}
