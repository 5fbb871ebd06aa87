import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import zlib from 'node:zlib';
import { CorruptDataError, seededRandom } from '@skarab/base';
import { SEED } from '../../../../../tests/harness/seeds.ts';
import { compress, decompressToScratch } from './codec.ts';
import { ReusedDecompressor } from './reused-decompressor.ts';

const codecs = [
  { codec: 'gzip', compressor: zlib.createGzip, reference: zlib.gunzipSync },
  { codec: 'zstd', compressor: zlib.createZstdCompress, reference: zlib.zstdDecompressSync },
] as const;

/** Returns null instead of throwing an error of the given class. */
function unless(failure: new (...args: never[]) => Error, run: () => Uint8Array): Uint8Array | null {
  try {
    return run();
  } catch (error) {
    if (error instanceof failure) return null;
    throw error;
  }
}

function inSharedMemory(bytes: Uint8Array): Uint8Array {
  const view = new Uint8Array(new SharedArrayBuffer(bytes.length + 8), 3, bytes.length);
  view.set(bytes);
  return view;
}

for (const { codec, compressor, reference } of codecs) {
  /** Compresses without stating the size in advance, as Java's producer does. */
  const streamed = (bytes: Uint8Array): Promise<Buffer> => {
    const stream = compressor();
    stream.write(bytes);
    stream.flush(() => stream.end());
    return buffer(stream);
  };

  test(`${codec} has the result of node:zlib for any input, whatever input came before`, async () => {
    const random = seededRandom(SEED);
    const plain = [0, 1, 40, 700, 5000, 140_000].map((size) =>
      Buffer.alloc(size, random.bytes(1 + (size >> 4)).join()),
    );
    const frames = [...plain.map((bytes) => compress(codec, bytes)), ...(await Promise.all(plain.map(streamed)))];
    const frame = (): Uint8Array => frames[random.int(frames.length)]!;

    const split = (bytes: Uint8Array): Uint8Array[] => {
      const at = random.int(bytes.length);
      return [bytes.subarray(0, at), bytes.subarray(at)];
    };

    const damaged = (bytes: Uint8Array): Uint8Array => bytes.with(random.int(bytes.length), random.int(256));
    const series: (() => Uint8Array[])[] = [
      () => [frame()],
      () => [damaged(frame())],
      // The second part must not complete the first.
      () => split(frame()),
      () => split(Buffer.concat([frame(), frame()])),
      () => [Buffer.concat([frame(), frame()])],
      () => [Buffer.concat([frame(), random.bytes(1 + random.int(8))])],
      () => [Buffer.concat([frame(), new Uint8Array(1 + random.int(8))])],
    ];

    for (let round = 0; round < 1500; round++) {
      for (const input of series[random.int(series.length)]!()) {
        // With a tiny output buffer, libzstd does not notice that an empty frame states a size.
        const maxOutputLength = [4999, 5000, 1 << 20, 1 << 28][random.int(4)]!;
        const expected = unless(Error, () => reference(input, { maxOutputLength }));
        const given = random.int(2) === 0 ? input : inSharedMemory(input);
        const actual = unless(CorruptDataError, () => decompressToScratch(codec, given, maxOutputLength));
        assert.ok(
          actual === null ? expected === null : expected !== null && Buffer.compare(actual, expected) === 0,
          `round ${round}`,
        );
      }
    }
  });

  test(`${codec} decompresses ordinary batches to the same memory, also after an error`, async () => {
    const packed = await streamed(Buffer.alloc(65_536, 'records'));
    const first = decompressToScratch(codec, packed);
    assert.throws(() => decompressToScratch(codec, Buffer.from('not compressed')), CorruptDataError);
    assert.ok(decompressToScratch(codec, packed).buffer === first.buffer);
  });

  test(`${codec} decompresses results that are too large for the reused decompressor`, () => {
    for (const size of [2 << 20, (2 << 20) + 1, (2 << 20) + 2]) {
      const packed = compress(codec, new Uint8Array(size));
      assert.equal(decompressToScratch(codec, packed, size).length, size);
      assert.throws(() => decompressToScratch(codec, packed, size - 1), /decompressed size exceeds/);
    }
  });
}

test('returns null if the streams of node:zlib lack the expected fields', () => {
  const reused = new ReusedDecompressor('gzip', () => new PassThrough());
  assert.equal(reused.decompress(compress('gzip', new Uint8Array(10)), 10), null);
});
