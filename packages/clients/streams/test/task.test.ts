import assert from 'node:assert/strict';
import { test } from 'node:test';
import { text } from '@skarab/client';
import { readCommitMetadata } from '../src/core/formats/commit-metadata.ts';
import type { ByteStore } from '../src/core/state/byte-store.ts';
import { MemoryStore } from '../src/core/state/memory-store.ts';
import { windowed } from '../src/index.ts';
import { a, b, built, type Entry, Host, out } from './task-host.ts';

const lookup = built((app) =>
  app
    .stream(a)
    .leftJoin(app.table(b), (left, right) => `${left}+${right}`)
    .to(out),
);
const latest = built((app) => app.table(a, { name: 't' }).to(out));
const finalCounts = built((app) =>
  app
    .stream(a)
    .groupByKey()
    .windowedBy({ size: 1000, closeIdleAfter: 500 })
    .count({ name: 'n', emit: 'final' })
    .mapValues(String)
    .to({ ...out, key: windowed(text, 1000) }),
);

test('waits for an input that has lag, and then takes the oldest record, that of a table first', () => {
  const host = new Host(lookup);
  host.add('a', ['k', 'x', 10], ['k', 'y', 30]);
  assert.deepEqual(host.run(), [], 'the lag is unknown');
  host.task.setPosition('b', 0, 3);
  assert.deepEqual(host.run(1e9), []);
  host.add('b', ['k', '1', 10], ['k', '2', 20], ['k', '3', 40]);
  assert.equal(host.task.isFull('b'), true);
  assert.deepEqual(host.run(), ['x+1', 'y+2']);
});

test('waits for maxIdleMs for an input without lag', () => {
  const host = new Host(lookup, { maxIdleMs: 100 });
  host.add('b');
  host.add('a', ['k', 'x', 10]);
  assert.deepEqual([host.run(1000), host.task.deadlineMs, host.run(1099), host.run(1100)], [[], 1100, [], ['x+null']]);
});

test('commits the first unprocessed offset, and otherwise the position after markers', () => {
  const host = new Host(latest);
  host.add('a', ['k', 'x', 10], ['k', 'y', 20]);
  host.task.setPosition('a', 5, 0);
  host.task.process(0, 1);
  assert.deepEqual(host.task.prepareCommit(0), [{ topic: 'a', offset: 1, metadata: 'AgAAAAAAAAAK' }]);
  host.run();
  assert.equal(host.task.prepareCommit(0)?.[0]?.offset, 5);
  assert.equal(host.task.needsCommit, false);
});

test('sends an update that its store already has, as after a crash between changelog and output', () => {
  for (const cacheBytes of [0, 10_000]) {
    const stores = new Map<string, ByteStore>();
    for (const attempt of [1, 2]) {
      const host = new Host(latest, { cacheBytes }, stores);
      host.add('a', ['k', 'x', 10]);
      host.task.process(0, 10);
      host.task.prepareCommit(0);
      assert.deepEqual(host.results(), ['x'], `attempt ${attempt}`);
    }
  }
});

test('merges the updates of a key until a commit, and keeps the cache within its size', () => {
  const host = new Host(latest, { cacheBytes: 20_000 });
  host.add('a', ['k', 'x', 1], ['j', 'y', 2], ['k', 'z', 3]);
  assert.deepEqual(host.run(), []);
  host.task.prepareCommit(0);
  assert.deepEqual(host.results(), ['y', 'z'], 'in the order of their last changes');
  host.add('a', ...Array.from({ length: 500 }, (_, index): Entry => [`k${index}`, 'x', 4]));
  assert.ok(host.run().length > 400);
});

test('closes a window on idle input, but not during an outage, and commits the stream time', () => {
  const host = new Host(finalCounts);
  host.add('a', ['k', 'x', 100]);
  host.run(0);
  host.task.setPosition('a', 1, undefined);
  assert.deepEqual([host.run(10_000), host.run(20_000)], [[], []]);
  host.task.setPosition('a', 1, 0);
  assert.deepEqual(
    [host.run(20_000), host.task.deadlineMs, host.run(21_399), host.run(21_900)],
    [[], 20_500, [], ['1']],
  );
  assert.deepEqual(readCommitMetadata(host.task.prepareCommit(21_900)![0]!.metadata).times, [
    ['n#0', 1500],
    ['n', 1500],
  ]);
});

test('closes a window with many keys page by page, and commits only after the last', () => {
  const host = new Host(finalCounts);
  host.add('a', ...Array.from({ length: 3000 }, (_, index): Entry => [`k${index}`, 'x', 1]));
  host.run();
  host.add('a', ['k', 'x', 5000]);
  host.task.process(0, 1);
  const counts = [host.results().length];
  for (let offsets: unknown; offsets === undefined; counts.push(host.results().length))
    offsets = host.task.prepareCommit(0);
  assert.ok(Math.max(...counts) <= 1024, String(counts));
  assert.equal(
    counts.reduce((sum, count) => sum + count),
    3000,
  );
});

test('removes expired windows from the store', () => {
  const store = new MemoryStore();
  const host = new Host(finalCounts, {}, new Map([['n', store]]));
  host.add('a', ...Array.from({ length: 2000 }, (_, index): Entry => ['k', 'x', 1000 * index]));
  assert.equal(host.run(1e9).length, 1999);
  assert.ok(store.range('', undefined, false, 2000).length < 100);
});

test('never skips a record because a store has failed', () => {
  const full = Object.assign(new MemoryStore(), { put: () => assert.fail('the disk is full') });
  const host = new Host(latest, { onError: () => 'skip' }, new Map([['t', full]]));
  host.add('a', ['k', 'x', 10]);
  assert.throws(() => host.run(), /the disk is full/);
  assert.throws(() => host.task.prepareCommit(0), /the disk is full/);
});

const many = (length: number): Entry[] => Array.from({ length }, (_, index) => ['k', String(index), index]);

/** Returns the results, and checks that no call of `process` has made more than two pages of them. */
function inPages(host: Host, nowMs = 0): unknown[] {
  const results: unknown[] = [];
  while (host.task.process(nowMs, 1) > 0) {
    const page = host.results();
    assert.ok(page.length <= 512, `${page.length} results at once`);
    results.push(...page);
  }
  return results;
}

test('joins the partners of a hot key page by page, and a later record waits for them', () => {
  const host = new Host(
    built((app) => {
      const twice = app.stream(a).flatMapValues((value) => [`${value}1`, `${value}2`]);
      twice.join(app.stream(b), (left, right) => `${left} ${right}`, { name: 'j', within: '1h', value: text }).to(out);
    }),
  );
  host.task.setPosition('a', 0, 0);
  host.add('b', ...many(1000));
  host.run();
  host.add('a', ['k', 'x', 1000]);
  const expected = ['x1', 'x2'].flatMap((left) => many(1000).map(([, right]) => `${left} ${right}`));
  assert.deepEqual(inPages(host), expected);
});

test('responds to the subscribers of a hot foreign key page by page, and commits only after the last', () => {
  const app = built((app) => {
    const right = app.table(b);
    app.table(a).join(right, (left) => left, { name: 'j', foreignKey: (value) => value });
  });
  const [host, left] = [new Host(app), new Host(app, {}, undefined, [], 1)];
  const [requests, responses] = ['registration', 'response'].map((part) => `app-j-subscription-${part}-topic`);
  left.task.setPosition(responses!, 0, 0);
  left.add('a', ...many(2000).map(([, index]): Entry => [index, 'hot', 0]));
  while (left.task.process(0, 1000) > 0);

  const subscriptions = left.sent.filter((record) => record.topic === requests);
  const fields = subscriptions.map(({ key, value }) => ({
    keyBytes: Buffer.from(key!),
    valueBytes: Buffer.from(value!),
  }));
  host.task.setPosition('b', 0, 0);
  host.task.add(
    requests!,
    fields.map((field, offset) => ({ ...field, offset, timestamp: 0, headers: [] })),
  );
  host.task.setPosition(requests!, 2000, 0);
  host.run();

  const responseCount = () => host.sent.filter((record) => record.topic === responses).length;
  host.add('b', ['hot', 'x', 1]);
  host.task.process(0, 1);
  assert.equal(responseCount(), 256);
  assert.equal(host.task.prepareCommit(0), undefined);
  while (host.task.prepareCommit(0) === undefined);
  assert.equal(responseCount(), 2000);
});

test('fires a stream-time timer once for a record with the largest timestamp (CVE-2026-111496)', () => {
  const timers = [{ every: 10, by: 'stream-time', run: () => [{ key: 'k', value: 'fired' }] }] as const;
  const host = new Host(
    built((app) =>
      app
        .stream(a)
        .process({}, () => {}, { timers })
        .to(out),
    ),
  );
  host.add('a', ['k', 'x', Number.MAX_SAFE_INTEGER]);
  // The stream time follows such a record only if the clock agrees with it.
  assert.deepEqual([host.run(Number.MAX_SAFE_INTEGER), host.run(Number.MAX_SAFE_INTEGER)], [['fired'], []]);
});

test('takes the results of a timer page by page, before the next timer and the next record', () => {
  const host = new Host(
    built((app) => {
      const all = app.store('all', { key: text, value: text });
      const timer = { every: 10, by: 'clock' } as const;

      app
        .stream(a)
        .process({ all }, (value, { all }) => all.set(value, value), {
          timers: [
            {
              ...timer,
              *run({ all }) {
                for (const [key, value] of all.entries()) {
                  yield { key, value };
                  all.delete(key);
                }
              },
            },
            { ...timer, run: ({ all }) => [{ key: 'k', value: `${[...all.entries()].length} left` }] },
          ],
        })
        .to(out);
    }),
  );

  host.add('a', ...many(1000));
  host.run();
  host.add('a', ['k', 'later', 1000]);
  const values = many(1000).map(([, value]) => value);
  assert.deepEqual(inPages(host, 10), [...values.sort(), '0 left']);
});

test('takes no further page while the downstream mapAsync is full', () => {
  let joined = 0;
  const host = new Host(
    built((app) =>
      app
        .stream(a)
        .join(app.stream(b), () => joined++, { name: 'j', within: '1h' })
        .mapAsync(() => new Promise<string>(() => undefined), { timeout: 100 })
        .to(out),
    ),
  );
  host.task.setPosition('a', 0, 0);
  host.add('b', ...many(1000));
  host.run();
  host.add('a', ['k', 'x', 1000]);
  host.run();
  assert.equal(host.task.prepareCommit(0)?.[0]?.offset, 0);
  assert.deepEqual([joined, host.task.deadlineMs], [256, 100]);
});
