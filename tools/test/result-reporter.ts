/** A reporter for node:test that writes a line of JSON for each failure and for the counts at the end. */
import type { TestEvent } from 'node:test/reporters';
import { inspect } from 'node:util';

export interface Failure {
  /** The name of the test, after those of its parents. Empty if the process failed outside a test. */
  readonly names: readonly string[];
  /** The test file, if the process has run several. */
  readonly file?: string | undefined;
  readonly error: string;
}

export const COUNTS = ['tests', 'suites', 'passed', 'failed', 'cancelled', 'skipped', 'todo'] as const;
export type Counts = Readonly<Record<(typeof COUNTS)[number], number>>;

export type ResultLine = { readonly failure: Failure } | { readonly counts: Counts };

/** @public Node loads it by its path. */
export default async function* resultLines(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  const line = (result: ResultLine): string => `${JSON.stringify(result)}\n`;
  const started: string[] = [];

  for await (const { type, data } of events) {
    if (type === 'test:start') started[data.nesting] = data.name;
    if (type === 'test:summary') yield line({ counts: data.counts as unknown as Counts });
    if (type !== 'test:fail' || data.todo) continue;

    const { error } = data.details;
    if ('failureType' in error && error.failureType === 'subtestsFailed') continue;
    const names = [...started.slice(0, data.nesting), data.name];
    const file = names[0]!.endsWith('.test.ts') ? names.shift() : undefined;
    yield line({ failure: { names, file, error: inspect(error.cause ?? error) } });
  }
}
