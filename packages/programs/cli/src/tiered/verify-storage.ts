/** Runs the comparison of `skarab verify-storage`, and prints its result. */
import type { ProgramContext } from '@skarab/command-line';
import { auditStore, OBJECTS_PER_SEGMENT, type StoreAudit } from '@skarab/tiered';
import { withInspection } from './inspection.ts';
import type { InspectionRequest } from './inspection-options.ts';

interface VerifyRequest extends InspectionRequest {
  readonly deletesOrphans: boolean;
  readonly isJson: boolean;
}

const MAX_FOREIGN_LINES = 10;

/** Resolves with the exit code. */
export function verifyStorage(request: VerifyRequest, context: ProgramContext): Promise<number> {
  const { stdout } = context;

  return withInspection(request, context, async ({ store, cluster, progress, signal }) => {
    const onListed = (done: number, total: number): void => progress.update('Listing the store', done, total);
    const onChecked = (done: number, total: number): void => progress.update('Reading manifests', done, total);
    const audit = await auditStore({ store, cluster, onListed, onChecked, signal });
    const orphans = [...new Map(audit.orphaned.map(({ segment }) => [segment.id, segment])).values()];
    for (const [index, segment] of request.deletesOrphans ? orphans.entries() : []) {
      progress.update('Deleting orphans', index, orphans.length);
      await store.delete({ ...segment, size: 0, customMetadata: null }, signal);
    }
    progress.clear();
    const isConsistent =
      audit.missing.length + audit.damaged.length + audit.gaps.length + audit.unlisted.length === 0 &&
      (request.deletesOrphans || audit.orphaned.length === 0);
    const result = { isConsistent, hasDeletedOrphans: request.deletesOrphans, ...audit };
    stdout.write(request.isJson ? `${JSON.stringify(result, null, 2)}\n` : textOf(audit, request.deletesOrphans));
    return isConsistent ? 0 : 1;
  });
}

function textOf(audit: StoreAudit, hasDeletedOrphans: boolean): string {
  const { segmentCount, segmentBytes, unfinishedCount, missing, damaged, orphaned, unlisted, foreign } = audit;
  const where = (one: StoreAudit['missing'][number]): string =>
    `${one.key} (${one.topic}-${one.partition}, offsets ${one.startOffset} to ${one.endOffset})`;

  const lines = [
    ...missing.map((one) => `missing   ${where(one)}`),
    ...damaged.map((one) => `damaged   ${where(one)}`),
    ...audit.gaps.map(
      (one) => `gap       ${one.topic}-${one.partition}, offsets ${one.startOffset} to ${one.endOffset}`,
    ),
    ...orphaned.map(({ key, size }) => `${hasDeletedOrphans ? 'deleted ' : 'orphaned'}  ${key} (${size} bytes)`),
    ...unlisted.map(({ key, size }) => `unlisted  ${key} (${size} bytes)`),
    ...foreign.slice(0, MAX_FOREIGN_LINES).map(({ key }) => `foreign   ${key}`),
    `Segments: ${segmentCount} finished, with ${segmentBytes} bytes; ${unfinishedCount} being copied or deleted.`,
    `Objects: ${missing.length} missing, ${orphaned.length} orphaned, ${unlisted.length} unlisted, ${foreign.length} of no topic of this cluster.`,
  ];

  if (missing.length > 0 && missing.length === segmentCount * OBJECTS_PER_SEGMENT)
    lines.push(
      'Every object is missing. Check that the properties name the bucket and the prefix that the brokers have used.',
    );
  else if (missing.length > 0)
    lines.push('Consumers stop at a missing object. Restore it, or skip its records with kafka-delete-records.sh.');

  if (damaged.length > 0)
    lines.push(`Damaged objects: ${damaged.length}. Restore them, or pass them over with kafka-delete-records.sh.`);
  if (audit.gaps.length > 0 && unlisted.length === 0)
    lines.push(
      'Consumers stop at a gap, which no segment has. Move their offsets past it with kafka-consumer-groups.sh, or give ' +
        'up all records before its end with kafka-delete-records.sh.',
    );

  if (orphaned.length > 0 && !hasDeletedOrphans)
    lines.push('Nothing refers to orphaned objects; --delete-orphans deletes them.');
  if (!audit.isMetadataWhole) lines.push('The metadata topic does not start at offset 0, so it may lack segments.');
  if (unlisted.length > 0)
    lines.push(
      'Unlisted objects may be the only copy of their records, and are kept. skarab rebuild-tiered lists them again.',
    );

  return `${lines.join('\n')}\n`;
}
