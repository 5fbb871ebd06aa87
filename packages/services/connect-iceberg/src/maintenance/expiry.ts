/**
 * Expires snapshots, and deletes the files that only they needed.
 *
 * A file is deleted only if an expired snapshot names it, the catalog has confirmed the expiry, and every remaining
 * snapshot of every branch and tag has been read without finding it. The sink never lists a directory to find garbage:
 * an unknown file may belong to a commit that is still in flight.
 */
import { TimeSlice } from '@skarab/base';
import { canonicalOf, isInside } from '../core/location.ts';
import { MAX_EXPIRED, planExpiry } from '../core/maintenance-plan.ts';
import type { Manifest } from '../core/manifest.ts';
import { findSnapshot, type Snapshot } from '../core/metadata.ts';
import { readEntries, readManifestList } from '../files/manifest-files.ts';
import type { Table } from '../table/table.ts';
import type { TableView } from '../table/table-view.ts';

/** The proof reads all remaining snapshots. So expiry waits for a tenth of them, or until one is this much overdue. */
const MAX_DELAY_MS = 3_600_000;
const CONCURRENT_DELETES = 8;

/** Returns the number of expired snapshots. */
export async function expireSnapshots(table: Table, view: TableView): Promise<number> {
  const nowMs = view.context.clock.nowMs();
  const planFor = ({ metadata, options }: TableView, atMs = nowMs) => planExpiry(metadata, options, atMs);
  const planned = planFor(view);
  const isWorthwhile = planned.length >= Math.min(MAX_EXPIRED, view.metadata.snapshots.length / 10);
  if (planned.length === 0 || (!isWorthwhile && planFor(view, nowMs - MAX_DELAY_MS).length === 0)) return 0;

  const ids = new Set(planned.map((snapshot) => snapshot['snapshot-id']));
  let requested: Snapshot[] = [];
  const after = await table.update(view.uuid, (latest) => {
    const remaining = planFor(latest).filter((snapshot) => ids.has(snapshot['snapshot-id']));
    if (remaining.length === 0) return [];
    requested = remaining;
    return [{ action: 'remove-snapshots', 'snapshot-ids': remaining.map((snapshot) => snapshot['snapshot-id']) }];
  });

  const expired = requested.filter((snapshot) => findSnapshot(after.metadata, snapshot['snapshot-id']) === undefined);
  // A file elsewhere was imported, and may belong to another table too.
  const directories = [after.metadata.location, after.directoryOf('data'), after.directoryOf('metadata')];
  const unused = (await findUnusedFiles(after, expired)).filter((file) =>
    directories.some((one) => isInside(file, one)),
  );
  while (unused.length > 0)
    await Promise.all(unused.splice(0, CONCURRENT_DELETES).map((file) => after.storage.delete(file)));
  return expired.length;
}

async function findUnusedFiles(view: TableView, expired: readonly Snapshot[]): Promise<string[]> {
  const slice = new TimeSlice(view.context.clock);
  const unused = new Map<string, string>();
  const manifestsOf = async (snapshots: readonly Snapshot[]): Promise<Map<string, Manifest>> => {
    const manifests = new Map<string, Manifest>();
    for (const snapshot of snapshots) {
      for (const manifest of await readManifestList(view, snapshot)) manifests.set(manifest.manifest_path, manifest);
      if (slice.isOver) await slice.renew();
    }
    return manifests;
  };
  const visitFiles = async (
    snapshots: readonly Snapshot[],
    manifests: Iterable<Manifest>,
    visit: (file: string) => void,
  ) => {
    for (const manifest of manifests) {
      for (const entry of await readEntries(view, manifest)) visit(entry.data_file.file_path);
      visit(manifest.manifest_path);
      if (slice.isOver) await slice.renew();
    }
    for (const snapshot of snapshots) visit(snapshot['manifest-list']);
  };

  const { snapshots } = view.metadata;
  const old = await manifestsOf(expired);
  const kept = await manifestsOf(snapshots);
  const replaced = old.values().filter((manifest) => !kept.has(manifest.manifest_path));
  await visitFiles(expired, replaced, (file) => unused.set(canonicalOf(file), file));
  await visitFiles(snapshots, kept.values(), (file) => unused.delete(canonicalOf(file)));
  return [...unused.values()];
}
