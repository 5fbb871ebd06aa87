/** Writes the manifests and the manifest list of a new snapshot. */
import { assert } from '@skarab/base';
import type { Properties } from '@skarab/connector';
import { MAX_MANIFEST_ENTRIES, planManifestMerge } from '../core/maintenance-plan.ts';
import {
  Content,
  type ContentFile,
  type LiveFile,
  liveCountOf,
  type Manifest,
  type ManifestEntry,
  Status,
  summarize,
} from '../core/manifest.ts';
import type { Snapshot, Update } from '../core/metadata.ts';
import { readEntries, readManifestList, writeManifest, writeManifestList } from '../files/manifest-files.ts';
import type { TableView } from './table-view.ts';

export interface SnapshotChange {
  readonly added: readonly ContentFile[];
  /** Files of the view's head. */
  readonly removed: readonly LiveFile[];
  /** Additions to the summary. Its operation follows from the files, unless it is given. */
  readonly summary?: Properties;
  /** Updates that take effect together with the snapshot. */
  readonly updates?: readonly Update[];
}

export interface WrittenSnapshot {
  readonly snapshot: Snapshot;
  /** The locations of all files that the snapshot needs, and its parent does not. */
  readonly newFiles: readonly string[];
}

export async function writeSnapshot(
  view: TableView,
  { added, removed, summary }: SnapshotChange,
): Promise<WrittenSnapshot> {
  const { head, metadata, context } = view;
  const id = Number(Buffer.from(context.random.bytes(8)).readBigUInt64LE() >> 11n);
  const inherited = (await readManifestList(view, head)).filter((manifest) => liveCountOf(manifest) > 0);
  const removedPaths = new Set(removed.map((file) => file.file_path));
  const touched = new Set(removed.map((file) => file.manifestPath));
  const rewritten = new Set([
    ...inherited.filter((one) => touched.has(one.manifest_path)),
    ...planManifestMerge(inherited, view.options).flat(),
  ]);

  const manifests: Manifest[] = [];
  const pending = new Map<string, ManifestEntry[]>();
  const append = async (entry: ManifestEntry): Promise<void> => {
    const kind = `${entry.data_file.specId} ${entry.data_file.content === Content.data}`;
    const entries = pending.get(kind) ?? [];
    pending.set(kind, entries);
    if (entries.length === MAX_MANIFEST_ENTRIES) manifests.push(await writeManifest(view, id, entries.splice(0)));
    entries.push(entry);
  };

  let removedCount = 0;
  for (const data_file of added) await append({ status: Status.added, snapshot_id: id, data_file });
  for (const manifest of rewritten)
    for (const entry of await readEntries(view, manifest)) {
      const isRemoved = removedPaths.has(entry.data_file.file_path);
      if (isRemoved) removedCount++;
      await append(
        isRemoved ? { ...entry, status: Status.deleted, snapshot_id: id } : { ...entry, status: Status.existing },
      );
    }
  for (const entries of pending.values()) manifests.push(await writeManifest(view, id, entries));
  assert(removedCount === removed.length, 'each removed file is in the parent snapshot once');

  const snapshot: Snapshot = {
    'sequence-number': view.nextSequenceNumber,
    'snapshot-id': id,
    'parent-snapshot-id': head?.['snapshot-id'],
    // Iceberg's Java library cannot load a table whose times go backwards.
    'timestamp-ms': Math.max(context.clock.nowMs(), metadata['last-updated-ms']),
    summary: {
      operation: operationOf(added, removed),
      ...summary,
      ...summarize(head && (head.summary ?? {}), added, removed),
    },
    'manifest-list': view.newLocation('metadata', '.avro', `snap-${id}-`),
    'schema-id': metadata['current-schema-id'],
  };
  await writeManifestList(view, snapshot, [...manifests, ...inherited.filter((one) => !rewritten.has(one))]);
  return {
    snapshot,
    newFiles: [
      snapshot['manifest-list'],
      ...manifests.map((one) => one.manifest_path),
      ...added.map((one) => one.file_path),
    ],
  };
}

function operationOf(added: readonly ContentFile[], removed: readonly ContentFile[]): string {
  const isData = ({ content }: ContentFile): boolean => content === Content.data;
  if (removed.length === 0 && added.every(isData)) return 'append';
  return added.some(isData) ? 'overwrite' : 'delete';
}
