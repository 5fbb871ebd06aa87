/**
 * Generates record batches: valid ones, and ones with invalid header fields but a correct checksum, damaged bytes, or
 * enormous decompressed sizes.
 */
import { Buffer } from 'node:buffer';
import type { Random } from '@skarab/base';
import { type BatchOptions, buildBatch, type CompressionType, crc32c } from '@skarab/records';

const COMPRESSIONS: readonly CompressionType[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];
const SIZES = [0, 1, 10, 100, 5000];
const BOMB_BYTES = 20 << 20;
const NOISE_BYTES = 5000;
const CRC = 17;
const ATTRIBUTES = 21;
const RECORDS = 61;
/** Position and size, in bytes, of the header fields that may get invalid values. */
const HEADER_FIELDS = [
  [0, 8],
  [8, 4],
  [12, 4],
  [16, 1],
  [21, 2],
  [23, 4],
  [27, 8],
  [35, 8],
  [43, 8],
  [51, 2],
  [53, 4],
  [57, 4],
] as const;
const HOSTILE = ['00', 'ff', '7f', '80', '01'].map((hex) => Number.parseInt(hex, 16));

/** Returns the bytes of a `records` field. */
export function makeRecords(random: Random, isHostile: boolean): Buffer {
  const count = random.int(20) === 0 ? 2 + random.int(3) : 1;
  return Buffer.concat(Array.from({ length: count }, () => makeBatch(random, isHostile)));
}

function makeBatch(random: Random, isHostile: boolean): Buffer {
  const compression = COMPRESSIONS[random.int(COMPRESSIONS.length)]!;
  const isBomb = isHostile && compression !== 'none' && random.int(40) === 0;
  const size = isBomb ? BOMB_BYTES : SIZES[random.int(SIZES.length)]!;
  const record = {
    key: random.int(3) === 0 ? null : Buffer.from(`k${random.int(10)}`),
    value: random.int(8) === 0 ? null : Buffer.alloc(size, 'v'),
    timestamp: [0, -1, 1_700_000_000_000, 2 ** 52][random.int(isHostile ? 4 : 1)]!,
    headers: random.int(8) === 0 ? [{ key: 'h', value: null }] : [],
  };
  const records = Array.from({ length: isBomb ? 1 : 1 + random.int(5) }, () => record);
  const batch = Buffer.from(buildBatch({ compression, records, ...producerOf(random) }));
  if (isHostile && random.int(2) === 0) spoil(batch, random);
  return batch;
}

/**
 * Returns a compressed batch that is large enough for an inspector thread. Most are damaged, in the header or in the
 * compressed bytes.
 */
export function makeLargeBatch(random: Random): Buffer {
  const recordOf = (value: Buffer) => ({ key: random.int(9) === 0 ? null : Buffer.from('k'), value, timestamp: 0 });
  const noise = Buffer.from(Uint8Array.from({ length: NOISE_BYTES }, () => random.int(256)));
  const sizes = Array.from({ length: random.int(5) }, () => random.int(2 ** random.int(22)));
  const records = [noise, ...sizes.map((size) => Buffer.alloc(size, 'value'))].map(recordOf);
  const compression = COMPRESSIONS[1 + random.int(COMPRESSIONS.length - 1)]!;
  const batch = Buffer.from(buildBatch({ compression, records, ...producerOf(random) }));
  const damage = random.int(4);
  if (damage === 1) spoil(batch, random);
  if (damage > 1) {
    // A codec has its lengths and flags before and behind the noise.
    const distance = random.int(2 ** random.int(8));
    batch[damage === 2 ? RECORDS + distance : batch.length - 1 - distance] = random.int(256);
    batch.writeUInt32BE(crc32c(batch, ATTRIBUTES), CRC);
  }
  return batch;
}

function producerOf(random: Random): BatchOptions {
  if (random.int(3) !== 0) return {};
  return {
    producerId: [0, 1, 2, 1000][random.int(4)]!,
    producerEpoch: random.int(3),
    baseSequence: [0, 1, 2 ** 31 - 1][random.int(3)]!,
    isTransactional: random.int(2) === 0,
    isControlBatch: random.int(10) === 0,
  };
}

/** Writes an invalid value into the header or the records; usually corrects the checksum. */
function spoil(batch: Buffer, random: Random): void {
  const [start, size] =
    random.int(3) === 0 ? [random.int(batch.length), 1] : HEADER_FIELDS[random.int(HEADER_FIELDS.length)]!;
  const [first, rest] = [HOSTILE[random.int(HOSTILE.length)]!, HOSTILE[random.int(2)]!];
  batch.fill(rest, start, start + size);
  batch[start] = first;
  if (random.int(5) !== 0) batch.writeUInt32BE(crc32c(batch, ATTRIBUTES), CRC);
}
