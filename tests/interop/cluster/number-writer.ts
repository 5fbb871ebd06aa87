/**
 * Writes numbers with `tests/interop/go/survive` while a test changes the cluster, and then looks for lost, duplicate
 * and reordered ones.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { TestContext } from 'node:test';
import { pollUntil } from './harness.ts';

/** Counts of numbers. */
export interface Findings {
  readonly Acked: number;
  readonly Lost: number;
  readonly Twice: number;
  readonly OutOfOrder: number;
}

/** The program and its progress. */
export class NumberWriter {
  readonly #child: ChildProcess;
  readonly #ended: Promise<unknown>;
  #acknowledged = 0;
  #last = '';

  constructor(t: TestContext, program: string, args: readonly string[]) {
    this.#child = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] });
    this.#ended = once(this.#child, 'close');
    createInterface({ input: this.#child.stdout! }).on('line', (line) => {
      this.#last = line;
      const count = /^acked (\d+)$/.exec(line)?.[1];
      if (count !== undefined) this.#acknowledged = Number(count);
    });
    t.after(() => this.#child.kill('SIGKILL'));
  }

  /** Waits for `count` more acknowledgements. */
  async more(count: number): Promise<void> {
    const goal = this.#acknowledged + count;
    const poll = async (): Promise<number> => {
      assert(this.#child.exitCode === null, this.#last);
      return this.#acknowledged;
    };
    await pollUntil(poll, (acknowledged) => acknowledged >= goal, `${goal} acknowledgements`, 60_000);
  }

  /** Stops writing, reads everything and compares. */
  async end(): Promise<Findings> {
    this.#child.stdin!.end();
    await this.#ended;
    assert.equal(this.#child.exitCode, 0, this.#last);
    return JSON.parse(this.#last) as Findings;
  }
}
