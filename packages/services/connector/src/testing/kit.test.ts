import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  defineSink,
  defineSource,
  RetriableError,
  type SinkTask,
  type SinkTaskContext,
  type SourceItem,
  setting,
} from '../index.ts';
import { SinkRun, SourceRun, validateConnector } from './index.ts';

const position = (name: string, at: number) => ({ sourcePartition: { name }, sourceOffset: { at } });

function scriptedSource(batches: readonly (readonly SourceItem[])[], events: unknown[]) {
  return defineSource({
    className: 'Scripted',
    settings: {},
    start: ({ storedOffsets, signal }) => ({
      async *batches() {
        events.push(await storedOffsets([{ name: 'a' }, { name: 'b' }]));
        yield* batches;
      },
      onCommitted: (positions) => void events.push(positions),
      close: () => void events.push(`closed, aborted: ${signal.aborted}`),
    }),
  });
}

test('a source run stores only the offsets of what the test has taken, and the next run starts from them', async () => {
  const events: unknown[] = [];
  const source = scriptedSource(
    [[position('a', 1), { topic: 't', value: 2, ...position('a', 2) }, { topic: 't', value: 3, ...position('b', 3) }]],
    events,
  );
  const first = await SourceRun.start(source, {});
  assert.equal((await first.take(1))[0]!.value, 2);
  assert.deepEqual(first.offsets, []);
  await first.commit();
  await first.commit();
  await first.take(1);
  await Promise.all([first.close(), first.close()]);
  assert.deepEqual(events.splice(0), [[undefined, undefined], [position('a', 2)], 'closed, aborted: true']);
  await using second = await SourceRun.start(source, {}, { offsets: first.offsets });
  assert.deepEqual(await second.next(), position('a', 1));
  assert.deepEqual(events, [[{ at: 2 }, undefined]]);
});

test('a source run fails instead of waiting when the batches have ended', async () => {
  await using run = await SourceRun.start(scriptedSource([[], [{ topic: 't', value: 1 }]], []), {});
  await assert.rejects(run.take(2), /no more batches/);
});

const sinkOf = (start: (context: SinkTaskContext<Record<never, never>>) => SinkTask) =>
  defineSink({ className: 'Scripted', settings: {}, start });

test('a sink run assigns partitions, continues where the task says, and repeats the offsets after a failure', async () => {
  const seen: number[][] = [];
  const sink = sinkOf(() => ({
    onAssigned: (partitions) =>
      partitions.filter(({ partition }) => partition === 1).map((one) => ({ ...one, offset: 10 })),
    put(records) {
      if (seen.push(records.map(({ origin }) => origin.offset)) === 1) throw new RetriableError('busy');
    },
  }));
  await using run = await SinkRun.start(sink, {});
  const records = [0, 1, 0].map((partition) => ({ topic: 't', partition, value: null }));
  await assert.rejects(run.put(records), RetriableError);

  await run.put(records);
  assert.deepEqual(seen, [
    [0, 10, 1],
    [0, 10, 1],
  ]);
  assert.deepEqual(
    (await run.flush()).map(({ offset }) => offset),
    [2, 11],
  );

  await run.revoke();
  assert.deepEqual(await run.flush(), []);
});

test('a sink run commits what the task reports, and shows its requests and metrics', async () => {
  const sink = sinkOf(({ requestCommit, metrics }) => {
    metrics.gauge('open_files', 'Files.', () => 3);
    return { put: requestCommit, flush: (offsets, isLast) => (isLast ? offsets : []) };
  });
  await using run = await SinkRun.start(sink, {});
  await run.put([{ topic: 't', value: 1, offset: 5 }]);
  assert.deepEqual([run.wantsCommit, await run.flush(), run.wantsCommit], [true, [], false]);
  assert.deepEqual(await run.flush(true), [{ topic: 't', partition: 0, offset: 6 }]);
  assert.equal(run.metrics.get('open_files')!(), 3);
});

test('a rejection fails a sink run, unless errors are tolerated', async () => {
  const sink = sinkOf(({ reject }) => ({ put: (records) => reject(records[0]!, new Error('bad')) }));
  await using strict = await SinkRun.start(sink, {});
  await assert.rejects(strict.put([{ topic: 't', value: 1 }]), /bad/);
  await using tolerant = await SinkRun.start(sink, { 'errors.tolerance': 'all' });
  await tolerant.put([{ topic: 't', value: 1 }]);
  assert.deepEqual(
    tolerant.rejected.map(({ record }) => record.value),
    [1],
  );
});

test("validation lists all invalid settings, and calls the connector's check only without them", async () => {
  const sink = defineSink({
    className: 'Checked',
    settings: { url: setting.string('The address.'), size: setting.int('The size.', { default: 1, min: 1 }) },
    validate: ({ settings }) => [{ setting: 'url', message: `${settings.url} is unavailable` }],
    start: () => ({ put() {} }),
  });
  assert.deepEqual(
    (await validateConnector(sink, { size: '0' })).map((problem) => problem.setting),
    ['url', 'size'],
  );
  assert.deepEqual(await validateConnector(sink, { url: 'here' }), [
    { setting: 'url', message: 'here is unavailable' },
  ]);
});
