/** Joins and windows give the results of a batch job when all their input is there before they start. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Random, seededRandom } from '@skarab/base';
import { text } from '@skarab/client';
import { withTimestamp } from '../src/core/formats/fields.ts';
import type { ByteStore } from '../src/core/state/byte-store.ts';
import { sortTimeOf } from '../src/core/task/sort-times.ts';
import type { TaskOffset } from '../src/core/task/task-ports.ts';
import type { Stream, Table, Topology } from '../src/index.ts';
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
  for (let count = 0; count < 1500; count++) run.step();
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
        for (let count = random.int(12); count > 0; count--) run.step();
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

/** Joins the stream `a` with a table, and writes what each record has found under the record's value. */
function lookUp<Value>(stream: Stream<string, string>, table: Table<string, Value>): void {
  stream
    .leftJoin(table, (id, found) => ({ key: id, value: String(found) }), { name: 'lookup', ...serdes })
    .map((pair) => pair)
    .to(out);
}

const countByValue = (app: Topology) => app.stream(b).groupBy(String, serdes).count({ name: 'n' });

test('joins a live stream with all earlier updates of a quiet, regrouped aggregate', () =>
  forSeeds(8, (random, seed) => {
    const app = built((app) => lookUp(app.stream(a), countByValue(app)));
    const run = new RandomRun(app.plan('app'), random, []);
    const expected = new Map<string, string>();
    for (let time = 1; time <= 20; time++) {
      append(run, ['b', String(time), 'k', time]);
      append(run, ['a', 'k', String(time), time]);
      expected.set(String(time), String(time));
      for (let count = random.int(200); count > 0; count--) run.step();
    }
    assert.deepEqual(finish(run), expected, seed);
  }));

test('keeps a sorted, regrouped table and a foreign-key join right if their input is out of order', () =>
  forSeeds(8, (random, seed) => {
    const app = built((app) => {
      const joined = app
        .table(b)
        .join(app.table({ ...b, name: 'c' }), (_, right) => right, { name: 'j', foreignKey: String, value: text });
      const counts = joined.groupBy((value) => ({ key: value, value }), serdes).count({ name: 'n' });
      app.stream(a).leftJoin(counts, String);
      counts.mapValues((count) => (count === 0 ? null : String(count))).to(out);
    });
    const run = new RandomRun(app.plan('app'), random, []);
    const tables = { b: new Map<string, string | null>(), c: new Map<string, string | null>() };
    for (let time = 0; time < 200; time++) {
      const [topic, key, value] =
        random.int(4) === 0
          ? (['c', 'xyz'[random.int(3)]!, 'RST'[random.int(4)] ?? null] as const)
          : (['b', `k${random.int(10)}`, 'xyz'[random.int(4)] ?? null] as const);
      append(run, [topic, key, value, time + random.int(50)]);
      tables[topic].set(key, value);
      for (let count = random.int(30); count > 0; count--) run.step();
    }

    const found = [...tables.b.values()].flatMap((key) => tables.c.get(key ?? '') ?? []);
    const expected = [...Map.groupBy(found, String)].map(([key, all]) => [key, String(all.length)] as const);
    assert.deepEqual(finish(run), new Map(expected), seed);
  }));

/** Returns a task that has counted the update at offset 1, while that at offset 0 waits for the watermark. */
test('gives a repartitioned stream no row whose TTL has ended by the time of its record', () =>
  forSeeds(8, (random, seed) => {
    const app = built((app) => lookUp(app.stream(a).repartition({ name: 'r' }), app.table(b, { name: 'b', ttl: 5 })));
    const run = new RandomRun(app.plan('app'), random, []);
    const expected = new Map<string, string>();
    for (let time = 0; time < 40; time++) {
      if (time % 10 === 0) append(run, ['b', 'k', 'row', time]);
      append(run, ['a', 'k', String(time), time]);
      expected.set(String(time), time % 10 < 5 ? 'row' : 'null');
    }
    assert.deepEqual(finish(run), expected, seed);
  }));

function countOutOfOrder(withLookup: boolean, committed: TaskOffset[] = [], timestamps = [30, 10], watermarkMs = 20) {
  const app = built((app) => {
    const counts = countByValue(app);
    counts
      .toStream()
      .mapValues((_, key) => key)
      .to(out);
    if (withLookup) app.stream(a).leftJoin(counts, String);
  });
  const topic = 'app-n-repartition';
  const host = new Host(app, {}, undefined, committed, 1);
  const records = timestamps.map((timestamp, offset) => {
    const [keyBytes, valueBytes] = [Buffer.from(`at ${timestamp}`), Buffer.from('x')];
    const headers = [{ key: '__streams.sort', value: withTimestamp('', timestamp) }];
    return { offset, timestamp, keyBytes, valueBytes, headers };
  });
  for (const input of host.task.inputs) host.task.setPosition(input, 0, 0);
  host.task.add(topic, records);
  host.task.setUpstream(topic, { endOffset: records.length, watermarkMs, isCaughtUp: false, isIdle: false });
  const offsetOf = () => host.commit().filter((each) => each.topic === topic);
  return { host, results: host.run(), offsetOf };
}

test('processes each record of a sorted topic once, even if the next topology does not sort it', () => {
  const { results, offsetOf } = countOutOfOrder(true);
  const committed = offsetOf();
  assert.deepEqual([results, committed[0]!.offset], [['at 10'], 0]);
  assert.deepEqual(countOutOfOrder(true, committed).results, []);
  assert.deepEqual(countOutOfOrder(false, committed).results, ['at 30']);
});

test('lets a record from the future wait for no table, and hold back no record of its partition', () => {
  const { host } = countOutOfOrder(true);
  host.add('a', ['k', 'x', 5], ['k', 'x', 86_400_000], ['k', 'x', 15], ['k', 'x', 25]);
  host.run();
  assert.equal(host.commit().find(({ topic }) => topic === 'a')!.offset, 3);
  assert.deepEqual(
    host.events.map(({ type }) => type),
    ['future-timestamp'],
  );
});

test('gives a record from the future the sort time of its predecessor', () => {
  const host = new Host(
    built((app) => {
      const counts = countByValue(app);
      app.stream(a).leftJoin(counts, String);
    }),
  );
  host.results = () => [];
  host.add('b', ['k', 'x', 5], ['k', 'x', 1_800_000], ['k', 'x', 6]);
  host.run(1000);
  assert.deepEqual(
    host.sent.map((record) => sortTimeOf(record as never)),
    [5, 5, 6],
  );
});

test('takes nothing from a sort buffer until it has read all that the last owner had read', () => {
  const committed = countOutOfOrder(true, [], [30, 10, 25]).offsetOf();
  assert.deepEqual(countOutOfOrder(true, committed, [30], 40).results, []);
  assert.deepEqual(countOutOfOrder(true, committed, [30, 10, 25], 40).results, ['at 25', 'at 30']);
});

test('closes the gaps after its offsets before Java takes over, and passes no sort time on', () => {
  const { host, offsetOf } = countOutOfOrder(true);
  host.task.stopInput(true);
  assert.ok(host.task.hasPendingWork);
  host.task.process(0, 1000);
  assert.deepEqual(host.sent.at(-1), { ...host.sent.at(-1), value: 'at 30', headers: [] });
  assert.deepEqual([host.task.hasPendingWork, offsetOf()[0]!.offset], [false, 2]);
});

test('warns of the lookups that cannot be exact, and not once their remedy is applied', () => {
  const reasonOf = (build: (app: Topology) => void) => built(build).plan('app').lookups.warnings.join();
  const own = (stream: Stream<string, string>) =>
    stream.leftJoin(stream.groupBy(String, serdes).count({ name: 'n' }), String);
  assert.match(
    reasonOf((app) => own(app.stream(a))),
    /must go ahead/,
  );
  assert.equal(
    reasonOf((app) => {
      const stream = app
        .stream(a)
        .selectKey(String)
        .repartition({ name: 'r', ...serdes });
      stream.leftJoin(stream.groupByKey().count({ name: 'n' }), String);
    }),
    '',
  );

  const suppressed = (app: Topology) => app.table(b).suppress({ name: 's', until: 10 });
  assert.match(
    reasonOf((app) => app.stream(a).join(suppressed(app), String)),
    /holds back/,
  );
  const copied = (app: Topology) => suppressed(app).toStream().repartition({ name: 'r' }).toTable({ name: 't' });
  assert.match(
    reasonOf((app) => app.stream(a).join(copied(app), String)),
    /holds back/,
  );

  const windows = (app: Topology, input: typeof a, emit: 'final' | 'updates') =>
    app.stream(input).groupByKey().windowedBy({ size: 10 }).count({ name: input.name, emit });
  assert.match(
    reasonOf((app) =>
      windows(app, a, 'final')
        .toStream()
        .join(windows(app, b, 'updates'), String),
    ),
    /windows keep no/,
  );
});

test('gives older records the rows that Java has left, because it has kept no replaced values', () => {
  const app = built((app) => lookUp(app.stream(a).selectKey(String), app.table(b)));
  const stores = new Map<string, ByteStore>();
  const topic = 'app-lookup-repartition';
  const first = new Host(app, { maxIdleMs: -1, partitionIdleMs: 1000 }, stores, [], 1);
  first.add(topic);
  first.add('b', ['k', 'new', 50]);
  first.run();
  const committed = first.commit();

  const joinAfter = (offsets: TaskOffset[]) => {
    const host = new Host(app, { maxIdleMs: -1, partitionIdleMs: 1000 }, stores, offsets, 1);
    host.add(topic, ['k', 'k', 10]);
    return host.run();
  };
  assert.deepEqual(joinAfter(committed), ['null']);
  assert.deepEqual(joinAfter(committed.map((each) => ({ ...each, offset: each.offset + 1 }))), ['new']);
});
