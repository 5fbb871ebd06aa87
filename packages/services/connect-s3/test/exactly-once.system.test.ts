import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { seededRandom } from '@skarab/base';
import { type Properties, RetriableError, type SinkRun, type TestRecord } from '@skarab/connector';
import { ObjectStoreError } from '@skarab/object-store';
import { MemorySink } from './memory-sink.ts';

const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, index) => from + index);
const recordAt = (offset: number, timestamp = offset): TestRecord => ({
  topic: 't',
  offset,
  timestamp,
  value: { offset, kind: offset % 3 },
});
const recordsOf = (from: number, to: number): TestRecord[] => range(from, to).map((offset) => recordAt(offset));
const storedOffsets = (sink: MemorySink): number[] =>
  sink
    .values<{ offset: number }>()
    .map(({ offset }) => offset)
    .sort((a, b) => a - b);

/** Waits for a call of the task while the clock runs. */
async function ticking<Result>(sink: MemorySink, call: Promise<Result>): Promise<Result> {
  let hasEnded = false;
  const ended = call.finally(() => {
    hasEnded = true;
  });
  ended.catch(() => {});
  for (await nextTurn(); !hasEnded; await nextTurn()) sink.clock.advance(1000);
  return ended;
}

const CONFIGURATIONS: Readonly<Record<string, Properties>> = {
  'by partition': {},
  'by field': { 'partitioner.class': 'field', 'partition.field.name': 'kind' },
  'by the wall clock': { 'partitioner.class': 'timebased', 'partition.duration.ms': '7000', 'path.format': 'HH/mm/ss' },
};

for (const [name, properties] of Object.entries(CONFIGURATIONS))
  test(`each record is stored once, ${name}, through crashes, lost responses, late uploads and tasks that live on`, async () => {
    for (let seed = 1; seed <= 40; seed++) {
      const sink = new MemorySink({ ...properties, 'flush.size': '11', 'rotate.schedule.interval.ms': '5000' });
      await survive(sink, seed, 120);
      assert.deepEqual(storedOffsets(sink), range(0, 120), `seed ${seed}`);
    }
  });

/** Runs tasks until all records are committed. A task that was replaced goes on with its uploads. */
async function survive(sink: MemorySink, seed: number, count: number): Promise<void> {
  const random = seededRandom(seed);
  const late: (() => unknown)[] = [];
  sink.store.onPut = (_, apply) => {
    const outcome = random.int(8);
    if (outcome === 0) apply();
    if (outcome === 1) late.push(apply);
    if (outcome <= 2) throw new ObjectStoreError('UNAVAILABLE', 'no response');
    return apply();
  };

  const runs: SinkRun[] = [await sink.start()];
  let [position, committed] = [0, 0];

  while (committed < count) {
    const [run, step] = [runs.at(-1)!, random.int(10)];
    sink.clock.advance(random.int(1500));

    if (step < 5 && position < count) {
      const end = Math.min(count, position + 1 + random.int(8));
      await ticking(sink, run.put(recordsOf(position, end)));
      position = end;
    } else if (step < 8) {
      const offsets = await ticking(sink, run.flush()).catch((error: unknown) =>
        assert.ok(error instanceof RetriableError),
      );
      if (offsets === undefined) {
        await run.revoke();
        position = committed;
      } else if (random.int(2) === 0) committed = offsets[0]?.offset ?? committed;
    } else if (step === 8) {
      if (random.int(2) === 0) await run.close();
      runs.push(await sink.start());
      position = committed;
    } else await Promise.allSettled(late.splice(0).map(async (apply) => apply()));

    await nextTurn();
  }

  await Promise.allSettled(late.map(async (apply) => apply()));
  await Promise.all(runs.map((run) => run.close()));
}

test('records are written again after a reset of the offsets, and in a topic that was created again', async () => {
  const sink = new MemorySink();
  const uploadsOf = async (records: TestRecord[]): Promise<unknown> => {
    await using run = await sink.start();
    await run.put(records);
    await run.flush();
    return run.metrics.get('s3_sink_uploaded_files_total')!();
  };
  assert.equal(await uploadsOf(recordsOf(0, 6)), 2);
  assert.equal(await uploadsOf(recordsOf(0, 6)), 0);
  assert.equal(await uploadsOf(range(0, 6).map((offset) => recordAt(offset, 1000))), 2);
  const context = { settings: { 'topics.dir': 'topics', 'directory.delim': '/' }, name: 'test' };
  await sink.sink.alterOffsets!(context as never, [{ topic: 't', partition: 0, offset: null }]);
  assert.equal(await uploadsOf(recordsOf(0, 6)), 2);
});

test('a thousand partitions stay within one limit on memory, also while the store takes nothing', async () => {
  const limit = 2_000_000;
  const sink = new MemorySink({ 'flush.size': '1000000', 's3.buffer.max.bytes': String(limit) });
  await using run = await sink.start();
  const buffered = run.metrics.get('s3_sink_buffered_bytes') as () => number;

  const put = (round: number): Promise<void> =>
    ticking(
      sink,
      run.put(
        range(0, 100).map((index) => ({ topic: 't', partition: (100 * round + index) % 1000, value: 'x'.repeat(400) })),
      ),
    );

  let round = 0;
  for (; round < 40; round++) {
    await put(round);
    assert.ok(buffered() < 1.2 * limit);
  }

  assert.ok(sink.values().length > 2000);
  sink.store.onPut = () => Promise.reject(new ObjectStoreError('UNAVAILABLE', 'away'));
  await assert.rejects(async () => {
    for (; round < 100; round++) await put(round);
  }, RetriableError);
  assert.ok(buffered() < 1.2 * limit);
});

test('a store that rejects an upload fails the task, and nothing is committed', async () => {
  const sink = new MemorySink();
  sink.store.onPut = () => Promise.reject(new ObjectStoreError('REFUSED', 'access is denied'));
  await using run = await sink.start();
  await run.put(recordsOf(0, 3));
  await assert.rejects(run.flush(), /access is denied/);
});

test('a recreated or truncated topic with old timestamps is written, and replaces no file', async () => {
  const sink = new MemorySink();
  const write = async (word: string, topicId: string, leaderEpoch: number): Promise<void> => {
    await using run = await sink.start();
    await run.put([0, 1, 2].map((offset) => ({ topic: 't', offset, topicId, leaderEpoch, timestamp: 5, value: word })));
    await run.flush();
  };
  await write('first', 'one', 0);
  await write('recreated', 'two', 0);
  await write('recreated', 'two', 0);
  await write('truncated', 'two', 1);
  assert.deepEqual(
    Object.entries(sink.files()).map(([key, text]) => `${key.split('/').at(-1)} ${JSON.parse(text.split('\n')[0]!)}`),
    ['t+0+0000000000.json first', 't+0+0000000000+g1.json recreated', 't+0+0000000000+g2.json truncated'],
  );
});
