/**
 * The manifest of a segment: JSON that says where its chunks and indexes are, and how they are stored.
 *
 * Aiven's plugin rejects unknown fields, but never reads `remoteLogSegmentMetadata`. So Skarab stores its checksums
 * inside that field.
 * Source: io.aiven.kafka.tieredstorage.manifest.SegmentManifestV1.
 */

import { Buffer } from 'node:buffer';
import { checkVersion } from '@skarab/base';
import type { IndexKind, SegmentSummary, StoredSegment } from '../segment-store.ts';
import { decodeChunkSizes, encodeChunkSizes } from './chunk-sizes.ts';
import { type DataKey, IV_SIZE, TAG_SIZE, type WrappedKey } from './encryption.ts';
import { PAGE_SIZE } from './pieces.ts';

/** The indexes in the order in which they are stored in the index object. */
export const INDEX_KINDS: readonly IndexKind[] = [
  'offset',
  'timestamp',
  'producerSnapshot',
  'leaderEpoch',
  'transaction',
];

export const MAX_MANIFEST_SIZE = 16 << 20;
export const MAX_INDEX_SIZE = 256 << 20;
/** The maximum number of chunks in a compressed or encrypted segment. */
export const MAX_CHUNK_COUNT = 1 << 20;

export interface IndexPlace {
  readonly position: number;
  readonly size: number;
  /** The CRC-32C of the stored bytes; undefined if Aiven's plugin wrote the segment, because it stores no checksums. */
  readonly checksum: number | undefined;
}

export type IndexPlaces = Readonly<Record<IndexKind, IndexPlace | null>>;

/**
 * A decoded manifest. A block is the smallest unit that can be read and verified: a chunk if the segment is compressed
 * or encrypted, and otherwise a page.
 */
export interface Manifest {
  readonly fileSize: number;
  readonly chunkSize: number;
  readonly blockSize: number;
  /**
   * Where each block starts in the object, and where the last one ends. Undefined if the log file is stored unchanged.
   */
  readonly positions: Float64Array | undefined;
  /**
   * The CRC-32C of each stored block, in four bytes each; undefined if Aiven's plugin wrote the segment, because it
   * stores no checksums.
   */
  readonly checksums: Buffer | undefined;
  readonly isCompressed: boolean;
  readonly dataKey: DataKey | undefined;
  readonly indexes: IndexPlaces;
}

/** The layout of the objects that an upload has stored. */
export interface Written {
  readonly chunkSize: number;
  readonly blocks: readonly { readonly size: number; readonly checksum: number }[];
  readonly isCompressed: boolean;
  readonly encryption: WrappedKey | undefined;
  readonly indexes: IndexPlaces;
}

export function encodeManifest(
  segment: StoredSegment & SegmentSummary,
  { chunkSize, blocks, isCompressed, encryption, indexes }: Written,
): Uint8Array {
  const { topic, topicId, partition, id, startOffset, size } = segment;
  const overhead = encryption === undefined ? 0 : IV_SIZE + TAG_SIZE;
  const original = { originalChunkSize: chunkSize, originalFileSize: size };

  const chunkIndex = isCompressed
    ? { type: 'variable', ...original, transformedChunks: encodeChunkSizes(blocks.map((block) => block.size)) }
    : {
        type: 'fixed',
        ...original,
        transformedChunkSize: chunkSize + overhead,
        finalTransformedChunkSize: size && ((size - 1) % chunkSize) + 1 + overhead,
      };
  const checksums = Buffer.alloc(4 * blocks.length);
  for (const [index, { checksum }] of blocks.entries()) checksums.writeUInt32BE(checksum, 4 * index);

  const manifest = {
    version: '1',
    chunkIndex,
    segmentIndexes: byKind((kind) => indexes[kind] && { position: indexes[kind].position, size: indexes[kind].size }),
    compression: isCompressed,
    encryption,
    remoteLogSegmentMetadata: {
      remoteLogSegmentId: { topicIdPartition: { topicId, topicPartition: { topic, partition } }, id },
      startOffset,
      endOffset: segment.nextOffset - 1,
      maxTimestampMs: Math.floor(segment.maxTimestamp),
      segmentLeaderEpochs: Object.fromEntries(segment.epochs.map((entry) => [entry.epoch, entry.startOffset])),
      crc32c: { log: checksums.toString('base64'), ...byKind((kind) => indexes[kind]?.checksum ?? null) },
    },
  };

  return Buffer.from(JSON.stringify(manifest));
}

type Fields = Readonly<Record<string, unknown>>;

/**
 * The checksums have a version of their own, because Aiven's plugin reads only manifests of version 1.
 *
 * @throws NewerFormatError
 * @throws SyntaxError
 */
export function checkManifestVersion(bytes: Buffer, key: string): void {
  const { version, remoteLogSegmentMetadata } = fieldsOf(JSON.parse(bytes.toString()));
  // Anything but a number is damage.
  for (const found of [version, fieldsOf(fieldsOf(remoteLogSegmentMetadata)['crc32c'])['version']])
    if (/^\d+$/.test(String(found))) checkVersion('segment-manifest', found, key);
}

/**
 * Decodes the manifest fields that describe the segment's records. Aiven's plugin writes the same fields. Throws if
 * they are invalid.
 */
export function decodeSummary(bytes: Buffer, startOffset: number): SegmentSummary {
  const { chunkIndex, segmentIndexes, remoteLogSegmentMetadata } = fieldsOf(JSON.parse(bytes.toString()));
  const metadata = fieldsOf(remoteLogSegmentMetadata);
  integerIn(metadata, 'startOffset', startOffset, startOffset);
  const endOffset = integerIn(metadata, 'endOffset', startOffset, Number.MAX_SAFE_INTEGER);
  const starts = fieldsOf(metadata['segmentLeaderEpochs']);

  // JavaScript enumerates integer keys in ascending order, so the epochs are sorted.
  const epochs = Object.keys(starts).map((epoch) => ({
    epoch: Number(epoch),
    startOffset: integerIn(starts, epoch, startOffset, endOffset + 1),
  }));
  check(
    epochs.length > 0 && epochs.every(({ epoch }) => Number.isInteger(epoch) && epoch >= 0),
    'it has no leader epochs',
  );

  return {
    nextOffset: endOffset + 1,
    size: integerIn(fieldsOf(chunkIndex), 'originalFileSize', 0, 2 ** 31),
    maxTimestamp: integerIn(metadata, 'maxTimestampMs', -1, 2 ** 63),
    epochs,
    hasAborts: Number(fieldsOf(fieldsOf(segmentIndexes)['transaction'])['size']) > 0,
  };
}

/**
 * Decodes the manifest of a segment. Errors of `unwrap` are passed on.
 *
 * @throws Error if the bytes are not a valid manifest for this segment.
 */
export function decodeManifest(bytes: Buffer, segment: StoredSegment, unwrap: (key: WrappedKey) => DataKey): Manifest {
  const { version, chunkIndex, segmentIndexes, compression, encryption, remoteLogSegmentMetadata } = fieldsOf(
    JSON.parse(bytes.toString()),
  );
  check(version === '1' && typeof compression === 'boolean', 'it is not a manifest of version 1');
  const chunks = fieldsOf(chunkIndex);
  const chunkSize = integerIn(chunks, 'originalChunkSize', 1, 2 ** 30);
  const fileSize = integerIn(chunks, 'originalFileSize', segment.size, segment.size);
  const overhead = encryption == null ? 0 : IV_SIZE + TAG_SIZE;

  const positions = positionsOf(chunks, chunkSize, fileSize, compression === true, overhead);
  const blockSize = positions === undefined ? PAGE_SIZE : chunkSize;
  const { crc32c } = fieldsOf(remoteLogSegmentMetadata);
  const crcs = crc32c === undefined ? undefined : fieldsOf(crc32c);
  const checksums = crcs && Buffer.from(String(crcs['log']), 'base64');
  check(
    checksums === undefined || checksums.length === 4 * Math.ceil(fileSize / blockSize),
    'its checksums do not fit its chunks',
  );

  let position = 0;
  const indexes = byKind((kind): IndexPlace | null => {
    const place = fieldsOf(segmentIndexes)[kind];
    if (place === null && kind === 'transaction' && crcs?.[kind] == null) return null;
    integerIn(fieldsOf(place), 'position', position, position);
    const size = integerIn(fieldsOf(place), 'size', 0, MAX_INDEX_SIZE);
    check(size === 0 || size > overhead, 'an index is too small to be encrypted');
    const checksum = crcs && integerIn(crcs, kind, 0, size === 0 ? 0 : 2 ** 32 - 1);
    position += size;
    return { position: position - size, size, checksum };
  });
  const { dataKey, aad } = fieldsOf(encryption);
  const key = encryption == null ? undefined : unwrap({ dataKey: String(dataKey), aad: String(aad) });

  return {
    fileSize,
    chunkSize,
    blockSize,
    positions,
    checksums,
    isCompressed: compression === true,
    dataKey: key,
    indexes,
  };
}

function positionsOf(
  chunks: Fields,
  chunkSize: number,
  fileSize: number,
  isCompressed: boolean,
  overhead: number,
): Float64Array | undefined {
  check(
    chunks['type'] === (isCompressed ? 'variable' : 'fixed'),
    'the type of its chunks does not fit its compression',
  );
  if (!isCompressed) integerIn(chunks, 'transformedChunkSize', chunkSize + overhead, chunkSize + overhead);
  if (!isCompressed && overhead === 0) return undefined;

  const count = Math.ceil(fileSize / chunkSize);
  check(count <= MAX_CHUNK_COUNT, `it has more than ${MAX_CHUNK_COUNT} chunks`);
  const sizes = isCompressed ? decodeChunkSizes(String(chunks['transformedChunks']), count) : undefined;
  const positions = new Float64Array(count + 1);

  for (let index = 0; index < count; index++) {
    const originalSize = Math.min(chunkSize, fileSize - index * chunkSize);
    const size = sizes?.[index] ?? originalSize + overhead;
    // zstd adds less than one percent to bytes that it cannot compress.
    check(size > overhead && size <= 1.01 * originalSize + 1024, 'a chunk has an impossible size');
    positions[index + 1] = positions[index]! + size;
  }

  return positions;
}

export const byKind = <Value>(valueFor: (kind: IndexKind) => Value): Record<IndexKind, Value> =>
  Object.fromEntries(INDEX_KINDS.map((kind) => [kind, valueFor(kind)])) as Record<IndexKind, Value>;

const fieldsOf = (value: unknown): Fields => (typeof value === 'object' && value !== null ? (value as Fields) : {});

function integerIn(fields: Fields, name: string, min: number, max: number): number {
  const value = fields[name] as number;
  if (!Number.isInteger(value) || value < min || value > max)
    throw new Error(`its ${name} is not ${min === max ? min : `between ${min} and ${max}`}`);
  return value;
}

function check(condition: boolean, problem: string): void {
  if (!condition) throw new Error(problem);
}
