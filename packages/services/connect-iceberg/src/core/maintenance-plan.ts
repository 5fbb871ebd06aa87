/** Chooses the files to compact, the manifests to merge, and the snapshots to expire. Each choice is bounded. */
import { liveCountOf, type Manifest, ownDeletesOf, partitionKeyOf, type ScannedFile, sumOf } from './manifest.ts';
import { ancestorsOf, type Snapshot, type TableMetadata } from './metadata.ts';
import type { TableOptions } from './table-properties.ts';

// A round of compaction reads about this many bytes and files, or else one large file.
export const MAX_ROUND_SIZE = 128 * 2 ** 20;
export const MAX_ROUND_FILES = 200;
export const MAX_MANIFEST_ENTRIES = 1000;
export const MAX_EXPIRED = 100;
const MIN_INPUT_FILES = 5;
const MAX_DELETED_FRACTION = 0.3;

const deletedRowsOf = (file: ScannedFile): number => sumOf(ownDeletesOf(file), (one) => one.record_count);
const liveRowsOf = (file: ScannedFile): number => file.record_count - deletedRowsOf(file);
const sizeOf = (file: ScannedFile): number => file.file_size_in_bytes;

export const hasManyDeletes = (file: ScannedFile): boolean =>
  deletedRowsOf(file) >= MAX_DELETED_FRACTION * file.record_count || file.deletes.length >= MIN_INPUT_FILES;

/** A file that another engine has sorted is not merged, because that would destroy its order. */
export const isSmall = (file: ScannedFile, targetSize: number): boolean =>
  sizeOf(file) < targetSize / 2 && !file.sort_order_id;

/** Returns groups of files, each of which becomes one file. */
export function planCompaction(
  files: readonly ScannedFile[],
  targetSize: number,
  mustRewrite: (file: ScannedFile) => boolean,
): ScannedFile[][] {
  const small = Map.groupBy(
    files.filter((file) => isSmall(file, targetSize)),
    partitionKeyOf,
  );
  const merged = [...small.values()]
    .flatMap((all) => chooseSmallFiles(all, targetSize))
    .sort((a, b) => b.length - a.length);
  const chosen = new Set(merged.flat());
  const groups = [...files.filter((file) => mustRewrite(file) && !chosen.has(file)).map((file) => [file]), ...merged];
  const fitting = takeUpTo(groups, (group) =>
    Math.max(sumOf(group, sizeOf) / MAX_ROUND_SIZE, group.length / MAX_ROUND_FILES),
  );
  return fitting.map((group) => group.toSorted((a, b) => a.sequenceNumber - b.sequenceNumber));
}

/** A file is merged only with at least as many other rows, so a row is rewritten a logarithmic number of times. */
function chooseSmallFiles(files: readonly ScannedFile[], targetSize: number): ScannedFile[][] {
  const sorted = files.toSorted((a, b) => liveRowsOf(a) - liveRowsOf(b)).slice(0, MAX_ROUND_FILES);
  const group = takeUpTo(sorted, (file) => sizeOf(file) / targetSize);
  while (group.length > 0 && 2 * liveRowsOf(group.at(-1)!) > sumOf(group, liveRowsOf)) group.pop();
  return group.length >= MIN_INPUT_FILES || sumOf(group, sizeOf) > targetSize / 2 ? [group] : [];
}

/** Returns groups of manifests, each of which becomes one manifest. */
export function planManifestMerge(manifests: readonly Manifest[], options: TableOptions): Manifest[][] {
  const shareOf = (manifest: Manifest): number =>
    Math.max(
      liveCountOf(manifest) / MAX_MANIFEST_ENTRIES,
      manifest.manifest_length / options['commit.manifest.target-size-bytes'],
    );
  const small = manifests.filter((manifest) => shareOf(manifest) <= 0.5);
  if (!options['commit.manifest-merge.enabled'] || small.length < options['commit.manifest.min-count-to-merge'])
    return [];
  const groups = Map.groupBy(small.slice(0, MAX_ROUND_FILES), (one) => `${one.content} ${one.partition_spec_id}`);
  return Array.from(groups.values(), (group) => takeUpTo(group, shareOf)).filter(({ length }) => length > 1);
}

/** Returns the first items whose shares add up to at most 1, but at least one item. */
function takeUpTo<Item>(items: readonly Item[], shareOf: (item: Item) => number): Item[] {
  let sum = 0;
  return items.filter((item, index) => {
    sum += shareOf(item);
    return index === 0 || sum <= 1;
  });
}

/**
 * Returns the oldest snapshots that no branch or tag retains. A snapshot's age counts from the time at which the next
 * one replaced it, because a query may have begun just before that.
 */
export function planExpiry(table: TableMetadata, options: TableOptions, nowMs: number): Snapshot[] {
  if (!options['gc.enabled']) return [];
  const maxAgeMs = options['history.expire.max-snapshot-age-ms'];
  const retained = new Set<Snapshot>();
  const reachable = new Set<Snapshot>();

  for (const ref of Object.values(table.refs)) {
    const history = [...ancestorsOf(table, ref['snapshot-id']).take(ref.type === 'tag' ? 1 : Number.POSITIVE_INFINITY)];
    const minCount = ref['min-snapshots-to-keep'] ?? options['history.expire.min-snapshots-to-keep'];
    const sinceMs = nowMs - (ref['max-snapshot-age-ms'] ?? maxAgeMs);
    for (const [index, snapshot] of history.entries()) {
      reachable.add(snapshot);
      if (index < Math.max(1, minCount) || history[index - 1]!['timestamp-ms'] >= sinceMs) retained.add(snapshot);
    }
  }

  return table.snapshots
    .filter((one) => !retained.has(one) && (reachable.has(one) || one['timestamp-ms'] < nowMs - maxAgeMs))
    .sort((a, b) => (a['sequence-number'] ?? 0) - (b['sequence-number'] ?? 0))
    .slice(0, MAX_EXPIRED);
}
