/** Represents the CEL filter of one search in the main thread. The filter itself is evaluated in worker threads. */
import type { Buffer } from 'node:buffer';
import { ConcurrencyLimit } from '@skarab/base';
import { ConsoleError } from '../host/console-error.ts';
import type { FilterResult } from './cel-program.ts';
import type { FilterThreads } from './filter-threads.ts';
import { type FilterRecord, MAX_BATCH_SIZE, packBatch, sizeOf, type Variable } from './record-batch.ts';

/** One search may use only this many of the worker threads, so that it cannot starve other searches. */
const THREADS_PER_SEARCH = 2;
const EXAMPLE = 'For example: value.amount > 100 && headers.source == "web"';

export class CelFilter {
  readonly #expression: string;
  readonly #threads: FilterThreads;
  readonly #limit = new ConcurrencyLimit(THREADS_PER_SEARCH);
  #variables: readonly Variable[] = [];

  /**
   * Parses the expression in a worker thread, because even parsing can take long.
   *
   * @throws ConsoleError 400.
   * @throws the signal's abort reason.
   */
  static async compile(expression: string, threads: FilterThreads, signal: AbortSignal): Promise<CelFilter> {
    const filter = new CelFilter(expression, threads);
    const { error, variables } = await filter.#evaluate([], signal);
    if (error !== undefined) throw new ConsoleError(400, error, EXAMPLE);
    filter.#variables = variables;
    return filter;
  }

  private constructor(expression: string, threads: FilterThreads) {
    this.#expression = expression;
    this.#threads = threads;
  }

  /**
   * Evaluates the filter for each record.
   *
   * @throws ConsoleError 400 if it needs too much time or memory.
   * @throws the signal's abort reason.
   */
  async evaluateAll(records: readonly FilterRecord[], signal: AbortSignal): Promise<FilterResult[]> {
    const sizes = records.map((record) => sizeOf(record, this.#variables));
    const results: FilterResult[] = [];
    while (results.length < records.length) {
      const first = results.length;
      let end = first + 1;
      let size = sizes[first]!;
      while (end < records.length && size + sizes[end]! <= MAX_BATCH_SIZE) size += sizes[end++]!;
      if (size > MAX_BATCH_SIZE) results.push('the record is too large for a CEL filter');
      else results.push(...(await this.#evaluate(records.slice(first, end), signal)).results);
    }
    return results;
  }

  #evaluate(records: readonly FilterRecord[], signal: AbortSignal) {
    const pack = (buffer: Buffer) => packBatch(records, this.#variables, buffer);
    return this.#limit.run(() => this.#threads.evaluate(this.#expression, pack, signal), signal);
  }
}
