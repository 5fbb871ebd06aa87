import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Uuid, writeInt32 } from '@skarab/base';
import { crc32c } from '@skarab/records';
import { assertFrozen, newerVersionOf, sampleOf } from '../../../../tests/harness/formats.ts';
import { MetadataState } from '../src/core/metadata-state.ts';
import { SegmentState } from '../src/core/remote-segment.ts';
import { assertReadable, sampleSegment, unpaced } from '../src/objects/testing/sample-segment.ts';
import { openTestStore } from '../src/objects/testing/test-store.ts';
import { storeErrors } from '../src/objects/threads/store-contract.ts';

const sample = sampleSegment(300, 1);

/** Copies the sample segment, and replaces its manifest. */
async function storeWith(change: (written: string) => string) {
  const { store, bucket } = await openTestStore();
  await store.copy(sample.segment, sample.files, unpaced);
  const key = store.keysOf(sample.segment)[2]!;
  const manifest = change(Buffer.from(bucket.memory.objects.get(key)!.bytes).toString());
  await bucket.put(key, [Buffer.from(manifest)], unpaced);
  store.forget(sample.segment);
  return store;
}

test('a manifest has its frozen format', async (t) => {
  const store = await storeWith((written) => {
    assertFrozen('segment-manifest', written);
    return sampleOf('segment-manifest', 'v1');
  });
  t.after(() => store.close());
  await assertReadable(store, sample);
  assert.partialDeepStrictEqual(sample.segment, await store.summaryOf(sample.segment));
});

test('a newer manifest is neither summarized nor called damaged, also by another thread', async (t) => {
  const { version, message } = newerVersionOf('segment-manifest');
  for (const [old, newer] of [
    ['"version":"1"', `"version":"${version}"`],
    ['"crc32c":{', `"crc32c":{"version":${version},`],
  ]) {
    const store = await storeWith((written) => written.replace(old!, newer!));
    t.after(() => store.close());
    const crossThreads = (error: unknown) => Promise.reject(storeErrors.decode(storeErrors.encode(error)));
    const expected = { name: 'NewerFormatError', message };
    await assert.rejects(store.summaryOf(sample.segment).catch(crossThreads), expected);
    await assert.rejects(assertReadable(store, sample), expected);
  }
});

test('a snapshot has its frozen format, and a newer version is discarded', () => {
  const topicId = 'AAAAAAAAAAAAAAAAAAAABw' as Uuid;
  const epochs = [0, 1].map((epoch) => ({ epoch, startOffset: 1000 + epoch }));
  const segment = { ...sample.segment, epochs, customMetadata: Uint8Array.of(1), state: SegmentState.COPY_STARTED };
  const state = Object.assign(new MetadataState(), { nextOffset: 5, lastEpoch: 3 });
  state.applyEvent(segment);
  assertFrozen('remote-log-snapshot', Buffer.from(state.toSnapshot(topicId)).toString('base64'));

  const bytes = Buffer.from(sampleOf('remote-log-snapshot', 'v1'), 'base64');
  const read = MetadataState.fromSnapshot(bytes, topicId)!;
  assert.deepEqual([read.nextOffset, read.lastEpoch, read.tableOf(segment).get(segment.id)], [5, 3, segment]);

  bytes.writeInt16BE(newerVersionOf('remote-log-snapshot').version, 4);
  writeInt32(bytes, 0, crc32c(bytes, 4));
  assert.equal(MetadataState.fromSnapshot(bytes, topicId), undefined);
});
