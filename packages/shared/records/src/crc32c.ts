/**
 * CRC-32C (Castagnoli), the checksum of record batches.
 *
 * Large inputs use the CPU's CRC instruction through `@node-rs/crc32`. Small inputs, for which a native call would take
 * longer than the computation, and platforms without the native binary use lookup tables.
 * Source: RFC 3720 appendix B.4; org.apache.kafka.common.utils.Crc32C.
 */
import { createRequire } from 'node:module';
import { lacksSse42, messageOf, reportSlowPath } from '@skarab/base';

/**
 * Inputs shorter than this use the lookup tables, which are then faster than a native call (measured by bench/main.ts).
 */
const NATIVE_FROM_BYTES = 224;
const POLYNOMIAL = 0x82f63b78;
const SLICES = 8;

/** `TABLE[256 * k + b]`: the CRC of byte b followed by k zero bytes. */
const TABLE = buildTable();

function buildTable(): Int32Array {
  const table = new Int32Array(256 * SLICES);
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ POLYNOMIAL : crc >>> 1;
    table[byte] = crc;
  }
  for (let i = 256; i < table.length; i++) {
    const previous = table[i - 256]!;
    table[i] = (previous >>> 8) ^ table[previous & 0xff]!;
  }
  return table;
}

type NativeCrc = (input: Uint8Array, initialState?: number) => number;

/**
 * Computes the CRC of a large input. The first call loads the native implementation, so programs that only see small
 * batches never load it.
 */
let crcOfMany: NativeCrc = (bytes, seed) => {
  crcOfMany = loadNative() ?? ((input, state) => crc32cByTable(input, 0, input.length, state));
  return crcOfMany(bytes, seed);
};

/** Returns null on platforms without the native binary, and on processors that cannot run it. */
export function loadNative(): NativeCrc | null {
  try {
    if (lacksSse42()) throw new Error('the processor has no SSE 4.2');
    const require = createRequire(import.meta.url);
    const module: { crc32c: NativeCrc } = require('@node-rs/crc32');
    return module.crc32c;
  } catch (error) {
    const message = 'cannot load the CRC addon, so checksums take several times as long';
    reportSlowPath({ level: 'warn', message, reason: messageOf(error).split('\n')[0]! });
    return null;
  }
}

/**
 * Returns the CRC-32C of `bytes[start, end)` as an unsigned 32-bit number. `seed` is the CRC of the preceding bytes.
 */
export function crc32c(bytes: Uint8Array, start = 0, end: number = bytes.length, seed = 0): number {
  if (end - start < NATIVE_FROM_BYTES) return crc32cByTable(bytes, start, end, seed);
  return crcOfMany(start === 0 && end === bytes.length ? bytes : bytes.subarray(start, end), seed);
}

/** Like `crc32c`, but uses only lookup tables, eight bytes at a time. */
export function crc32cByTable(bytes: Uint8Array, start = 0, end: number = bytes.length, seed = 0): number {
  let crc = ~seed;
  let i = start;
  for (const last = end - 8; i <= last; i += 8) {
    const low = crc ^ (bytes[i]! | (bytes[i + 1]! << 8) | (bytes[i + 2]! << 16) | (bytes[i + 3]! << 24));
    crc =
      TABLE[1792 + (low & 0xff)]! ^
      TABLE[1536 + ((low >>> 8) & 0xff)]! ^
      TABLE[1280 + ((low >>> 16) & 0xff)]! ^
      TABLE[1024 + (low >>> 24)]! ^
      TABLE[768 + bytes[i + 4]!]! ^
      TABLE[512 + bytes[i + 5]!]! ^
      TABLE[256 + bytes[i + 6]!]! ^
      TABLE[bytes[i + 7]!]!;
  }
  for (; i < end; i++) crc = (crc >>> 8) ^ TABLE[(crc ^ bytes[i]!) & 0xff]!;
  return ~crc >>> 0;
}
