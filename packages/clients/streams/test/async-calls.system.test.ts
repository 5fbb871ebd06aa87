import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { seededRandom } from '@skarab/base';
import { text } from '@skarab/client';
import { SEED } from '../../../../tests/harness/seeds.ts';
import { bytesOf } from '../src/core/formats/fields.ts';
import { changelogApplier } from '../src/core/state/changelog-applier.ts';
import { MemoryStore } from '../src/core/state/memory-store.ts';
import { StagedStore } from '../src/core/state/staged-store.ts';
import type { OutgoingRecord, TaskOffset } from '../src/core/task/task-ports.ts';
import {
  type AsyncOptions,
  type CallContext,
  type Stream,
  TestDriver,
  type Topology,
  type Windowed,
} from '../src/index.ts';
import { a, b, built, type Entry, Host, out } from './task-host.ts';

type Call = (value: string, context: CallContext<string>) => Promise<string>;

const calling = (call: Call, options?: AsyncOptions) => built((app) => app.stream(a).mapAsync(call, options).to(out));
const numbered = (length: number): Entry[] => Array.from({ length }, (_, index) => [`k${index}`, String(index), 1]);
const never = () => new Promise<string>(() => undefined);

test('keeps the order and the limit of calls, and commits exactly the records whose results it has sent', async () => {
  const random = seededRandom(SEED);
  let [running, most] = [0, 0];
  const call = async (value: string) => {
    most = Math.max(most, ++running);
    for (let turns = random.int(6); turns > 0; turns--) await nextTurn();
    running--;
    return value;
  };

  const host = new Host(calling(call, { concurrency: 8 }));
  host.add('a', ...numbered(200));
  const results: unknown[] = [];
  while (results.length < 200) {
    results.push(...host.run());
    await nextTurn();
    const [committed] = host.commit();
    results.push(...host.results());
    assert.equal(committed?.offset, results.length);
  }
  assert.deepEqual([results, most], [numbered(200).map(([, value]) => value), 8]);
});

test('takes only a bounded number of records behind a call that hangs, and fails it at its own timeout', async () => {
  const signals: AbortSignal[] = [];
  const call: Call = (value, { signal }) => (signals.push(signal) === 2 ? never() : Promise.resolve(value));
  const host = new Host(calling(call, { concurrency: 2, timeout: '1h' }));
  host.add('a', ...numbered(1000));
  assert.deepEqual(await host.settle(), ['0']);
  assert.deepEqual([signals.length, host.commit()[0]?.offset, host.task.deadlineMs], [513, 1, 3_600_000]);
  assert.throws(() => host.run(3_600_000), { message: /a-0 at offset 1: the call has not finished within 3600000 ms/ });
  assert.equal(signals[1]?.aborted, true);
});

test('keeps over 80 % of the slots in use if one call in 1,000 takes a second and the others 20 ms', async () => {
  const [pending, slots] = [new Map<number, (() => void)[]>(), 64];
  let [nowMs, busyMs] = [0, 0];
  const call: Call = (value) => {
    const tookMs = Number(value) % 1000 === 500 ? 1000 : 20;
    busyMs += tookMs;
    return new Promise((resolve) =>
      pending.set(nowMs + tookMs, [...(pending.get(nowMs + tookMs) ?? []), () => resolve(value)]),
    );
  };

  const host = new Host(calling(call, { concurrency: slots }));
  host.add('a', ...numbered(12_000));
  for (; nowMs < 3000; nowMs += 10) {
    for (const finish of pending.get(nowMs) ?? []) finish();
    await nextTurn();
    // A commit takes 30 ms of each 100, in which the task does not run.
    if (nowMs % 100 === 70) host.commit(nowMs);
    if (nowMs % 100 < 70) host.run(nowMs);
  }
  assert.ok(busyMs / (slots * nowMs) > 0.95, String(busyMs / (slots * nowMs)));
});

test('gives a call more time once if its deadline passes while the process is paused', async () => {
  const response = Promise.withResolvers<string>();
  const host = new Host(calling((value) => (value === '0' ? response.promise : never()), { timeout: '2s' }));
  host.add('a', ...numbered(2));
  host.run(0);
  assert.deepEqual(host.run(6000), []);
  response.resolve('read after the pause');
  assert.deepEqual(await host.settle(6001), ['read after the pause']);
  assert.throws(() => host.run(20_000), { message: /at offset 1: the call has not finished/ });
});

test('retries errors and timeouts with growing delays, until retries or retryIf end that', async () => {
  const attempts: string[] = [];
  let nowMs = 0;
  const call: Call = (value, { attempt }) => {
    attempts.push(`${value}@${nowMs}`);
    if (value === 'slow') return attempt === 1 ? never() : Promise.resolve(value);
    return Promise.reject(new Error(value));
  };

  const retryIf = (error: unknown) => (error as Error).message !== 'invalid';
  const host = new Host(calling(call, { timeout: 500, retries: 2, retryDelay: 100, retryIf }), {
    onError: () => 'skip',
  });
  host.add('a', ['k', 'slow', 1], ['k', 'down', 1], ['k', 'invalid', 1]);
  const results: unknown[] = [];
  for (; nowMs < Number.POSITIVE_INFINITY; nowMs = host.task.deadlineMs) results.push(...(await host.settle(nowMs)));
  assert.deepEqual(attempts, ['slow@0', 'down@0', 'invalid@0', 'down@100', 'down@300', 'slow@600']);
  assert.deepEqual(
    [results, host.events.map(({ type, offset }) => `${type} ${offset}`)],
    [['slow'], ['call-retried 1', 'call-retried 1', 'call-retried 0', 'dropped 1', 'dropped 2']],
  );
});

test('retries without a delay in the test driver', async () => {
  const call: Call = (value, { attempt }) => (attempt < 3 ? Promise.reject(new Error('down')) : Promise.resolve(value));
  await using driver = new TestDriver(calling(call, { retries: 2 }));
  await driver.send(a, { key: 'k', value: 'x' });
  assert.equal(driver.read(out)[0]?.value, 'x');
});

test('joins a record that waits for its call as if it had not waited', async () => {
  const host = new Host(
    built((app) =>
      app
        .stream(a)
        .mapAsync((order) => nextTurn(order))
        .leftJoin(app.stream(b), (_, payment) => payment ?? 'unpaid', { name: 'j', within: 30, value: text })
        .to(out),
    ),
  );
  host.add('a', ...Array.from({ length: 10 }, (_, index): Entry => [`k${index * 50}`, 'tea', index * 500]));
  host.add('b', ...Array.from({ length: 600 }, (_, index): Entry => [`k${index}`, 'paid', index * 10 + 1]));
  assert.deepEqual([...(await host.settle()), ...(await host.settle())], Array(10).fill('paid'));
});

const counted = (app: Topology, emit: 'final' | 'updates') =>
  app.stream(a).groupByKey().windowedBy({ size: 10 }).count({ name: 'n', emit });

for (const [name, release] of Object.entries<
  (app: Topology) => Stream<string, string> | Stream<Windowed<string>, string>
>({
  'final windows': (app) =>
    counted(app, 'final')
      .toStream()
      .mapValues((_, { key }) => key),
  suppress: (app) =>
    counted(app, 'updates')
      .suppress({ name: 's', until: 'window-closes' })
      .toStream()
      .mapValues((_, { key }) => key),
  'a left join': (app) => app.stream(a).leftJoin(app.stream(b), (_, __, key) => key, { name: 'j', within: 10 }),
}))
  test(`commits in the middle of the results that one record releases from ${name}, and resumes there`, async () => {
    const entries: Entry[] = [...numbered(1200), ['end', 'x', 600_000]];
    const log: OutgoingRecord[] = [];
    let [committed, allowed, runs] = [[] as TaskOffset[], 0, 0];
    const call: Call = (value) => (allowed-- > 0 ? Promise.resolve(value) : never());
    const app = built((app) => (release(app) as Stream<string, string>).selectKey(String).mapAsync(call).to(out));
    const results = () => log.filter(({ topic }) => topic === 'out').map(({ value }) => value);

    // Each owner of the task gets only 400 calls done, and the next one restores from the changelogs.
    for (; results().length < 1200 && runs < 10; runs++) {
      const stores = app.plan('app').subtopologies[0]!.stores.map((plan) => {
        const bytes = new MemoryStore();
        const apply = changelogApplier(plan, bytes);
        for (const { key, value, ...rest } of log.filter(({ topic }) => topic === plan.changelog))
          apply({ ...rest, offset: 0, keyBytes: bytesOf(key!), valueBytes: value === null ? null : bytesOf(value) });
        return [plan.name, bytes] as const;
      });

      const host = new Host(app, {}, new Map(stores), committed);
      allowed = 400;
      host.results = () => [];
      if (host.task.inputs.includes('b')) host.add('b');
      host.add('a', ...entries.slice(committed.find(({ topic }) => topic === 'a')?.offset));
      await host.settle();
      committed = host.commit();
      log.push(...host.sent);
    }
    assert.deepEqual(
      results().sort(),
      numbered(1200)
        .map(([key]) => key)
        .sort(),
    );
    assert.ok(runs > 2);
  });

function* endless(): Generator<string> {
  for (;;) yield 'x';
}

for (const [name, multiply] of Object.entries<(app: Topology) => Stream<string, string>>({
  flatMapValues: (app) => app.stream(a).flatMapValues((value) => (value === 'many' ? endless() : [value])),
  processValues: (app) => app.stream(a).processValues({}, (value) => (value === 'many' ? endless() : [value])),
  join: (app) => app.stream(a).join(app.stream(b), (value) => value, { name: 'j', within: 10 }),
  timer: (app) => {
    const run = ({ timestamp }: { timestamp: number }) => (timestamp === 1 ? endless() : [].values());
    return app.stream(a).process({}, (value, { key }) => (value === 'many' ? [] : [{ key, value }]), {
      timers: [{ every: 1, by: 'stream-time', run: (context) => run(context).map((value) => ({ key: 'k', value })) }],
    });
  },
}))
  test(`bounds the calls for the results of one ${name}, and goes on after one dead letter`, async () => {
    let [running, most] = [0, 0];
    const call: Call = async (value) => {
      most = Math.max(most, ++running);
      await undefined;
      running--;
      return value;
    };
    const app = built((app) => multiply(app).mapAsync(call, { concurrency: 4, maxCallsPerRecord: 300 }).to(out));
    const host = new Host(app, { deadLetters: 'errors' });
    if (name === 'join') host.add('b', ['one', 'x', 0], ...Array<Entry>(400).fill(['k', 'x', 0]));
    host.add('a', ['k', 'many', 1], ['one', 'next', 2]);
    const results = await host.settle();
    assert.deepEqual([results.length, results.at(-1), most], [301, 'next', 4]);
    assert.match(host.events.map(({ message }) => message).join('\n'), /^[^\n]*more than 300 results[^\n]*$/);
  });

test('a staged store reads like a store that has all its writes, however many of them are deferred', () => {
  const random = seededRandom(SEED);
  const [model, deferred] = [new MemoryStore(), [] as (() => void)[]];
  const staged = new StagedStore(new MemoryStore(), (write) => deferred.push(write));
  const someKey = () => String(100 + random.int(80));

  for (let step = 0; step < 3000; step++) {
    const [key, value] = [someKey(), random.int(2) === 0 ? null : Uint8Array.of(step)];
    for (const store of [model, staged]) store.put(key, value);
    if (random.int(50) === 0) for (const write of deferred.splice(0, random.int(120))) write();
    const range = [
      someKey(),
      random.int(2) === 0 ? undefined : someKey(),
      random.int(2) === 0,
      1 + random.int(30),
    ] as const;
    assert.deepEqual([staged.get(range[0]), staged.range(...range)], [model.get(range[0]), model.range(...range)]);
  }
});
