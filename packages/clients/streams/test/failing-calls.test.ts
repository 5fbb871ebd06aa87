import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { lines, sceneOf } from './running-scene.ts';
import { a, built, Host, out } from './task-host.ts';

test('shows a service that is down as lag, events and a metric', async (t) => {
  const { broker, start, untilLatest } = await sceneOf(t, { a: 1, out: 1 });
  let isDown = true;
  const call = (value: string) => (isDown ? Promise.reject(new Error('it is down')) : Promise.resolve(value));
  await broker.produce('a', lines('x', 'y', 'z'));
  const { events, metric } = await start(built((app) => app.stream(a).mapAsync(call, { retries: 1000 }).to(out)));

  await eventually(async () => assert.ok(metric('task.call.retries.total') >= 3));
  assert.equal(metric('task.records.lag'), 3);
  assert.match(events.find(({ type }) => type === 'call-retried')!.message, /a-0 at offset 0 .*it is down/);
  isDown = false;
  await untilLatest('out', { 0: 'x', 1: 'y', 2: 'z' });
  assert.equal(metric('task.records.lag'), 0);
});

test('writes a dead letter for a call that rejects with something that has no string form', async () => {
  for (const error of [Object.create(null), new Error('outer', { cause: Object.create(null) })]) {
    const call = () => Promise.reject<string>(error);
    const host = new Host(
      built((app) => app.stream(a).mapAsync(call).to(out)),
      { deadLetters: 'out' },
    );
    host.add('a', ['k', 'bad', 1]);
    assert.deepEqual((await host.settle()).map(String), ['bad']);
  }
});
