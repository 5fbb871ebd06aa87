/** The filter of one search, as the main thread sees it. */
import type { Buffer } from 'node:buffer';
import { ConcurrencyLimit } from '@skarab/base';
import { Refusal } from '../host/failure.ts';
import type { Verdict } from './cel-program.ts';
import type { FilterThreads } from './filter-threads.ts';
import { type FilterRecord, MAX_GROUP_SIZE, packed, sizeOf, type Variable } from './record-group.ts';

/** So that one search leaves threads for the others. */
const THREADS_PER_SEARCH = 2;
const EXAMPLE = 'For example: value.amount > 100 && headers.source == "web"';

export class CelFilter {
  readonly #expression: string;
  readonly #threads: FilterThreads;
  readonly #limit = new ConcurrencyLimit(THREADS_PER_SEARCH);
  #variables: readonly Variable[] = [];

  /** Even parsing can take long, so a thread does it. Errors: Refusal 400; the reason of the signal. */
  static async compile(expression: string, threads: FilterThreads, signal: AbortSignal): Promise<CelFilter> {
    const filter = new CelFilter(expression, threads);
    const { refusal, variables } = await filter.#evaluate([], signal);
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
      while (end < records.length && size + sizes[end]! <= MAX_GROUP_SIZE) size += sizes[end++]!;
      if (size > MAX_GROUP_SIZE) verdicts.push('the record is too large for a filter in CEL');
      else verdicts.push(...(await this.#evaluate(records.slice(first, end), signal)).verdicts);
    }
    return verdicts;
  }

  #evaluate(records: readonly FilterRecord[], signal: AbortSignal) {
    const pack = (buffer: Buffer) => packed(records, this.#variables, buffer);
    return this.#limit.run(() => this.#threads.evaluate(this.#expression, pack, signal), signal);
  }
}
