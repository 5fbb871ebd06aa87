/**
 * Rewrites small files, files with many deleted rows, and files that lack a column with a backfill value.
 *
 * Upserts continue meanwhile, and may delete a row that has already been copied. Ignoring that would bring the row
 * back, and giving up would never compact a busy table. So the commit translates such deletes to positions in the new
 * file.
 */
import { readBackfills } from '../core/backfill.ts';
import { hasManyDeletes, isSmall, MAX_ROUND_FILES, MAX_ROUND_SIZE, planCompaction } from '../core/maintenance-plan.ts';
import {
  Content,
  type ContentFile,
  type LiveFile,
  metricOf,
  ownDeletesOf,
  type ScannedFile,
} from '../core/manifest.ts';
import { currentSchema } from '../core/metadata.ts';
import { leavesOf, type Row } from '../core/types.ts';
import { readColumns } from '../files/content-reader.ts';
import { ContentWriter } from '../files/content-writer.ts';
import { readDeletes, writeDeletes } from '../files/position-deletes.ts';
import { ObsoleteError, type Table } from '../table/table.ts';
import { scanFiles, stateOf } from '../table/table-scan.ts';
import type { TableView } from '../table/table-view.ts';

interface Rewrite {
  readonly inputs: readonly ScannedFile[];
  readonly output: ContentFile;
}

/** Returns undefined if there is nothing to do. Without `optimizes`, it plans only backfills. */
export async function planRound(view: TableView, optimizes: boolean) {
  const { fields } = currentSchema(view.metadata);
  const backfills = readBackfills(fields, view.properties);
  const filled = leavesOf(fields.filter(({ id }) => backfills.has(id)));
  if (!optimizes && filled.length === 0) return undefined;

  const targetSize = optimizes ? Math.min(view.options['write.target-file-size-bytes'], MAX_ROUND_SIZE) : 0;
  const unfilled = new Set<string>();
  const mustRewrite = (file: ScannedFile): boolean =>
    unfilled.has(file.file_path) || (optimizes && hasManyDeletes(file));
  const { files, dangling } = await scanFiles(view, (file) => {
    if (file.file_format.toUpperCase() !== 'PARQUET') return false;
    if (filled.some(({ id }) => metricOf(file.value_counts, id) === undefined)) unfilled.add(file.file_path);
    return mustRewrite(file) || isSmall(file, targetSize);
  });

  const groups = planCompaction(files, targetSize, mustRewrite);
  return groups.length > 0 || (optimizes && dangling.length > 0) ? { groups, backfillCount: unfilled.size } : undefined;
}

/** Replaces each group by one file, and returns the number of replaced files. */
export async function compact(table: Table, view: TableView, groups: readonly ScannedFile[][]): Promise<number> {
  const rewrites = await rewriteGroups(view, groups);
  const written = rewrites.map(({ output }) => output.file_path);
  const paths = new Set(groups.flat().map((file) => file.file_path));
  let replacedCount = 0;

  await table.commit(view.uuid, written, async (latest) => {
    const { files, dangling } = await scanFiles(latest, (file) => paths.has(file.file_path));
    const current = new Map(files.map((file) => [file.file_path, file]));
    const added: ContentFile[] = [];
    const removed: LiveFile[] = dangling.slice(0, MAX_ROUND_FILES);
    replacedCount = 0;

    for (const rewrite of rewrites) {
      const inputs = rewrite.inputs.flatMap((file) => current.get(file.file_path) ?? []);
      const mask = await translateDeletes(latest, rewrite, current);
      if (inputs.length === 0 || mask === undefined) continue;
      replacedCount += inputs.length;
      removed.push(...inputs, ...inputs.flatMap(ownDeletesOf));
      if (!mask.includes(0)) continue;
      added.push(rewrite.output);
      if (!mask.includes(1)) continue;
      added.push(await writeDeletes(latest, rewrite.output, mask));
      written.push(added.at(-1)!.file_path);
    }

    if (removed.length === 0) throw new ObsoleteError('Another writer has replaced the files');
    return { added, removed, summary: { operation: 'replace' } };
  });
  return replacedCount;
}

async function rewriteGroups(view: TableView, groups: readonly ScannedFile[][]): Promise<Rewrite[]> {
  const rewrites: Rewrite[] = [];
  try {
    for (const inputs of groups) {
      const { specId, partition } = inputs[0]!;
      const writer = new ContentWriter(view, currentSchema(view.metadata).fields, {
        specId,
        partition,
        content: Content.data,
      });
      rewrites.push({ inputs, output: await writer.store(readLiveRows(view, inputs)) });
    }
    return rewrites;
  } catch (error) {
    // An unreadable file fails every round, and each would leave its other results behind.
    await Promise.allSettled(rewrites.map(({ output }) => view.storage.delete(output.file_path)));
    throw error;
  }
}

async function* readLiveRows(view: TableView, files: readonly ScannedFile[]): AsyncGenerator<Row[]> {
  for (const file of files) {
    const mask = await readDeletes(view, file);
    for await (const { position, length, columns } of readColumns(view, file, currentSchema(view.metadata).fields)) {
      const rows: Row[] = [];
      for (let index = 0; index < length; index++)
        if (!mask[position + index]) rows.push(columns.map((column) => column[index]));
      yield rows;
    }
  }
}

/**
 * Returns the mask of the copied rows that are no longer live in their input. That includes all rows of an input that
 * is gone, whether they were deleted or moved. Returns undefined if a rollback has restored a row that was not copied.
 */
async function translateDeletes(
  view: TableView,
  { inputs, output }: Rewrite,
  current: ReadonlyMap<string, ScannedFile>,
): Promise<Uint8Array | undefined> {
  const mask = new Uint8Array(output.record_count);
  const latest = inputs.map((file) => current.get(file.file_path));
  if (latest.every((file, index) => file !== undefined && stateOf(file) === stateOf(inputs[index]!))) return mask;

  let position = 0;
  for (const [index, file] of latest.entries()) {
    const before = await readDeletes(view, inputs[index]!);
    const after = file && (await readDeletes(view, file));
    for (let row = 0; row < before.length; row++) {
      if (before[row] === 0) mask[position++] = after?.[row] ?? 1;
      else if (after?.[row] === 0) return undefined;
    }
  }
  return mask;
}
