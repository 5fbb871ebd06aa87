/** Table metadata, and the updates that the sink makes. Source: Iceberg's table specification and REST catalog API. */
import type { Properties } from '@skarab/connector';
import { FIRST_PARTITION_ID, type PartitionSpec } from './partitioning.ts';
import { leavesOf, type TableSchema } from './types.ts';

/** A snapshot ID has 64 bits. It is a bigint exactly if a number cannot hold it, so `===` compares two. */
export type SnapshotId = number | bigint;

export interface Snapshot {
  readonly 'snapshot-id': SnapshotId;
  readonly 'parent-snapshot-id'?: SnapshotId | undefined;
  /** A snapshot from before an upgrade to format version 2 has none. */
  readonly 'sequence-number'?: number;
  readonly 'timestamp-ms': number;
  readonly 'manifest-list': string;
  readonly 'schema-id'?: number;
  readonly summary?: Properties;
}

interface SnapshotRef {
  readonly 'snapshot-id': SnapshotId;
  readonly type: 'branch' | 'tag';
  readonly 'min-snapshots-to-keep'?: number;
  readonly 'max-snapshot-age-ms'?: number;
}

type BySnapshot = readonly Pick<Snapshot, 'snapshot-id'>[];

/** The fields that the sink uses. It passes all others on unchanged. */
export interface TableMetadata {
  readonly 'format-version': number;
  readonly 'table-uuid': string;
  readonly location: string;
  readonly 'last-sequence-number': number;
  readonly 'last-updated-ms': number;
  readonly 'last-column-id': number;
  readonly 'current-schema-id': number;
  readonly schemas: readonly TableSchema[];
  readonly 'default-spec-id': number;
  readonly 'partition-specs': readonly PartitionSpec[];
  readonly properties: Properties;
  readonly 'current-snapshot-id'?: SnapshotId | null;
  readonly refs: Readonly<Record<string, SnapshotRef>>;
  readonly snapshots: readonly Snapshot[];
  readonly 'snapshot-log'?: readonly Pick<Snapshot, 'snapshot-id' | 'timestamp-ms'>[];
  readonly 'metadata-log'?: readonly { readonly 'metadata-file': string; readonly 'timestamp-ms': number }[];
  readonly statistics?: BySnapshot | undefined;
  readonly 'partition-statistics'?: BySnapshot | undefined;
}

export interface TableDefinition {
  readonly schema: TableSchema;
  readonly 'partition-spec': PartitionSpec;
  readonly properties: Properties;
}

export type Update =
  | { readonly action: 'add-schema'; readonly schema: TableSchema; readonly 'last-column-id': number }
  | { readonly action: 'set-current-schema'; readonly 'schema-id': -1 }
  | { readonly action: 'add-snapshot'; readonly snapshot: Snapshot }
  | ({ readonly action: 'set-snapshot-ref'; readonly 'ref-name': string } & SnapshotRef)
  | { readonly action: 'remove-snapshots'; readonly 'snapshot-ids': readonly SnapshotId[] }
  | { readonly action: 'set-properties'; readonly updates: Properties }
  | { readonly action: 'remove-properties'; readonly removals: readonly string[] };

/** Fills in the optional fields of parsed metadata. */
export function normalizeMetadata(parsed: TableMetadata): TableMetadata {
  const current = parsed['current-snapshot-id'] ?? -1;
  const main = current === -1 ? {} : { main: { 'snapshot-id': current, type: 'branch' as const } };
  const { properties, snapshots, refs } = parsed;
  return { ...parsed, properties: properties ?? {}, snapshots: snapshots ?? [], refs: { ...main, ...refs } };
}

export const currentSchema = (table: TableMetadata): TableSchema =>
  table.schemas.find((schema) => schema['schema-id'] === table['current-schema-id'])!;

export const specOf = (table: TableMetadata, id = table['default-spec-id']): PartitionSpec =>
  table['partition-specs'].find((spec) => spec['spec-id'] === id)!;

export const findSnapshot = (table: TableMetadata, id: SnapshotId | undefined): Snapshot | undefined =>
  table.snapshots.findLast((snapshot) => snapshot['snapshot-id'] === id);

/** Returns the latest snapshot of a branch. A new branch starts from `main`. */
export const headOf = (table: TableMetadata, branch: string): Snapshot | undefined =>
  findSnapshot(table, (table.refs[branch] ?? table.refs['main'])?.['snapshot-id']);

/** Yields a snapshot and those of its ancestors that have not expired. */
export function* ancestorsOf(table: TableMetadata, head: SnapshotId | undefined): Generator<Snapshot> {
  const byId = new Map<unknown, Snapshot>(table.snapshots.map((snapshot) => [snapshot['snapshot-id'], snapshot]));
  for (let next = byId.get(head); next !== undefined; next = byId.get(next['parent-snapshot-id'])) {
    byId.delete(next['snapshot-id']);
    yield next;
  }
}

export function createMetadata(definition: TableDefinition, uuid: string, location: string, nowMs: number) {
  const { schema, 'partition-spec': spec } = definition;
  const { 'format-version': _, ...properties } = definition.properties;
  return {
    'format-version': 2,
    'table-uuid': uuid,
    location,
    'last-sequence-number': 0,
    'last-updated-ms': nowMs,
    'last-column-id': Math.max(...leavesOf(schema.fields).map(({ id }) => id)),
    'current-schema-id': 0,
    schemas: [schema],
    'default-spec-id': 0,
    'partition-specs': [spec],
    'last-partition-id': FIRST_PARTITION_ID - 1 + spec.fields.length,
    'default-sort-order-id': 0,
    'sort-orders': [{ 'order-id': 0, fields: [] }],
    properties,
    'current-snapshot-id': -1,
    refs: {},
    snapshots: [],
  };
}

/** Does what a REST catalog does with an update. */
export function applyUpdate(table: TableMetadata, update: Update): TableMetadata {
  const log = table['snapshot-log'] ?? [];
  switch (update.action) {
    case 'add-schema':
      return { ...table, schemas: [...table.schemas, update.schema], 'last-column-id': update['last-column-id'] };
    case 'set-current-schema':
      return { ...table, 'current-schema-id': table.schemas.at(-1)!['schema-id'] };
    case 'add-snapshot': {
      const { snapshot } = update;
      return {
        ...table,
        snapshots: [...table.snapshots, snapshot],
        'last-sequence-number': snapshot['sequence-number']!,
      };
    }
    case 'set-snapshot-ref': {
      const { action: _, 'ref-name': name, ...ref } = update;
      const id = ref['snapshot-id'];
      const entry = { 'snapshot-id': id, 'timestamp-ms': findSnapshot(table, id)!['timestamp-ms'] };
      const ofMain = name === 'main' && { 'current-snapshot-id': id, 'snapshot-log': [...log, entry] };
      return { ...table, ...ofMain, refs: { ...table.refs, [name]: ref } };
    }
    case 'remove-snapshots': {
      const isKept = (one: BySnapshot[number]): boolean => !update['snapshot-ids'].includes(one['snapshot-id']);
      return {
        ...table,
        snapshots: table.snapshots.filter(isKept),
        // A gap in the log would make time travel return the wrong snapshot.
        'snapshot-log': log.slice(log.findLastIndex((entry) => !isKept(entry)) + 1),
        statistics: table.statistics?.filter(isKept),
        'partition-statistics': table['partition-statistics']?.filter(isKept),
      };
    }
    case 'set-properties':
      return { ...table, properties: { ...table.properties, ...update.updates } };
    case 'remove-properties': {
      const kept = Object.entries(table.properties).filter(([name]) => !update.removals.includes(name));
      return { ...table, properties: Object.fromEntries(kept) };
    }
  }
}
