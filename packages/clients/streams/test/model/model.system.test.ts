/** The results of a topology must depend only on its input, whatever the timing. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { seeds } from '../../../../../tests/harness/seeds.ts';
import type { InputRecord } from '../../src/core/task/task-ports.ts';
import { long } from '../../src/index.ts';
import { RandomRun } from './random-run.ts';
import { HOUR_MS, RandomTopology, type Row, withoutNulls } from './random-topology.ts';

const CONTEXT = { topic: '', isKey: false };

function decode({ keyBytes, valueBytes, timestamp }: InputRecord): Row<number | null> {
  const value = valueBytes && long.deserialize(valueBytes, CONTEXT, { header: () => undefined });
  return { key: String(keyBytes), value, timestamp };
}

const sorted = (rows: readonly Row<number | null>[]): string[] =>
  rows.map(({ key, value, timestamp }) => `${timestamp} ${key} ${value}`).sort();

function compare(name: string, actual: readonly string[], expected: readonly string[]): string | undefined {
  const index = [...actual, undefined].findIndex((row, at) => row !== expected[at]);
  return index < 0 ? undefined : `the ${name} has ${actual[index]} instead of ${expected[index]}`;
}

/** Returns what is wrong with the results of one seed. `lookups` notes whether its lookups come without a warning. */
function check(seed: number, lookups: boolean[]): string[] {
  const random = seededRandom(seed);
  const calls: (() => void)[] = [];
  // A real promise would make the whole run asynchronous, and many times slower.
  const call = (value: number) =>
    ({
      // biome-ignore lint/suspicious/noThenProperty: this is a thenable on purpose
      then: (resolve: (value: number) => void) => calls.push(() => resolve(value)),
    }) as unknown as PromiseLike<number>;
  const { app, inputs, expected, steps, hasLookup } = new RandomTopology(random, call);
  const plan = app.plan('app');
  const run = new RandomRun(plan, random, calls);

  // Either the application catches up, or the topics are written one after the other while it runs.
  const isLive = !hasLookup && random.int(2) === 0;
  for (const [topic, rows] of inputs)
    for (const { key, value, timestamp } of rows) {
      const bytes = value === null ? null : (long.serialize(value, CONTEXT) as Uint8Array);
      run.append({ topic, partition: undefined, partitionKey: undefined, key, value: bytes, headers: [], timestamp });
      for (let count = isLive ? 4 : 0; count > 0; count--) run.step();
    }

  for (let count = 0; count < 2000; count++) run.step();
  for (let hours = 0; hours < 3 * steps.length + 3; hours++) {
    run.settle();
    run.nowMs += hours < steps.length ? HOUR_MS : steps.length * HOUR_MS;
  }

  const table = withoutNulls(
    new Map(
      run
        .read('table')
        .map(decode)
        .map(({ key, value }) => [key, value]),
    ),
  );
  const isExact = plan.lookups.warnings.length === 0;
  if (hasLookup) lookups.push(isExact);
  const problems = [
    isExact && run.events[0]?.message,
    ...run.findLagging().map((name) => `${name} is stalled`),
    isExact && compare('stream', sorted(run.read('stream').map(decode)), sorted(expected.stream)),
    isExact && compare('table', [...table].map(String).sort(), [...expected.table].map(String).sort()),
  ].filter(Boolean);
  return problems.length === 0 ? [] : [`seed ${seed} (${steps.join(' ')}): ${problems.join('; ')}`];
}

test('random topologies give the results of a batch model, whatever the partitions, caches, commits, calls and restarts', () => {
  const failures: string[] = [];
  const lookups: boolean[] = [];
  for (const seed of seeds(200, [32, 949])) failures.push(...check(seed, lookups));
  assert.deepEqual(failures, []);
  assert.ok(lookups.filter(Boolean).length >= 0.7 * lookups.length, 'most lookups are compared');
});
