/**
 * zstd, using node:zlib.
 *
 * Source: RFC 8878; org.apache.kafka.common.compress.ZstdCompression.
 */
import { decompressOptions, decompressOrThrow, zlib } from './node-zlib.ts';
import { ReusedDecompressor } from './reused-decompressor.ts';

const reused = new ReusedDecompressor('zstd', () => zlib().createZstdDecompress());

/** The parameter value that node:zlib treats as "not set". */
const NOT_SET = -1;

/**
 * Returns node:zlib's options for a compression level. node:zlib treats -1 as "not set", so level -1 is replaced with
 * -2.
 */
export function zstdCompressOptions(level: number): { readonly params: Record<number, number> } {
  return { params: { [zlib().constants.ZSTD_c_compressionLevel]: level === NOT_SET ? -2 : level } };
}

/** Compresses to one zstd frame. */
export function zstdCompress(bytes: Uint8Array, level: number): Uint8Array {
  return zlib().zstdCompressSync(bytes, zstdCompressOptions(level));
}

/** Decompresses all zstd frames in `bytes` to at most `maxBytes`. */
export function zstdDecompress(bytes: Uint8Array, maxBytes: number): Uint8Array {
  return decompressOrThrow('zstd', maxBytes, () =>
    zlib().zstdDecompressSync(bytes, decompressOptions(bytes, maxBytes)),
  );
}

/** Like `zstdDecompress`, but the result may be a view of scratch space. */
export function zstdDecompressToScratch(bytes: Uint8Array, maxBytes: number): Uint8Array {
  return reused.decompress(bytes, maxBytes) ?? zstdDecompress(bytes, maxBytes);
}
