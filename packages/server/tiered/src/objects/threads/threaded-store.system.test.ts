/** The store in real threads, with a directory and with an S3 bucket. */
import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { getPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { Worker } from 'node:worker_threads';
import { type ByteSource, ConfigError, CorruptDataError, type Logger, StorageError, silentLogger } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { ObjectStoreError } from '@skarab/object-store';
import { DistantStore } from '@skarab/object-store/testing';
import { buildBatch } from '@skarab/records';
import { DiskStorage, FileSlice } from '@skarab/storage';
import { DamagedSegmentError } from '../segment-store.ts';
import { parseStoreSettings } from '../settings/read-properties.ts';
import { newKeyPair } from '../testing/key-ring.ts';
import { assertReadable, readRange, sampleSegment, sourceOf, unpaced } from '../testing/sample-segment.ts';
import { openThreadedStore } from './threaded-store.ts';

const { signal } = unpaced;
const MIB = 1 << 20;

function newDirectory(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'skarab-threaded-'));
  t.after(() => rmSync(directory, { recursive: true }));
  return directory;
}

async function open(t: TestContext, properties: Readonly<Record<string, string>>) {
  const [clock, logged, workers] = [new ManualClock(0), [] as string[], [] as Worker[]];
  const record: Logger['warn'] = (fields, message) => void logged.push(`${message} ${JSON.stringify(fields)}`);
  const logger = { ...silentLogger, warn: record, error: record };
  const onWorker = (worker: Worker): void => void workers.push(worker);
  process.on('worker', onWorker);
  t.after(() => process.off('worker', onWorker));

  const named = Object.entries(properties).map(([name, value]) => [name.replace('rsm.config.', ''), value] as const);
  const store = await openThreadedStore(parseStoreSettings(new Map(named)), { clock, logger });
  t.after(() => store.close());
  return { store, clock, logged, workers };
}

async function newBucket(t: TestContext): Promise<DistantStore> {
  const bucket = await DistantStore.start(0, Number.POSITIVE_INFINITY);
  t.after(() => bucket[Symbol.dispose]());
  return bucket;
}

function fileWith(t: TestContext, bytes: Uint8Array): { path: string; log: FileSlice } {
  const [path, storage] = [join(newDirectory(t), 'segment.log'), new DiskStorage()];
  writeFileSync(path, bytes);
  t.after(() => storage.close());
  return { path, log: new FileSlice(storage.file(path), 0, bytes.length, false) };
}

const hasCode = (code: string) => (error: unknown) => error instanceof ObjectStoreError && error.code === code;

test('uploads to a bucket in a thread of low priority, which ends when it is idle', async (t) => {
  const directory = newDirectory(t);
  const properties = { ...(await newBucket(t)).brokerProperties, ...newKeyPair(directory, 'k') };
  const { store, clock, logged, workers } = await open(t, properties);
  assert.equal(workers.length, 1);
  rmSync(join(directory, 'k.private.pem'));

  const sample = sampleSegment(9 * MIB + 5, 1);
  const { log } = fileWith(t, sample.log);
  const onlyByDescriptor: ByteSource = {
    ...sourceOf(sample.log),
    fileRegion: () => log.fileRegion(),
    readInto: () => assert.fail('the event loop has read the file'),
  };
  let pacedBytes = 0;
  const pace = async (size: number): Promise<void> => {
    pacedBytes += size;
  };
  await store.copy(sample.segment, { ...sample.files, log: onlyByDescriptor }, { signal, pace });
  assert.equal(pacedBytes, sample.segment.size);
  await assertReadable(store, sample);
  await store.confirm(sample.segment, signal);

  if (process.platform === 'linux') {
    const nameOf = (id: string): string => readFileSync(`/proc/self/task/${id}/comm`, 'utf8').trim();
    const priorityOf = (name: string): number =>
      getPriority(Number(readdirSync('/proc/self/task').find((id) => nameOf(id) === name)));
    assert.deepEqual(['tier-store', 'tier-upload'].map(priorityOf), [getPriority(), Math.min(19, getPriority() + 10)]);
  }

  const busyThreads = (): string[] =>
    store.threads!().flatMap(({ name, busySeconds }) => (busySeconds > 0 ? name : []));
  assert.deepEqual(busyThreads(), ['tier-store', 'tier-upload']);
  clock.advance(60_000);
  assert.deepEqual(busyThreads(), ['tier-store']);
  await once(workers[1]!, 'exit');
  const next = sampleSegment(300_000, 2);
  await store.copy(next.segment, next.files, unpaced);
  await assertReadable(store, next);
  assert.deepEqual([workers.length, store.stats.uploads, logged], [3, 6, []]);
  assert.ok(store.stats.downloadedBytes > 9 * MIB && store.stats.caches.memory.size > 9 * MIB);

  await store.close();
  assert.deepEqual(new Set(workers.map(({ threadId }) => threadId)), new Set([-1]));
  await assert.rejects(store.has('key', signal), hasCode('UNAVAILABLE'));
});

test('validates batches in the thread, and transfers the memory of a read', async (t) => {
  const { store, workers } = await open(t, { url: `file://${newDirectory(t)}` });
  const record = { key: null, value: Buffer.alloc(1000, 1), timestamp: 1 };
  const bytes = Buffer.concat([0, 1, 2].map((baseOffset) => buildBatch({ baseOffset, records: [record] })));
  const batchSize = bytes.length / 3;
  bytes[bytes.length - 5]! ^= 1;
  const { segment, files } = sampleSegment(bytes.length);
  const { path, log } = fileWith(t, bytes);

  assert.deepEqual(await store.inspect(log, 0, signal), { intactSize: 2 * batchSize, nextOffset: 2, isDense: true });
  await store.copy(segment, { ...files, log }, unpaced);
  const [cursor, wanted] = [
    { position: 0, offset: 0 },
    { startOffset: 1, boundOffset: 3, segmentEnd: 3 },
  ];
  const target = new Uint8Array(2 * batchSize);
  const { records, next } = await store.scan(segment, cursor, wanted, target, [segment]);
  assert.ok(bytes.subarray(batchSize, 2 * batchSize).equals(records));
  assert.deepEqual([next.offset, target.length, records.buffer.byteLength], [2, 0, 2 * batchSize]);
  await assert.rejects(store.scan(segment, cursor, wanted, new Uint8Array(bytes.length)), CorruptDataError);

  truncateSync(path, batchSize + 10);
  assert.equal((await store.inspect(log, 0, signal)).intactSize, batchSize);
  await assert.rejects(
    store.copy(sampleSegment(bytes.length, 1).segment, { ...files, log }, unpaced),
    (error) => error instanceof StorageError && error.path === path,
  );
  assert.equal(workers.length, 1);
});

test('distinguishes a missing object from a missing store and from a wrong setting', async (t) => {
  const root = mkdtempSync(join(newDirectory(t), 'store-'));
  const { store } = await open(t, { url: `file://${root}` });
  const { segment } = sampleSegment(10);
  await assert.rejects(store.confirm(segment, signal), DamagedSegmentError);
  await assert.rejects(store.check(AbortSignal.abort()), hasCode('UNAVAILABLE'));
  await store.check(signal);

  for (let index = 0; index < 450; index++) writeFileSync(join(root, `object-${index}`), '');
  assert.equal(new Set((await Array.fromAsync(store.list(signal))).map(({ key }) => key)).size, 450);
  await assert.rejects(
    open(t, { url: `file://${root}`, 'fetch.chunk.cache.path': join(root, 'object-0') }),
    (error) => error instanceof ConfigError && error.option === 'fetch.chunk.cache.path',
  );

  rmSync(root, { recursive: true });
  await assert.rejects(store.confirm(segment, signal), hasCode('REFUSED'));
  await assert.rejects(Array.fromAsync(store.list(signal)), hasCode('REFUSED'));
});

test('ends a copy when it is aborted, and replaces a thread that has ended', async (t) => {
  const { store, logged, workers } = await open(t, { url: `file://${newDirectory(t)}` });
  const sample = sampleSegment(3 * MIB);
  const { segment, files } = sample;
  const aborting = new AbortController();
  const abort = async (): Promise<void> => aborting.abort();
  await assert.rejects(store.copy(segment, files, { signal: aborting.signal, pace: abort }), hasCode('UNAVAILABLE'));
  assert.deepEqual(await Array.fromAsync(store.list(signal)), []);

  const kill = async (): Promise<void> => void (await workers[0]!.terminate());
  await assert.rejects(store.copy(segment, files, { signal, pace: kill }), hasCode('UNAVAILABLE'));
  assert.match(logged.join(), /a thread of tiered storage has ended.*tier-store.*exit code 1/);
  await store.copy(segment, files, unpaced);
  await assertReadable(store, sample);
});

test('forgets the pages of a damaged segment', async (t) => {
  const cache = newDirectory(t);
  const { store, logged } = await open(t, { url: `file://${newDirectory(t)}`, 'fetch.chunk.cache.path': cache });
  const { segment, files } = sampleSegment(1000);
  await store.copy(segment, files, unpaced);
  await readRange(store, segment);
  const { readRequests } = store.stats;
  await readRange(store, segment);
  assert.equal(store.stats.readRequests, readRequests);
  store.forget(segment);
  await readRange(store, segment);
  assert.equal(store.stats.readRequests, readRequests + 2);
  assert.deepEqual(logged, []);
});
