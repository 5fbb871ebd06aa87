import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertFrozen, newerVersionOf, sampleOf } from '../../../../tests/harness/formats.ts';
import { MemorySink } from './memory-sink.ts';

const KEY = 'topics/_plans/connector=frozen/t-0';
const records = [0, 1, 2].map((offset) => ({
  topic: 't',
  offset,
  timestamp: 1000,
  topicId: 'id',
  leaderEpoch: 3,
  value: offset,
}));

const planIn = ({ store }: MemorySink): string => Buffer.from(store.objects.get(KEY)!.bytes).toString();

async function sinkWith(plan?: string): Promise<MemorySink> {
  const sink = new MemorySink({ name: 'frozen' });
  if (plan !== undefined) await sink.store.put(KEY, [Buffer.from(plan)], { signal: new AbortController().signal });
  return sink;
}

async function write(sink: MemorySink): Promise<void> {
  await using run = await sink.start();
  await run.put(records);
  await run.flush(true);
}

test('a plan has its frozen format, and its missing file is written under the planned name', async () => {
  const first = await sinkWith();
  await write(first);
  assertFrozen('s3-plan', planIn(first));

  const second = await sinkWith(sampleOf('s3-plan', 'v1').replaceAll('t+0+', 'planned+0+'));
  await write(second);
  assert.deepEqual(Object.keys(second.files()), ['topics/t/partition=0/planned+0+0000000000.json']);
});

test('a newer plan fails the task without the advice to delete it, and nothing is written', async () => {
  const { json, message } = newerVersionOf('s3-plan');
  const sink = await sinkWith(json('{}'));
  await assert.rejects(write(sink), message);
  assert.deepEqual([planIn(sink), sink.files()], [json('{}'), {}]);
});
