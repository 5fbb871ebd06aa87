/** Writes the matches of a search as a file, partition by partition. It holds one step of records at a time. */
import { Buffer } from 'node:buffer';
import { KafkaError } from '@skarab/base';
import type { FileFormat } from '../core/export-formats.ts';
import { counted } from '../core/health/wording.ts';
import type { Range } from '../core/record-page.ts';
import type { LogScanner } from './log-scanner.ts';
import type { RecordDecoder } from './record-decoder.ts';
import { RecordMatcher } from './record-matcher.ts';
import type { SearchPlan } from './record-search.ts';
import type { TransactionMarks } from './transaction-marks.ts';

export const MAX_EXPORTED_RECORDS = 100_000;
const MAX_EXPORTED_SIZE = 100 << 20;

export class RecordExport {
  readonly written = { records: 0, bytes: 0 };
  readonly #plan: SearchPlan;
  readonly #decoder: RecordDecoder;
  readonly #matcher: RecordMatcher;
  readonly #format: FileFormat;
  #isFull = false;
  #oversizedCount = 0;

  constructor(plan: SearchPlan, decoder: RecordDecoder, format: FileFormat) {
    this.#plan = plan;
    this.#decoder = decoder;
    this.#matcher = new RecordMatcher(plan, decoder);
    this.#format = format;
  }

  /** Yields the file in pieces. A piece is empty if a step had no match. An uncommitted export needs `marks`. */
  async *pieces(scanner: LogScanner, marks: TransactionMarks | undefined): AsyncGenerator<string> {
    const unread = [...this.#plan.unread];
    yield this.#format.head(this.#plan);
    for (const range of this.#plan.ranges) {
      try {
        if (!this.#isFull) yield* this.#linesOf(scanner, marks, range);
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error;
        unread.push({ partition: range.partition, reason: error.message });
      }
    }

    const { deleted, failed, firstFailure, undecoded, firstUndecoded } = this.#matcher.counts;
    const gaps = [
      this.#isFull && `It ends at its limit, after ${this.written.records} records. Narrow the search.`,
      ...unread
        .slice(0, 20)
        .map(({ partition, reason }) => `Partition ${partition} was not read to its end: ${reason}.`),
      deleted > 0 && `${counted(deleted, 'offset')} had been deleted when it got there.`,
      this.#plan.withheld > 0 && `An open transaction hides ${this.#plan.withheld} newer offsets.`,
      this.#oversizedCount > 0 &&
        `It lacks the oversized fields of ${counted(this.#oversizedCount, 'record')}. Download them from the page of each record.`,
      failed > 0 && `The filter failed for ${failed} records: ${firstFailure}.`,
      undecoded > 0 && `The filter saw ${undecoded} values without decoding: ${firstUndecoded}`,
    ].filter(Boolean);
    if (gaps.length > 0) yield this.#format.incomplete(gaps.join(' '));
  }

  async *#linesOf(scanner: LogScanner, marks: TransactionMarks | undefined, range: Range): AsyncGenerator<string> {
    const { topic, limit } = this.#plan;
    const written = this.written;
    for await (const step of scanner.read(topic, range, this.#matcher.stepLength)) {
      let lines = '';
      const matches = await this.#matcher.matchesIn(step, scanner.signal);
      const marked = await marks?.of(matches);
      for (const record of matches) {
        this.#isFull = written.records >= limit || written.bytes >= MAX_EXPORTED_SIZE;
        if (this.#isFull) break;
        const shown = { ...(await this.#decoder.decode(record)), transaction: marked?.get(record) };
        const fields = [shown.key, shown.value, ...shown.headers.map(({ value }) => value)];
        if (fields.some(({ format }) => format === 'oversized')) this.#oversizedCount++;
        const line = this.#format.line(shown, this.#plan);
        written.records++;
        written.bytes += Buffer.byteLength(line);
        lines += line;
      }
      yield lines;
      if (this.#isFull) return;
    }
  }
}
