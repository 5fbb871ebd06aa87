/**
 * The names and IDs of the compression codecs, as in the low three bits of a batch's attributes and in
 * `compression.type`.
 *
 * Source: org.apache.kafka.common.record.internal.CompressionType.
 */
import { CorruptDataError } from '@skarab/base';

export type CompressionType = 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd';

/** The levels of a codec, and Kafka's default. */
export interface CompressionLevels {
  readonly min: number;
  readonly max: number;
  readonly default: number;
}

/** The levels of each codec; null if it has none. The default level of gzip, -1, is outside of its range. */
export const compressionLevels: Readonly<Record<CompressionType, CompressionLevels | null>> = {
  none: null,
  gzip: { min: 1, max: 9, default: -1 },
  snappy: null,
  lz4: { min: 1, max: 17, default: 9 },
  zstd: { min: -131072, max: 22, default: 3 },
};

/** All codecs; the index is the ID in a batch's attributes. */
export const compressionTypes: readonly CompressionType[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];

/** Returns the codec's ID, as stored in a batch's attributes. */
export function compressionTypeId(type: CompressionType): number {
  return compressionTypes.indexOf(type);
}

/**
 * Returns the codec with this ID.
 *
 * @throws CorruptDataError for unknown IDs (5 to 7).
 */
export function compressionTypeOf(id: number): CompressionType {
  const type = compressionTypes[id];
  if (type === undefined) throw new CorruptDataError(`Unknown compression type id: ${id}`);
  return type;
}
