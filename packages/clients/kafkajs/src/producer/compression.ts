/**
 * The codecs of produced batches. All of them are built in.
 */

/** The values of the option `compression`. All codecs are built in. */
export const CompressionTypes = { None: 0, GZIP: 1, Snappy: 2, LZ4: 3, ZSTD: 4 } as const;
/** A value of `CompressionTypes`. */
export type CompressionTypes = (typeof CompressionTypes)[keyof typeof CompressionTypes];

/** The client's names for the codecs, indexed by `CompressionTypes`. */
export const CODEC_NAMES = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;

/**
 * The table in which applications register codecs for kafkajs. This package ignores it, because all codecs are built
 * in.
 */
export const CompressionCodecs: Record<number, unknown> = {};
