import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { compressed, decompressInto } from './format/zstd.ts';
import { DamagedSegmentError } from './segment-store.ts';
import { encryptionWith, newKeyPair } from './testing/key-ring.ts';
import { PLUGIN_DATA, PLUGIN_SAMPLE, pluginFormats } from './testing/plugin-data.ts';
import { assertReadable, readRange, sampleSegment, sourceOf, unpaced } from './testing/sample-segment.ts';
import { openTestStore } from './testing/test-store.ts';

const { signal } = unpaced;
const directory = mkdtempSync(join(tmpdir(), 'keys-'));
after(() => rmSync(directory, { recursive: true }));
const [encryption, compression] = [encryptionWith(PLUGIN_DATA, 'test'), { 'compression.enabled': 'true' }];
const FORMATS = {
  plain: {},
  compressed: compression,
  encrypted: encryption,
  'compressed and encrypted': { ...compression, ...encryption },
};

for (const [name, format] of Object.entries(FORMATS)) {
  test(`${name} segments return their bytes, whatever the sizes of segment, chunk and read`, async () => {
    for (const [size, chunkSize] of [
      [0, 100],
      [1, 100],
      [3000, 100],
      [900_001, 300_000],
      [1 << 20, 1 << 19],
    ] as const) {
      const { store } = await openTestStore({
        ...format,
        'chunk.size': `${chunkSize}`,
        'fetch.chunk.cache.size': '600000',
      });
      const sample = sampleSegment(size, size % 2);
      await store.copy(sample.segment, sample.files, unpaced);

      const length = Math.ceil(size / 7);
      for (let position = 0; position < size; position += length) {
        const expected = sample.log.subarray(position, position + length);
        assert.ok(expected.equals(await readRange(store, sample.segment, position, expected.length, [])));
      }

      await assertReadable(store, sample);
      await store.close();
      assert.equal(store.stats.caches.memory.size, 0);
    }
  });

  test(`${name} segments are never served with a wrong bit of any object`, async () => {
    const { store, bucket } = await openTestStore({ ...format, 'chunk.size': '200' });
    const sample = sampleSegment(300, 1);
    await store.copy(sample.segment, sample.files, unpaced);

    for (const key of store.keysOf(sample.segment)) {
      const intact = bucket.memory.objects.get(key)!;
      const isManifest = key.endsWith('manifest');

      for (
        let position = 0;
        position < intact.size;
        position += isManifest && 'encryption.enabled' in format ? 23 : 7
      ) {
        bucket.damage(key, position);
        store.forget(sample.segment);
        const error = await assertReadable(store, sample).catch((thrown: Error) => thrown);
        // Some bytes of a manifest mean nothing, and some name the key pair.
        const isHarmless = isManifest && (error === undefined || error.name === 'ObjectStoreError');
        assert.ok(isHarmless || error instanceof DamagedSegmentError, `${key} at ${position}: ${error}`);
        bucket.memory.objects.set(key, intact);
      }
    }
  });
}

test('reads the objects that Aiven’s plugin has written, in all four formats', async () => {
  const objects: Record<string, string> = JSON.parse(readFileSync(join(PLUGIN_DATA, 'objects.json'), 'utf8'));
  for (const [, properties] of pluginFormats(1024)) {
    const { store, bucket } = await openTestStore(properties);
    for (const [key, text] of Object.entries(objects)) await bucket.put(key, [Buffer.from(text, 'base64')], { signal });
    await assertReadable(store, PLUGIN_SAMPLE);
  }
});

test('without checksums, the cipher still finds damage in the plugin’s encrypted objects', async () => {
  const objects: Record<string, string> = JSON.parse(readFileSync(join(PLUGIN_DATA, 'objects.json'), 'utf8'));
  const { store, bucket } = await openTestStore(new Map(pluginFormats(1024)).get('encrypted'));
  for (const [key, text] of Object.entries(objects)) await bucket.put(key, [Buffer.from(text, 'base64')], { signal });
  for (const key of store.keysOf(PLUGIN_SAMPLE.segment).slice(0, 2)) bucket.damage(key, 20);
  await assert.rejects(readRange(store, PLUGIN_SAMPLE.segment), DamagedSegmentError);
  await assert.rejects(store.index(PLUGIN_SAMPLE.segment, 'offset'), DamagedSegmentError);
});

test('names a missing or short object, and reads it once it is back', async () => {
  const { store, bucket } = await openTestStore();
  const sample = sampleSegment(1000);
  await store.copy(sample.segment, sample.files, unpaced);
  for (const key of store.keysOf(sample.segment)) {
    const object = bucket.memory.objects.get(key)!;
    store.forget(sample.segment);
    bucket.memory.objects.delete(key);
    await assert.rejects(assertReadable(store, sample), new DamagedSegmentError(`The object ${key} is missing`));
    bucket.memory.objects.set(key, { ...object, bytes: object.bytes.subarray(0, -1) });
    await assert.rejects(assertReadable(store, sample), { message: new RegExp(`${key} is damaged`) });
    bucket.memory.objects.set(key, object);
    await assertReadable(store, sample);
  }
});

test('rejects a manifest with absurd sizes before it allocates them', async () => {
  const { store, bucket } = await openTestStore(compression);
  const { segment, files } = sampleSegment(1000);
  await store.copy(segment, files, unpaced);
  const key = store.keysOf(segment)[2]!;
  const text = Buffer.from(bucket.memory.objects.get(key)!.bytes).toString();
  for (const [from, to] of [
    ['"size":80', '"size":2000000000'],
    ['Size":1000', 'Size":2000000000'],
    ['Size":4194304', 'Size":0'],
    ['Size":4194304', 'Size":1'],
    [text, '[]'],
  ]) {
    await bucket.put(key, [Buffer.from(text.replace(from!, to!))], { signal });
    await assert.rejects(readRange(store, segment), { message: /rsm-manifest is damaged/ });
  }
});

test('the heuristic compresses only a segment whose first batch is not compressed', async () => {
  const { store, bucket } = await openTestStore({ ...compression, 'compression.heuristic.enabled': 'true' });
  for (const codec of [0, 4]) {
    const { segment, files, log } = sampleSegment(50_000, codec);
    [log[16], log[22]] = [2, codec];
    await store.copy(segment, files, unpaced);
    assert.equal(log.equals(bucket.memory.objects.get(store.keysOf(segment)[0]!)!.bytes), codec !== 0);
  }
});

test('an old segment needs its key pair in the ring, also after a rotation', async () => {
  const { store, bucket } = await openTestStore(encryption);
  const sample = sampleSegment(1000);
  await store.copy(sample.segment, sample.files, unpaced);
  const second = newKeyPair(directory, 'two');
  await assertReadable(
    (await openTestStore({ ...encryption, ...second, 'encryption.key.pairs': 'test,two' }, { bucket })).store,
    sample,
  );
  await assert.rejects(assertReadable((await openTestStore(second, { bucket })).store, sample), {
    code: 'REFUSED',
    message: /key pair test; add that/,
  });
  const mixed = { ...encryption, 'encryption.key.pairs.test.private.key.file': join(directory, 'two.private.pem') };
  await assert.rejects(openTestStore(mixed), { name: 'ConfigError', message: /does not belong to the public key/ });
});

test('with its prefix in the custom metadata, a segment is read and deleted after the prefix has changed', async () => {
  const { store: old, bucket } = await openTestStore({
    'key.prefix': 'old/',
    'custom.metadata.fields.include': 'OBJECT_PREFIX',
  });
  const sample = sampleSegment(1000);
  const segment = { ...sample.segment, customMetadata: await old.copy(sample.segment, sample.files, unpaced) };
  const { store } = await openTestStore({ 'key.prefix': 'new/' }, { bucket });
  await assertReadable(store, { ...sample, segment });
  await store.delete(segment, signal);
  assert.equal(bucket.memory.objects.size, 0);
});

test('a copy that fails at any step has no manifest before its other objects, and its deletion leaves nothing', async () => {
  const { store, bucket } = await openTestStore();
  const { segment, files } = sampleSegment(600_000);
  for (const [step, failing] of store.keysOf(segment).entries())
    for (const fault of ['error', 'half', 'lostResponse'] as const) {
      bucket.script = (operation, key) => (operation !== 'delete' && key === failing ? fault : undefined);
      await assert.rejects(store.copy(segment, files, unpaced), { code: 'UNAVAILABLE' });
      assert.deepEqual(
        [...bucket.memory.objects.keys()],
        store.keysOf(segment).slice(0, step + Number(fault === 'lostResponse')),
      );
      await store.delete(segment, signal);
      assert.deepEqual([bucket.memory.objects.size, bucket.memory.unfinishedUploads.size], [0, 0]);
    }
});

test('refuses to copy a file whose size is not that of the segment', async () => {
  const { store } = await openTestStore();
  const { segment, files, log } = sampleSegment(1000);
  await assert.rejects(store.copy(segment, { ...files, log: sourceOf(log.subarray(1)) }, unpaced), { code: 'REFUSED' });
});

test('lists the objects below the prefix with their segments', async () => {
  const { store, bucket } = await openTestStore({ url: 's3://bucket/a' });
  const { segment, files } = sampleSegment(10, 3, 7);
  await store.copy(segment, files, unpaced);
  await store.check(signal);
  for (const key of ['a/foreign', 'b/other']) await bucket.put(key, [], { signal });
  const named = { topic: segment.topic, topicId: segment.topicId, partition: 7, startOffset: 3000, id: segment.id };
  const listed = (await Array.fromAsync(store.list(signal))).map((object) => [object.key, object.segment]);
  assert.deepEqual(listed, [...store.keysOf(segment).map((key) => [key, named]), ['a/foreign', undefined]]);
  assert.deepEqual([await store.has('b/other', signal), await store.has('b/none', signal)], [true, false]);
});

test('masks the prefix in errors if that is configured', async () => {
  const { store } = await openTestStore({ 'key.prefix': 'customer-7/', 'key.prefix.mask': 'true' });
  await assert.rejects(readRange(store, sampleSegment(1).segment), { message: /^The object <prefix>\/my-topic-/ });
});

test('decompression fails for a frame that is short or long, and ends if other bytes follow the frame', async () => {
  async function* source(): AsyncGenerator<Uint8Array> {
    yield PLUGIN_SAMPLE.log;
  }
  const { length } = PLUGIN_SAMPLE.log;
  const frame = Buffer.concat(await Array.fromAsync(compressed(source(), length)));
  await decompressInto([frame], [new Uint8Array(length)]);
  for (const size of [length - 1, length + 1]) await assert.rejects(decompressInto([frame], [new Uint8Array(size)]));
  await assert.rejects(decompressInto([frame.subarray(0, -9)], [new Uint8Array(length)]));
  const target = Buffer.alloc(length);
  // Versions of Node differ in whether they reject these bytes. The call must end, and not use them.
  await decompressInto([Buffer.concat([frame, Buffer.from('rest')]), Buffer.from('other bytes')], [target]).catch(() =>
    target.set(PLUGIN_SAMPLE.log),
  );
  assert.ok(target.equals(PLUGIN_SAMPLE.log));
});

test('reads the offsets, epochs and timestamp of a segment from its manifest alone, and from that of the plugin', async () => {
  const { store, bucket } = await openTestStore({ 'key.prefix': 'plain/' });
  const { segment, files } = PLUGIN_SAMPLE;
  const { nextOffset, size, maxTimestamp, epochs, hasAborts } = segment;
  await store.copy(segment, files, unpaced);
  assert.deepEqual(await store.summaryOf(segment), { nextOffset, size, maxTimestamp, epochs, hasAborts });
  const key = store.keysOf(segment)[2]!;
  const recorded = JSON.parse(readFileSync(join(PLUGIN_DATA, 'objects.json'), 'utf8'))[key];
  await bucket.put(key, [Buffer.from(recorded, 'base64')], { signal });
  assert.deepEqual(await store.summaryOf(segment), { nextOffset, size, maxTimestamp, epochs, hasAborts });
});
