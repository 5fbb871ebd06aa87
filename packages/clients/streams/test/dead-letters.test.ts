import assert from 'node:assert/strict';
import { test } from 'node:test';
import { text } from '@skarab/client';
import { type Table, TestDriver, type Topology } from '../src/index.ts';
import { a, b, built, Host, out } from './task-host.ts';

const reject = (value: unknown): void => assert.ok(!String(value).includes('bad'));
const latest = (app: Topology, emit: 'updates' | 'final') =>
  app
    .stream(a)
    .groupByKey()
    .windowedBy({ size: 10 })
    .reduce((_, last) => last, { name: 'w', emit });
const WINDOWED_KEY = 'ann\0\0\0\0\0\0\0\0';

/** For each place where a record can wait: a topology that fails after it, and the key of the dead letter. */
const WAITING: Record<string, readonly [(app: Topology) => void, string]> = {
  'the cache of a table': [(app) => app.table(a, { name: 't' }).toStream().forEach(reject), 'ann'],
  'the cache of a window': [(app) => latest(app, 'updates').toStream().forEach(reject), 'ann'],
  'a join of tables': [(app) => app.table(a).leftJoin(app.table(b), reject), 'ann'],
  'a call': [
    (app) =>
      app
        .stream(a)
        .mapAsync(async (value) => value)
        .forEach(reject),
    'ann',
  ],
  'a final window': [(app) => latest(app, 'final').toStream().forEach(reject), WINDOWED_KEY],
  suppress: [(app) => app.table(a).suppress({ name: 's', until: 10 }).toStream().forEach(reject), 'ann'],
  'a left join': [(app) => app.stream(a).leftJoin(app.stream(b), reject, { name: 'j', within: 10 }), 'ann'],
  'a join with a grace': [
    (app) => app.stream(a).leftJoin(app.table(b, { history: 99 }), reject, { name: 'j', grace: 10 }),
    'ann',
  ],
};

for (const [place, [build, key]] of Object.entries(WAITING))
  test(`a dead letter holds the record that has failed after waiting in ${place}`, async () => {
    const host = new Host(built(build), { cacheBytes: 100_000, deadLetters: 'dead' });
    host.results = () => [];
    if (host.task.inputs.includes('b')) host.add('b');
    host.add('a', ['ann', 'bad', 1], ['bob', 'good', 100]);
    await host.settle(7);
    host.commit(7);
    assert.deepEqual(
      host.sent
        .filter(({ topic }) => topic === 'dead')
        .map((letter) => [String(letter.key), String(letter.value), letter.timestamp]),
      [[key, 'bad', 7]],
    );
  });

test('a dead letter holds a record whose timestamp is NaN, and the failed result of a timer', async () => {
  const app = built((app) =>
    app
      .stream(a, { timestamp: Number })
      .process({}, () => [], { timers: [{ every: 10, by: 'clock', run: () => [{ key: 'k', value: ['bad'] }] }] })
      .forEach(reject),
  );
  await using driver = new TestDriver(app, { deadLetters: 'dead' });
  await driver.send(a, { key: 'j', value: 'noon' });
  await driver.advance(10);
  assert.deepEqual(
    driver.read({ name: 'dead', key: text, value: text }).map(({ key, value }) => `${key} ${value}`),
    ['j noon', 'k ["bad"]'],
  );
});

type Rows = Table<string, string>;
const checked = (value: string): string => reject(value) ?? value;
const concatenated = (rows: Rows) =>
  rows
    .groupBy((value) => ({ key: 'k', value: checked(value) }), { key: text, value: text })
    .reduce({ add: (all, one) => all + one, subtract: (all, one) => all.replace(one, ''), name: 'all' });

/** Tables whose key `k` has the value of the row `k` of `a`, and whose step fails for a bad value. */
const DERIVED: Record<string, (left: Rows, right: Rows) => Rows> = {
  mapValues: (left) => concatenated(left.mapValues(checked)),
  filter: (left) => concatenated(left.filter((value) => checked(value) !== '')),
  groupBy: concatenated,
  join: (left, right) => concatenated(left.join(right, checked)),
  'a foreign key': (left, right) =>
    left.join(right, (value) => value, { name: 'j', foreignKey: (value) => checked(value) && 'k' }),
  'the joiner of a foreign-key join': (left, right) => left.join(right, checked, { name: 'j', foreignKey: () => 'k' }),
};

for (const [step, derive] of Object.entries(DERIVED))
  test(`a row for which ${step} fails is absent until the next update, which is no dead letter`, async (t) => {
    const app = built((app) => derive(app.table(a, { name: 'a' }), app.table(b, { name: 'b' })).to(out));
    const onError = t.mock.fn(() => 'skip' as const);
    await using driver = new TestDriver(app, { onError });
    await driver.send(b, { key: 'k', value: 'right' });
    for (const value of ['first', 'bad', 'second', 'bad', null]) {
      await driver.send(a, { key: 'k', value });
      assert.equal(driver.read(out).at(-1)?.value || null, value === 'bad' ? null : value);
    }
    assert.equal(onError.mock.callCount(), 2);
  });

test('a table accepts no row that is too large to be kept as a replaced value', () => {
  const app = built((app) =>
    app
      .stream(b)
      .repartition({ name: 'r' })
      .join(app.table(a, { name: 'a' }), String),
  );
  const host = new Host(app, { deadLetters: 'dead' }, undefined, [], 1);
  host.results = () => [];
  host.limits.lowerMaxSize('app-a-replaced-changelog', 1000);
  for (const input of host.task.inputs) host.task.setPosition(input, 0, 0);
  host.task.setUpstream('app-r-repartition', { endOffset: 0, watermarkMs: 0, isCaughtUp: true, isIdle: false });
  host.add('a', ['k', 'x'.repeat(850), 1], ['k', 'small', 2]);
  host.run();
  assert.deepEqual(
    host.sent.filter(({ topic }) => topic === 'dead').map(({ value }) => value!.length),
    [850],
  );
});
