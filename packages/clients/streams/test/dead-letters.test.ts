import assert from 'node:assert/strict';
import { test } from 'node:test';
import { text } from '@skarab/client';
import { TestDriver, type Topology } from '../src/index.ts';
import { a, b, built, Host } from './task-host.ts';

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
