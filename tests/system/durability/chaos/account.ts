/**
 * Records which records of a partition were acknowledged, and checks the log against this.
 *
 * Each acknowledged record must be in the log once, at its offset. An unacknowledged one may be there at most once. All
 * are in the order of their numbers.
 */
import type { RecordBatch } from '@skarab/records';
import { recordValue } from '../ledger.ts';
import type { Acknowledged } from './writer.ts';

/** Acknowledged records with consecutive numbers and offsets. */
interface Run {
  readonly number: number;
  readonly offset: number;
  count: number;
}

export class PartitionAccount {
  readonly topic: string;
  readonly partition: number;
  readonly #runs: Run[] = [];
  #acknowledged = 0;

  constructor(topic: string, partition: number) {
    this.topic = topic;
    this.partition = partition;
  }

  /** Number of acknowledged records. */
  get acknowledged(): number {
    return this.#acknowledged;
  }

  add({ number, count, offset }: Acknowledged): void {
    this.#acknowledged += count;
    const last = this.#runs.at(-1);
    if (last !== undefined && number === last.number + last.count && offset === last.offset + last.count) {
      last.count += count;
    } else this.#runs.push({ number, count, offset });
  }

  /** Starts a comparison with the partition's log, from `startOffset` on. */
  audit(startOffset = 0): Audit {
    const runs = this.#runs
      .map(({ number, offset, count }) => {
        const deleted = Math.max(0, startOffset - offset);
        return { number: number + deleted, offset: offset + deleted, count: count - deleted };
      })
      .filter(({ count }) => count > 0)
      .sort((a, b) => a.number - b.number);
    return new Audit(this.topic, this.partition, runs);
  }
}

/** Compares the batches of a partition with its account. */
class Audit {
  readonly #topic: string;
  readonly #partition: number;
  readonly #runs: readonly Run[];
  /** Index of the run that contains the next acknowledged record. */
  #run = 0;
  /** Index of the record in this run. */
  #place = 0;
  #lastNumber = -1;

  constructor(topic: string, partition: number, runs: readonly Run[]) {
    this.#topic = topic;
    this.#partition = partition;
    this.#runs = runs;
  }

  /**
   * Checks a batch that must start at `offset`; returns the offset after it.
   *
   * @throws Error if a record is missing or wrong.
   */
  check(batch: RecordBatch, offset: number): number {
    if (!batch.isValidCrc()) throw this.#wrong(offset, 'wrong checksum');
    let next = offset;
    for (const record of batch.records()) {
      if (record.offset !== next) throw this.#wrong(next, `offset ${record.offset} follows`);
      this.#checkRecord(Buffer.from(record.value ?? []).toString(), next);
      next++;
    }
    return next;
  }

  /**
   * Called after the last batch.
   *
   * @throws Error if an acknowledged record is missing.
   */
  end(): void {
    const next = this.#next;
    if (next !== undefined) throw this.#wrong(next.offset, `acknowledged record ${next.number} is lost`);
  }

  #checkRecord(value: string, offset: number): void {
    const number = Number(/:(\d+):/.exec(value)?.[1] ?? Number.NaN);
    if (value !== recordValue(this.#topic, this.#partition, number))
      throw this.#wrong(offset, `unknown value '${value.slice(0, 60)}'`);
    if (number <= this.#lastNumber) throw this.#wrong(offset, `record ${number} follows record ${this.#lastNumber}`);
    this.#lastNumber = number;
    const next = this.#next;
    if (next === undefined || next.number > number) return;
    if (next.number < number) {
      throw this.#wrong(offset, `record ${number}, but ${next.number} was acknowledged at ${next.offset}`);
    }
    if (next.offset !== offset) throw this.#wrong(offset, `record ${number}, acknowledged at ${next.offset}`);
    this.#place++;
    if (this.#place < this.#runs[this.#run]!.count) return;
    this.#run++;
    this.#place = 0;
  }

  get #next(): { readonly number: number; readonly offset: number } | undefined {
    const run = this.#runs[this.#run];
    return run && { number: run.number + this.#place, offset: run.offset + this.#place };
  }

  #wrong(offset: number, what: string): Error {
    return new Error(`${this.#topic}-${this.#partition} at ${offset}: ${what}`);
  }
}
