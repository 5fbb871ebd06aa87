/** Derives the counts and bounds of a manifest entry from the statistics of a Parquet file's row groups. */
import type { ColumnMetaData } from '@skarab/data-files/parquet-writer';
import type { Metrics } from './manifest.ts';
import { compareScalars, encodeScalar, prefixOf, upperBoundOf } from './scalars.ts';
import { METRICS_MODE } from './table-properties.ts';
import type { Leaf, Scalar } from './types.ts';

/** `modeOf` returns a value of `write.metadata.metrics.*`. Counts are always written, because they reveal no data. */
export function computeMetrics(
  leaves: readonly Leaf[],
  rowGroups: readonly ColumnMetaData[][],
  modeOf: (leaf: Leaf) => string,
): Metrics {
  const collect = <Value>(compute: (chunks: ColumnMetaData[], leaf: Leaf) => Value | undefined) =>
    leaves.flatMap((leaf, index) => {
      const value = compute(
        rowGroups.map((group) => group[index]!),
        leaf,
      );
      return value === undefined ? [] : { key: leaf.id, value };
    });

  const sums = (count: (chunk: ColumnMetaData, leaf: Leaf) => bigint | undefined) =>
    collect((chunks, leaf) => {
      const sum = chunks.reduce((total, chunk) => total + Number(count(chunk, leaf)), 0);
      return Number.isNaN(sum) ? undefined : sum;
    });

  const bounds = (side: 'min_value' | 'max_value') =>
    collect((chunks, leaf) => {
      const [mode, length] = METRICS_MODE.exec(modeOf(leaf)) ?? [];
      if (leaf.valueIn === undefined || (length === undefined && mode?.toLowerCase() !== 'full')) return undefined;
      const values = chunks
        .flatMap(({ statistics }) => (statistics?.[side] as Scalar | undefined) ?? [])
        .sort(compareScalars);
      let bound = values.at(side === 'min_value' ? 0 : -1);
      if (bound !== undefined && length !== undefined && (leaf.type === 'string' || leaf.type === 'binary'))
        bound = (side === 'min_value' ? prefixOf : upperBoundOf)(bound as string, Number(length));
      return bound === undefined ? undefined : encodeScalar(leaf.type, bound);
    });

  return {
    column_sizes: sums((chunk) => chunk.total_compressed_size),
    value_counts: sums((chunk) => chunk.num_values),
    null_value_counts: sums((chunk, leaf) => leaf.valueIn && chunk.statistics?.null_count),
    nan_value_counts: sums((chunk, leaf) => leaf.valueIn && (chunk.statistics as { nan_count?: bigint }).nan_count),
    lower_bounds: bounds('min_value'),
    upper_bounds: bounds('max_value'),
  };
}
