/** The main thread's handle on the CEL filter of one search. The evaluation runs in worker threads. */
import type { Buffer } from 'node:buffer';
import { ConcurrencyLimit } from '@skarab/base';
import { Refusal } from '../host/failure.ts';
import type { Verdict } from './cel-program.ts';
import type { FilterThreads } from './filter-threads.ts';
import { type FilterRecord, MAX_GROUP_SIZE, packed, sizeOf, type Variable } from './record-group.ts';

/** One search may use only this many of the worker threads, so that it cannot starve other searches. */
const THREADS_PER_SEARCH = 2;
const EXAMPLE = 'For example: value.amount > 100 && headers.source == "web"';

export class CelFilter {
  readonly #expression: string;
  readonly #threads: FilterThreads;
  readonly #limit = new ConcurrencyLimit(THREADS_PER_SEARCH);
  #variables: readonly Variable[] = [];

  /** Parses the expression in a worker thread, because even parsing can take long. Errors: ConsoleError 400; the signal's abort reason. */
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

  /** Evaluates the filter for each record. Errors: ConsoleError 400 if it needs too much time or memory; the signal's abort reason. */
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
