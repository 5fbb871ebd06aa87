/** Reading on a virtual clock, from a store with 50 ms of delay and 80 MB/s for each request. */
import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { sleep } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { MemoryStorage } from '@skarab/storage';
import type { SegmentStore } from './segment-store.ts';
import { readRange, type Sample, sampleSegment, unpaced } from './testing/sample-segment.ts';
import { openTestStore } from './testing/test-store.ts';

const MIB = 1 << 20;

async function setUp(samples: readonly Sample[], properties: Record<string, string> = {}) {
  const [clock, storage] = [new ManualClock(0), new MemoryStorage()];
  const { store, bucket } = await openTestStore(properties, { clock, storage });

  /** Advances the clock until the work has ended. */
  const finish = async <Result>(work: Promise<Result>, stepMs = 2): Promise<Result> => {
    let hasEnded = false;
    const watched = work.finally(() => {
      hasEnded = true;
    });
    watched.catch(() => {});
    for (await setImmediate(); !hasEnded; await setImmediate()) {
      assert.ok(clock.monotonicMs() < 600_000, 'the work ends');
      clock.advance(stepMs);
    }
    return watched;
  };

  for (const { segment, files } of samples) await finish(store.copy(segment, files, unpaced), 0);
  [bucket.delayMs, bucket.bytesPerMs] = [50, 80_000];
  return { clock, storage, store, bucket, finish };
}

/** Reads as a consumer does: without indexes, and in pieces that do not end at the borders of pages. */
async function consume(
  store: SegmentStore,
  samples: readonly Sample[],
  target = Buffer.allocUnsafe(1_000_000),
): Promise<void> {
  for (const [index, { segment, log }] of samples.entries()) {
    const following = samples.slice(index + 1).map((next) => next.segment);
    for (let position = 0; position < segment.size; position += target.length) {
      const piece = target.subarray(0, segment.size - position);
      await store.read(segment, position, piece, following);
      assert.ok(piece.equals(log.subarray(position, position + piece.length)));
    }
  }
}

const segments = (count: number, size: number): Sample[] =>
  Array.from({ length: count }, (_, number) => sampleSegment(size, number));

test('one reader gets over 300 MB/s across segments, and no byte is downloaded twice', async (t) => {
  const first = sampleSegment(16 * MIB);
  const { store, bucket, clock, finish } = await setUp([first]);
  // The segments share their bytes, which saves the test time and memory.
  const samples = segments(32, 0).map(({ segment }) => ({ ...first, segment: { ...segment, size: 16 * MIB } }));
  const objects = store.keysOf(first.segment).map((key) => bucket.memory.objects.get(key)!);
  for (const { segment } of samples)
    for (const [index, key] of store.keysOf(segment).entries()) bucket.memory.objects.set(key, objects[index]!);
  await finish(consume(store, samples));

  const megabytesPerSecond = (512 * MIB) / clock.monotonicMs() / 1000;
  t.diagnostic(
    `${Math.round(megabytesPerSecond)} MB/s, ${store.stats.readRequests} requests, ${store.stats.downloadedBytes / MIB} MiB`,
  );
  assert.ok(megabytesPerSecond > 300);
  assert.ok(store.stats.downloadedBytes < 512.1 * MIB);
  assert.ok(store.stats.readRequests <= 32 * (4 + 1) + 2);
  assert.ok(store.stats.caches.memory.size <= 64 * MIB);
  clock.advance(61_000);
  assert.equal(store.stats.caches.memory.size, 0, 'an idle store frees its memory');
});

test('readers that have reached the end leave their share of the cache to the next one', async () => {
  const short = Array.from({ length: 8 }, (_, number) => sampleSegment(1000, number + 1, number + 1));
  const long = sampleSegment(48 * MIB);
  const { store, clock, finish } = await setUp([...short, long]);
  for (const sample of short) await finish(consume(store, [sample]));
  const startMs = clock.monotonicMs();
  await finish(consume(store, [long]));
  assert.ok(clock.monotonicMs() - startMs < 500, `${clock.monotonicMs() - startMs} ms`);
});

test('prefetches again for a reader whose prefetched pages are gone', async () => {
  const sample = sampleSegment(48 * MIB);
  const { store, clock, finish } = await setUp([sample]);
  const readBetween = async (fromMiB: number, toMiB: number): Promise<void> => {
    for (let mib = fromMiB; mib < toMiB; mib++) await readRange(store, sample.segment, mib * MIB, MIB, []);
  };
  await finish(readBetween(0, 8));
  await finish(sleep(clock, 60_000), 1000);
  assert.equal(store.stats.caches.memory.size, 0);

  const startMs = clock.monotonicMs();
  await finish(readBetween(8, 48));
  assert.ok(clock.monotonicMs() - startMs < 300, `${clock.monotonicMs() - startMs} ms`);
});

test('ten readers cost no more requests than one', async () => {
  const samples = segments(2, 6 * MIB);
  const counts: number[] = [];
  for (const length of [1, 10]) {
    const { store, finish } = await setUp(samples);
    await finish(Promise.all(Array.from({ length }, () => consume(store, samples))));
    counts.push(store.stats.readRequests);
  }
  assert.equal(counts[1], counts[0]);
});

test('many partitions all advance within a small cache, and download little more than they read', async () => {
  const { log, files } = sampleSegment(MIB);
  const samples = Array.from({ length: 100 }, (_, number) => ({
    segment: { ...sampleSegment(0, number, number).segment, size: MIB },
    log,
    files,
  }));
  const { store, bucket, finish } = await setUp(samples, {
    'fetch.chunk.cache.size': `${32 * MIB}`,
    'fetch.parallelism': '8',
  });
  bucket.script = () => void assert.ok(store.stats.caches.memory.size <= 32 * MIB);
  await finish(Promise.all(samples.map((sample) => consume(store, [sample], Buffer.allocUnsafe(250_000)))), 10);
  assert.ok(store.stats.downloadedBytes < 125 * MIB, `${store.stats.downloadedBytes / MIB} MiB`);
});

test('readers that take turns keep their shares until the very end of their last segments', async () => {
  const { log, files } = sampleSegment(3 * MIB);
  const samples = Array.from({ length: 40 }, (_, number) => ({
    segment: { ...sampleSegment(0, number, number).segment, size: log.length },
    log,
    files,
  }));
  const { store, finish } = await setUp(samples, { 'fetch.chunk.cache.size': `${32 * MIB}` });
  const target = Buffer.allocUnsafe(MIB / 4);
  for (let position = 0; position < log.length; position += target.length)
    for (const { segment } of samples) await finish(store.read(segment, position, target, []), 20);
  assert.ok(store.stats.downloadedBytes < 150 * MIB, `${store.stats.downloadedBytes / MIB} MiB`);
});

test('a chunk that a reader waits for is downloaded before those that are loaded ahead', async () => {
  const [first, second] = [sampleSegment(8 * MIB), sampleSegment(1000, 1, 1)];
  const { store, bucket, finish } = await setUp([first, second], {
    'fetch.parallelism': '1',
    'chunk.size': `${MIB / 4}`,
  });
  await finish(store.index(second.segment, 'offset'));
  await finish(readRange(store, first.segment, 0, MIB, []));
  const before = bucket.counts.read;
  await finish(readRange(store, second.segment));
  assert.ok(bucket.counts.read - before <= 2);
  await finish(store.close());
});

test('a search by time needs three requests, also with large indexes', async () => {
  const { segment, log, files } = sampleSegment(1000);
  const indexes = { ...files.indexes, offset: new Uint8Array(80_000), timestamp: new Uint8Array(120_000) };
  const { store, finish } = await setUp([{ segment, log, files: { ...files, indexes } }]);
  for (const kind of ['timestamp', 'offset'] as const) await finish(store.index(segment, kind));
  await finish(readRange(store, segment));
  assert.equal(store.stats.readRequests, 3);
});

test('a request without a response fails at its deadline, and the next read succeeds', async () => {
  const sample = sampleSegment(1000);
  const { store, bucket, finish } = await setUp([sample]);
  bucket.script = (_, key) => (key.endsWith('.log') ? 'hang' : undefined);
  await assert.rejects(finish(readRange(store, sample.segment), 1000), {
    retriable: true,
    message: /no response within/,
  });
  bucket.script = () => undefined;
  await finish(consume(store, [sample]));
});

test('readers that retry get the right bytes from a store with all faults, and the same seed gives the same run', async () => {
  const samples = segments(3, 700_000);

  const run = async (): Promise<unknown> => {
    const { store, bucket, clock, finish } = await setUp(samples, {
      'chunk.size': '1000',
      'fetch.chunk.cache.size': `${MIB}`,
    });

    bucket.probabilities = {
      error: 0.03,
      hang: 0.01,
      slow: 0.03,
      half: 0.03,
      lostResponse: 0.03,
      damage: 0.1,
      missing: 0.03,
    };

    const persist = async (sample: Sample): Promise<void> => {
      const error = await consume(store, [sample], Buffer.allocUnsafe(200_000)).catch((thrown: Error) => thrown);
      if (error === undefined) return;
      assert.match(error.name, /^(ObjectStore|DamagedSegment)Error$/);
      await sleep(clock, 100);
      await persist(sample);
    };

    await finish(Promise.all([...samples, ...samples].map(persist)), 200);
    assert.ok(store.stats.failedRequests + store.stats.damagedReads > 0);
    return [clock.monotonicMs(), store.stats];
  };

  assert.deepEqual(await run(), await run());
});

test('the cache on disk serves what has left the memory, within its limit, and never serves damage', async () => {
  const samples = segments(2, 2 * MIB);
  const disk = {
    'fetch.chunk.cache.path': '/cache',
    'fetch.chunk.cache.size': `${3 * MIB}`,
    'fetch.chunk.cache.prefetch.max.size': '0',
  };
  const { store, storage, clock, finish } = await setUp(samples, disk);

  const requestsFor = async (sample: Sample): Promise<number> => {
    const before = store.stats.readRequests;
    await finish(consume(store, [sample]));
    clock.advance(61_000);
    return store.stats.readRequests - before;
  };

  for (const sample of samples) await requestsFor(sample);
  const file = storage.file('/cache/skarab-chunks');
  assert.equal(file.size(), 3 * MIB);
  assert.equal(await requestsFor(samples[1]!), 0);

  file.write([Buffer.from('damage')], 100);
  assert.ok((await requestsFor(samples[1]!)) > 0);
  await store.close();
  assert.deepEqual(storage.list('/cache'), []);
});

test('the caches of manifests and indexes keep their limits, and their entries expire', async () => {
  const samples = segments(10, 10);
  const { store, clock, finish } = await setUp(samples, {
    'fetch.manifest.cache.size': '2',
    'fetch.indexes.cache.size': '3000',
  });
  for (const { segment } of samples) await finish(store.index(segment, 'offset'), 50);
  const { manifests, indexes } = store.stats.caches;
  assert.ok(manifests.size > 0 && manifests.size < 3 * 1024 && indexes.size > 0 && indexes.size <= 3000);
  clock.advance(3_600_001);
  assert.deepEqual([manifests.size, indexes.size], [0, 0]);
});

test('uploads keep to their rate and their number, and one that waits ends with its signal', async () => {
  const { store, bucket, clock, finish } = await setUp([], {
    'upload.rate.limit.bytes.per.second': `${MIB}`,
    'upload.parallelism': '1',
  });
  const [first, second] = segments(2, 4 * MIB);
  const controller = new AbortController();
  const copying = store.copy(first!.segment, first!.files, unpaced);
  const waiting = store.copy(second!.segment, second!.files, { ...unpaced, signal: controller.signal });
  controller.abort();
  await assert.rejects(waiting, { code: 'UNAVAILABLE' });
  await finish(copying, 10);
  assert.ok(clock.monotonicMs() >= 3000);
  assert.equal(bucket.counts.upload, 1);
});
