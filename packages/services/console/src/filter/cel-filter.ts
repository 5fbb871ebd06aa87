/** The filter of one search, as the main thread sees it. */
import { ConcurrencyLimit } from '@skarab/base';
import { Refusal } from '../host/failure.ts';
import type { Verdict } from './cel-program.ts';
import type { FilterThreads } from './filter-threads.ts';
import { type FilterRecord, GROUP_SIZE, packed, sizeOf, type Variable } from './record-group.ts';

/** So that one search leaves threads for the others. */
const THREADS_PER_SEARCH = 2;
/** As a value, a record can be many times as large, and must fit into the heap of a thread. */
const MAX_RECORD_SIZE = 4 << 20;
const EXAMPLE = 'For example: value.amount > 100 && headers.source == "web"';

export class CelFilter {
  readonly #expression: string;
  readonly #threads: FilterThreads;
  readonly #limit = new ConcurrencyLimit(THREADS_PER_SEARCH);
  #variables: readonly Variable[] = [];

  /** Even parsing can take long, so a thread does it. Errors: Refusal 400; the reason of the signal. */
  static async compile(expression: string, threads: FilterThreads, signal: AbortSignal): Promise<CelFilter> {
    const filter = new CelFilter(expression, threads);
    const { refusal, variables } = await filter.#evaluate([], 0, signal);
    if (refusal !== undefined) throw new Refusal(400, refusal, EXAMPLE);
    filter.#variables = variables;
    return filter;
  }

  private constructor(expression: string, threads: FilterThreads) {
    this.#expression = expression;
    this.#threads = threads;
  }

  /** Errors: Refusal 400 if the filter needs too much time or memory; the reason of the signal. */
  async verdictsOn(records: readonly FilterRecord[], signal: AbortSignal): Promise<Verdict[]> {
    const sizes = records.map((record) => sizeOf(record, this.#variables));
    const verdicts: Verdict[] = [];
    while (verdicts.length < records.length) {
      const first = verdicts.length;
      let [end, size] = [first + 1, sizes[first]!];
      while (end < records.length && size + sizes[end]! <= GROUP_SIZE) size += sizes[end++]!;
      if (size > MAX_RECORD_SIZE) verdicts.push('the record is too large for a filter in CEL');
      else verdicts.push(...(await this.#evaluate(records.slice(first, end), size, signal)).verdicts);
    }
    return verdicts;
  }

  #evaluate(records: readonly FilterRecord[], size: number, signal: AbortSignal) {
    const pack = (bytes: ArrayBuffer) => packed(records, this.#variables, bytes);
    return this.#limit.run(() => this.#threads.evaluate(this.#expression, size, pack, signal), signal);
  }
}
