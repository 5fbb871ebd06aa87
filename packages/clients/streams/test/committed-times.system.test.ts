import assert from 'node:assert/strict';
import { test } from 'node:test';
import { text } from '@skarab/client';
import { eventually, until } from '../../../../tests/harness/eventually.ts';
import type { ByteStore } from '../src/core/state/byte-store.ts';
import { type Scene, sceneOf, warningsOf } from './running-scene.ts';
import { a, b, built, Host, out } from './task-host.ts';

const finals = (count: number, input = a) =>
  built((app) => {
    const groups = app.stream(input).groupByKey();
    for (let index = 0; index < count; index++)
      groups
        .windowedBy({ size: 10 })
        .count({ name: `payments-of-a-card-in-a-window-${index}`, emit: 'final', retention: '1h' })
        .toStream()
        .map((total, { key, start }) => ({ key, value: `${start}:${total}` }))
        .to(out);
  });

test("keeps the times of 150 windowed steps within the brokers' limit for metadata", () => {
  const stores = new Map<string, ByteStore>();
  const first = new Host(finals(150), {}, stores);
  first.add('a', ['k', 'x', 1], ['k', 'x', 11], ['k', 'x', 21]);
  assert.equal(first.run().length, 300);
  const committed = first.commit();
  assert.ok(committed[0]!.metadata.length <= 4096);

  const second = new Host(finals(150), {}, stores, committed);
  second.add('a', ['k', 'x', 22], ['k', 'x', 31]);
  assert.deepEqual(second.run(), Array(150).fill('20:2'));
});

test('repeats no final result after the store has got another input topic, and then the first again', async (t) => {
  const { broker, start } = await sceneOf(t, { a: 1, b: 1, out: 1 });
  const beginMs = Math.floor(Date.now() / 10) * 10 - 1000;
  for (const [input, times, total] of [
    [a, [1, 11, 21], 2],
    [b, [22, 31], 3],
    [a, [41], 4],
  ] as const) {
    await broker.produce(
      input.name,
      times.map((time) => ({ key: 'k', value: 'x', timestamp: beginMs + time })),
    );
    const { streams } = await start(finals(1, input), { groupProtocol: 'classic', leaveGroup: 'always' });
    await broker.waitForMessages('out', total);
    await streams.close();
  }
  assert.deepEqual(
    (await broker.messages('out')).map(({ value }) => String(value)),
    [`${beginMs}:1`, `${beginMs + 10}:1`, `${beginMs + 20}:2`, `${beginMs + 30}:1`],
  );
});

/** Sets all offsets to what they are, as a tool does. That erases their metadata. */
async function rewriteOffsets({ admin }: Scene): Promise<void> {
  const { offsets } = await admin.listGroupOffsets('app');
  await admin.alterGroupOffsets(
    'app',
    offsets.map(({ topic, partition, offset }) => ({ topic, partition, offset })),
  );
}

const valuesOf = async ({ broker }: Scene): Promise<string[]> =>
  (await broker.messages('out')).map(({ value }) => String(value));

for (const [guarantee, engine] of [
  ['exactly-once', 'sqlite'],
  ['exactly-once', 'memory'],
  ['at-least-once', 'memory'],
] as const)
  test(`repeats no final result after a tool has set the offsets, with ${guarantee} and ${engine}`, async (t) => {
    const scene = await sceneOf(t, { a: 1, out: 1 });
    const app = built((app) =>
      app
        .stream(a)
        .groupBy((_, key) => key, { key: text })
        .windowedBy({ size: 20, advance: 10, grace: 5 })
        .count({ name: 'n', emit: 'final', retention: '1h' })
        .toStream()
        .map((total, { key, start }) => ({ key, value: `${start}:${total}` }))
        .to(out),
    );

    for (const [times, results] of [
      [
        [11, 21, 39],
        ['0:1', '10:2'],
      ],
      [[46], ['0:1', '10:2', '20:2']],
    ] as const) {
      await scene.broker.produce(
        'a',
        times.map((timestamp) => ({ key: 'k', value: 'x', timestamp })),
      );
      const member = await scene.start(app, { guarantee, engine });
      await eventually(async () => assert.deepEqual(await valuesOf(scene), results));
      await member.streams.close();
      assert.deepEqual(warningsOf(member), []);
      await rewriteOffsets(scene);
    }
  });

test('sends the rest of the final results of a window if a tool sets the offsets in the middle of them', async (t) => {
  const scene = await sceneOf(t, { a: 1, out: 1 });
  const keys = Array.from({ length: 1000 }, (_, index) => `k${index}`);
  let allowed = 600;
  const app = built((app) =>
    app
      .stream(a)
      .groupByKey()
      .windowedBy({ size: 10 })
      .count({ name: 'n', emit: 'final' })
      .toStream()
      .map((_, { key }) => ({ key, value: key }))
      .mapAsync((key) => (allowed-- > 0 ? Promise.resolve(key) : new Promise<string>(() => undefined)))
      .to(out),
  );
  await scene.broker.produce(
    'a',
    [...keys, 'end'].map((key) => ({ key, value: 'x', timestamp: key === 'end' ? 11 : 1 })),
  );
  const { streams } = await scene.start(app, { engine: 'memory' });
  await until(async () => (await valuesOf(scene)).length > 0);
  await assert.rejects(streams.close({ timeoutMs: 0 }), { code: 'TIMEOUT' });
  await rewriteOffsets(scene);

  allowed = Number.POSITIVE_INFINITY;
  await scene.start(app, { engine: 'memory' });
  await eventually(async () => assert.deepEqual((await valuesOf(scene)).sort(), keys.toSorted()));
});

test('gives a tombstone the time of its table after a tool has set the offsets', async (t) => {
  const scene = await sceneOf(t, { a: 1, out: 1 });
  const app = built((app) => app.table(a, { name: 't', history: '1h', timestamp: Number }).to(out));
  for (const value of [String(Date.now()), null]) {
    await scene.broker.produce('a', { key: 'k', value });
    const { streams } = await scene.start(app, { engine: 'memory' });
    await scene.untilLatest('out', { k: value });
    await streams.close();
    await rewriteOffsets(scene);
  }
});

test('warns if the windows come from a library that keeps no times with them, and the offsets have none', async (t) => {
  const changelog = 'app-payments-of-a-card-in-a-window-0-changelog';
  const { broker, start } = await sceneOf(t, { a: 1, out: 1, [changelog]: 1 });
  await broker.produce(changelog, { key: Buffer.from(`k${'\0'.repeat(12)}`), value: Buffer.alloc(8) });
  const member = await start(finals(1));
  await member.running(1);
  assert.deepEqual(warningsOf(member), ['STREAM_TIME_LOST']);
});

test('does not warn of the side of a join that has no times of its own after a tool has set the offsets', async (t) => {
  const scene = await sceneOf(t, { a: 1, b: 1, out: 1 });
  const app = built((app) =>
    app
      .stream(a)
      .join(app.stream(b), (left, right) => left + right, { name: 'j', within: '1h' })
      .to(out),
  );
  for (const value of ['x', 'y']) {
    for (const name of ['a', 'b']) await scene.broker.produce(name, { key: 'k', value });
    const member = await scene.start(app, { partitionIdleMs: 0 });
    await scene.untilLatest('out', { k: value + value });
    await member.streams.close();
    assert.deepEqual(warningsOf(member), []);
    await rewriteOffsets(scene);
  }
});
