import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ByteStore } from '../src/core/state/byte-store.ts';
import { sceneOf } from './running-scene.ts';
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

/** Returns the committed metadata of a first run, and the results of a second that starts with `edit` of it. */
function restart(count: number, edit: (metadata: string) => string): [string, unknown[]] {
  const stores = new Map<string, ByteStore>();
  const first = new Host(finals(count), {}, stores);
  first.add('a', ['k', 'x', 1], ['k', 'x', 11], ['k', 'x', 21]);
  assert.equal(first.run().length, 2 * count);
  const { metadata, ...offset } = first.commit()[0]!;

  const second = new Host(finals(count), {}, stores, [{ ...offset, metadata: edit(metadata) }]);
  second.add('a', ['k', 'x', 22], ['k', 'x', 31]);
  return [metadata, second.run()];
}

test('repeats no final result after a tool has set the offset without metadata', () => {
  assert.deepEqual(restart(1, () => '')[1], ['20:2']);
});

test("keeps the times of 150 windowed steps within the brokers' limit for metadata", () => {
  const [metadata, results] = restart(150, (same) => same);
  assert.ok(metadata.length <= 4096);
  assert.deepEqual(results, Array(150).fill('20:2'));
});

test('repeats no final result after the store has got another input topic', async (t) => {
  const { broker, start } = await sceneOf(t, { a: 1, b: 1, out: 1 });
  const beginMs = Math.floor(Date.now() / 10) * 10 - 1000;
  for (const [input, times, total] of [
    [a, [1, 11, 21], 2],
    [b, [22, 31], 3],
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
    [`${beginMs}:1`, `${beginMs + 10}:1`, `${beginMs + 20}:2`],
  );
});
