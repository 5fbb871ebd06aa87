/** Joins and windows give the results of a batch job when all their input is there before they start. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Random, seededRandom } from '@skarab/base';
import { text } from '@skarab/client';
import type { Table, Topology } from '../src/index.ts';
import { RandomRun } from './model/random-run.ts';
import { a, b, built, Host, out } from './task-host.ts';

const serdes = { key: text, value: text };
type JoinOptions = { grace?: number; closeIdleAfter?: '1h' };
type Row = readonly [topic: string, key: string, value: string | null, timestamp: number];

function append(run: RandomRun, [topic, key, value, timestamp]: Row): void {
  run.append({ topic, key, value, timestamp, partition: undefined, partitionKey: undefined, headers: [] });
}

/** Runs until all input is processed, and then for `idleRounds` times two hours. Returns the last values of `out`. */
function finish(run: RandomRun, idleRounds = 0): Map<string, string> {
  for (let count = 0; count < 1500; count++) run.step(true);
  run.settle();
  for (let round = 0; round < idleRounds; round++) {
    run.nowMs += 7_200_000;
    run.settle();
  }

  const last = new Map(run.read('out').map(({ keyBytes, valueBytes }) => [String(keyBytes), valueBytes]));
  return new Map([...last].flatMap(([key, value]) => (value === null ? [] : [[key, String(value)]])));
}

function forSeeds(count: number, check: (random: Random, seed: string) => void): void {
  for (let seed = 1; seed <= count; seed++) check(seededRandom(seed), `seed ${seed}`);
}

const rekeyed = (app: Topology) =>
  app
    .stream(b)
    .selectKey((value) => value[0]!)
    .toTable({ ...serdes, name: 't', history: 10 });

const TABLES: Record<string, (app: Topology) => Table<string, string>> = {
  'a named filter of a table': (app) => app.table(b, { name: 'b' }).filter(() => true, { name: 'f' }),
  'a named join of tables': (app) => {
    const table = app.table(b);
    return table.join(table.mapValues(String), (value) => value, { name: 'both', value: text });
  },
  'a rekeyed table with a history': rekeyed,
};

for (const [name, tableOf] of Object.entries(TABLES))
  test(`joins each record with ${name} as of its time`, () =>
    forSeeds(12, (random, seed) => {
      const app = built((app) =>
        app
          .stream(a)
          .leftJoin(tableOf(app), (id, found) => ({ key: id, value: String(found) }))
          .map((pair) => pair)
          .to(out),
      );
      const run = new RandomRun(app.plan('app'), random, []);
      const [table, expected] = [new Map<string, string>(), new Map<string, string>()];
      for (let time = 0; time < 300; time++) {
        const key = 'uvwxyz'[random.int(6)]!;
        const value = key + time;
        if (random.int(2) === 0) {
          append(run, ['a', key, value, time]);
          expected.set(value, table.get(key) ?? 'null');
        } else {
          append(run, ['b', tableOf === rekeyed ? String(time) : key, value, time]);
          table.set(key, value);
        }
      }
      assert.deepEqual(finish(run), expected, seed);
    }));

for (const kind of ['join', 'leftJoin'] as const)
  test(`ends a foreign-key ${kind} with the batch result, however quickly rows change and are deleted`, () =>
    forSeeds(25, (random, seed) => {
      const foreignKey = (value: string) => (value === 'none' ? null : value[0]!);
      const app = built((app) =>
        app
          .table(a)
          [kind as 'leftJoin'](app.table(b), (left, right) => `${left}+${right}`, { name: 'j', foreignKey })
          .to(out),
      );
      const run = new RandomRun(app.plan('app'), random, []);
      const tables = { a: new Map<string, string | null>(), b: new Map<string, string | null>() };
      for (let time = 0; time < 200; time++) {
        const [topic, key, value] =
          random.int(8) === 0
            ? (['b', 'xy'[random.int(2)]!, ['R', 'S', null][random.int(3)] ?? null] as const)
            : (['a', `k${random.int(20)}`, ['x1', 'x2', 'y', 'z', 'none', null, null][random.int(7)] ?? null] as const);
        append(run, [topic, key, value, time]);
        tables[topic].set(key, value);
        for (let count = random.int(12); count > 0; count--) run.step(true);
      }

      const expected = [...tables.a].flatMap(([key, left]) => {
        const right = left && (tables.b.get(foreignKey(left) ?? '') ?? null);
        return left === null || (right === null && kind === 'join') ? [] : [[key, `${left}+${right}`] as const];
      });
      assert.deepEqual([finish(run), run.events], [new Map(expected), []], seed);
    }));

test('drops no record behind a repartition because of one outlier that a filter has removed', () =>
  forSeeds(12, (random, seed) => {
    const app = built((app) =>
      app
        .stream(a)
        .filter((value) => value !== 'outlier')
        .groupBy(() => 'all', { name: 'g', ...serdes })
        .windowedBy({ size: 10 })
        .count({ name: 'n' }),
    );
    const run = new RandomRun(app.plan('app'), random, []);
    for (let time = 0; time < 400; time++) {
      append(run, ['a', String(time % 20), 'good', time]);
      if (time === 20) append(run, ['a', '0', 'outlier', run.nowMs + 1_800_000]);
    }
    finish(run);
    assert.deepEqual(new Set(run.events.map(({ type }) => type)), new Set(['future-timestamp']), seed);
  }));

test('drops no record of a backfill because a table that it looks up has recent rows', () =>
  forSeeds(6, (random, seed) => {
    const app = built((app) =>
      app
        .stream(a)
        .leftJoin(app.table(b), (value) => value)
        .groupBy(() => 'all', { name: 'g', ...serdes })
        .windowedBy({ size: 10 })
        .count({ name: 'n' }),
    );
    const run = new RandomRun(app.plan('app'), random, []);
    for (let key = 0; key < 20; key++) append(run, ['b', String(key), 'row', run.nowMs]);
    for (let count = 0; count < 3; count++, run.nowMs += 100_000) run.settle();
    for (let time = 0; time < 400; time++) append(run, ['a', String(time % 20), 'old', time]);
    finish(run);
    assert.deepEqual(run.events, [], seed);
  }));

const LOOKUPS: Record<string, (app: Topology) => readonly [Table<string, string>, JoinOptions]> = {
  'a join of tables': (app) => {
    const table = app.table(b, { history: 10 });
    return [table.join(table.mapValues(String), (value) => value), {}];
  },
  'a short history and a grace': (app) => [app.table(b, { history: 10 }), { grace: 8, closeIdleAfter: '1h' }],
};

for (const [name, lookupOf] of Object.entries(LOOKUPS))
  test(`joins a sparse, rekeyed stream with ${name} as of each record's time`, () =>
    forSeeds(8, (random, seed) => {
      const app = built((app) => {
        const [table, options] = lookupOf(app);
        app
          .stream(a)
          .selectKey((value) => value[0]!)
          .leftJoin(table, (id, found) => ({ key: id, value: String(found) }), { name: 'j', ...serdes, ...options })
          .map((pair) => pair)
          .to(out);
      });
      const run = new RandomRun(app.plan('app'), random, []);
      const expected = new Map<string, string>();
      for (let time = 0; time < 300; time++) {
        for (const key of 'uv') append(run, ['b', key, String(time), time]);
        if (time % 15 !== 0) continue;
        const id = 'uv'[random.int(2)]! + time;
        append(run, ['a', id, id, time]);
        expected.set(id, String(time));
      }
      assert.deepEqual(finish(run, 3), expected, seed);
    }));

for (const emit of ['updates', 'final'] as const)
  test(`joins the ${emit === 'final' ? 'final results' : emit} of two windowed counts without a longer retention`, () =>
    forSeeds(8, (random, seed) => {
      const app = built((app) => {
        const [left, right] = [a, b].map((input) =>
          app
            .stream(input)
            .groupByKey()
            .windowedBy({ size: 10, closeIdleAfter: '1h' })
            .count({ name: `${input.name}-counts`, emit }),
        );
        left!
          .join(right!, (one, other) => `${one}/${other}`)
          .toStream()
          .map((value, { start }) => ({ key: String(start), value: String(value) }))
          .to(out);
      });
      const run = new RandomRun(app.plan('app'), random, []);
      for (let time = 0; time < 300; time++) append(run, [time % 5 === 0 ? 'b' : 'a', 'k', 'x', time]);
      assert.deepEqual(finish(run, 3), new Map(Array.from({ length: 30 }, (_, at) => [String(10 * at), '8/2'])), seed);
    }));

test('deletes the result of a foreign-key leftJoin although its row comes and goes in the cache meanwhile', () => {
  const options = { name: 'j', foreignKey: (value: string) => value };
  const app = built((app) => app.table(a).leftJoin(app.table(b), String, options).to(out));
  const host = new Host(app, { cacheBytes: 1_000_000 });
  const responses = 'app-j-subscription-response-topic';
  const receive = (topic: string, offset: number, valueBytes: Uint8Array | null): void => {
    host.task.add(topic, [{ offset, timestamp: 1, keyBytes: Buffer.from('k'), valueBytes, headers: [] }]);
    while (host.task.process(0, 1000) > 0);
  };

  for (const topic of host.task.inputs) host.task.setPosition(topic, 0, 0);
  receive('a', 0, Buffer.from('x'));
  // The response to an earlier deletion has neither a hash nor a value.
  receive(responses, 0, Uint8Array.of(0x80));
  receive('a', 1, null);
  host.commit();
  assert.deepEqual(host.results(), [null]);
});
