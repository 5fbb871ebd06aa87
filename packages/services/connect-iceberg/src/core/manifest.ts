/** The entries of manifests and manifest lists, with the field names of the Iceberg table specification. */
import type { Buffer } from 'node:buffer';
import type { Properties } from '@skarab/connector';
import type { SnapshotId } from './metadata.ts';
import type { Partition } from './partitioning.ts';
import { tupleKey } from './scalars.ts';

export const Content = { data: 0, positionDeletes: 1, equalityDeletes: 2 } as const;
export const Status = { existing: 0, added: 1, deleted: 2 } as const;

type ByColumn<Value> = readonly { readonly key: number; readonly value: Value }[] | null | undefined;

export interface Metrics {
  readonly column_sizes?: ByColumn<number>;
  readonly value_counts?: ByColumn<number>;
  readonly null_value_counts?: ByColumn<number>;
  readonly nan_value_counts?: ByColumn<number>;
  readonly lower_bounds?: ByColumn<Buffer>;
  readonly upper_bounds?: ByColumn<Buffer>;
}

/** A data file or a delete file. */
export interface ContentFile extends Metrics {
  readonly specId: number;
  readonly partition: Partition;
  readonly content: number;
  readonly file_path: string;
  readonly file_format: string;
  readonly record_count: number;
  readonly file_size_in_bytes: number;
  readonly split_offsets?: readonly number[] | null;
  readonly sort_order_id?: number | null;
  readonly referenced_data_file?: string | null | undefined;
}

/** A new entry has no sequence numbers. It inherits that of its snapshot. */
export interface ManifestEntry {
  readonly status: number;
  readonly snapshot_id: SnapshotId;
  readonly sequence_number?: number;
  readonly file_sequence_number?: number | undefined;
  readonly data_file: ContentFile;
}

/** An entry of a manifest list. */
export interface Manifest {
  readonly manifest_path: string;
  readonly manifest_length: number;
  readonly partition_spec_id: number;
  /** 0 for data files, and 1 for delete files. */
  readonly content: number;
  readonly sequence_number: number;
  readonly min_sequence_number: number;
  readonly added_snapshot_id: SnapshotId;
  readonly added_files_count: number;
  readonly existing_files_count: number;
}

/** A file of a snapshot. */
export interface LiveFile extends ContentFile {
  readonly manifestPath: string;
  readonly sequenceNumber: number;
}

/** A data file, with the position delete files that may apply to it. */
export interface ScannedFile extends LiveFile {
  readonly deletes: readonly LiveFile[];
}

export const metricOf = <Value>(metric: ByColumn<Value>, id: number): Value | undefined =>
  metric?.find(({ key }) => key === id)?.value;

export const liveCountOf = (manifest: Manifest): number => manifest.added_files_count + manifest.existing_files_count;

export const partitionKeyOf = ({ specId, partition }: ContentFile): string => tupleKey([specId, ...partition]);

export const sumOf = <Item>(items: readonly Item[], count: (item: Item) => number): number =>
  items.reduce((sum, item) => sum + count(item), 0);

/** Returns the delete files that concern no other data file. */
export const ownDeletesOf = ({ deletes }: ScannedFile): LiveFile[] =>
  deletes.filter((one) => one.referenced_data_file != null);

const rowsIn = (content: number) => (file: ContentFile) => (file.content === content ? file.record_count : 0);

const COUNTERS: readonly (readonly [name: string, removed: string, count: (file: ContentFile) => number])[] = [
  ['data-files', 'deleted', ({ content }) => Number(content === Content.data)],
  ['delete-files', 'removed', ({ content }) => Number(content !== Content.data)],
  ['records', 'deleted', rowsIn(Content.data)],
  ['position-deletes', 'removed', rowsIn(Content.positionDeletes)],
  ['equality-deletes', 'removed', rowsIn(Content.equalityDeletes)],
  ['files-size', 'removed', (file) => file.file_size_in_bytes],
];

/**
 * Returns the counts of a snapshot's summary. Some engines answer `count(*)` from the totals, so a total that the
 * parent lacks stays unknown.
 */
export function summarize(
  parent: Properties | undefined,
  added: readonly ContentFile[],
  removed: readonly ContentFile[],
): Properties {
  const summary: Record<string, string> = {};
  for (const [name, verb, count] of COUNTERS) {
    const gained = sumOf(added, count);
    const lost = sumOf(removed, count);
    const total = (parent === undefined ? 0 : Number(parent[`total-${name}`])) + gained - lost;
    if (gained > 0) summary[`added-${name}`] = String(gained);
    if (lost > 0) summary[`${verb}-${name}`] = String(lost);
    if (total >= 0) summary[`total-${name}`] = String(total);
  }
  return summary;
}
