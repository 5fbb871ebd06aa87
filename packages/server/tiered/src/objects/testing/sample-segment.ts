/** Segments with known bytes, for the tests of the store. */
import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { type ByteSource, seededRandom, type Uuid } from '@skarab/base';
import { INDEX_KINDS } from '../format/manifest.ts';
import type { CopyOptions, SegmentFiles, SegmentStore, SegmentSummary, StoredSegment } from '../segment-store.ts';

export interface Sample {
  readonly segment: StoredSegment & SegmentSummary;
  readonly log: Buffer;
  readonly files: SegmentFiles;
}

export const unpaced: CopyOptions = { signal: new AbortController().signal, pace: async () => {} };

export function sourceOf(bytes: Uint8Array): ByteSource {
  const readInto = (offset: number, target: Uint8Array): number => {
    const piece = bytes.subarray(offset, offset + target.length);
    target.set(piece);
    return piece.length;
  };
  return { byteLength: bytes.length, readInto, release() {} };
}

/**
 * Returns a segment whose log file is filler data, not batches. The data is compressible, and every kilobyte is
 * distinct. `number` distinguishes segments.
 */
export function sampleSegment(size: number, number = 0, partition = 0): Sample {
  const random = seededRandom(number);
  const log = Buffer.alloc(size, random.bytes(1021));
  for (let position = 32; position + 4 <= size; position += 512) log.writeUInt32BE(position, position);
  log.fill(0, 0, Math.min(size, 32));

  const indexes = {
    offset: random.bytes(80),
    timestamp: random.bytes(120),
    producerSnapshot: new Uint8Array(),
    leaderEpoch: random.bytes(9),
    transaction: number % 2 === 0 ? null : random.bytes(34),
  };
  const id = `s${String(number).padStart(20, '0')}A` as Uuid;
  const topicId = 'lZ6vvmajTWKDBUTV6SQAtQ' as Uuid;
  const startOffset = 1000 * number;

  const summary = {
    nextOffset: startOffset + 10,
    maxTimestamp: 1,
    epochs: [{ epoch: 0, startOffset }],
    hasAborts: number % 2 === 1,
  };
  const segment = { topic: 'my-topic', topicId, partition, id, startOffset, size, customMetadata: null, ...summary };
  return { segment, log, files: { log: sourceOf(log), indexes } };
}

export async function readRange(
  store: SegmentStore,
  segment: StoredSegment,
  position = 0,
  size = segment.size,
  following?: StoredSegment[],
): Promise<Buffer> {
  const target = Buffer.alloc(size);
  await store.read(segment, position, target, following);
  return target;
}

export async function assertReadable(store: SegmentStore, { segment, log, files }: Sample): Promise<void> {
  assert.ok(log.equals(await readRange(store, segment)));
  for (const kind of INDEX_KINDS)
    assert.deepEqual([...(await store.index(segment, kind))], [...(files.indexes[kind] ?? [])]);
}
