/** Lists the files of a snapshot, and matches data files with their deletes. */
import { PermanentError } from '@skarab/connector';
import {
  Content,
  type ContentFile,
  type LiveFile,
  metricOf,
  partitionKeyOf,
  type ScannedFile,
} from '../core/manifest.ts';
import { HAS_EQUALITY_DELETES } from '../core/table-properties.ts';
import { readEntries, readManifestList } from '../files/manifest-files.ts';
import { PATH_COLUMN } from '../files/position-deletes.ts';
import type { TableView } from './table-view.ts';

export interface Scan {
  readonly files: ScannedFile[];
  /** The delete files that apply to no data file, as another engine's compaction leaves them. */
  readonly dangling: LiveFile[];
}

/**
 * Returns the data files of the view's head that `isWanted` accepts. Only that function sees their metrics, because
 * those of a large table do not fit in memory.
 *
 * @throws PermanentError if the snapshot has equality deletes.
 */
export async function scanFiles(view: TableView, isWanted: (file: ScannedFile) => boolean): Promise<Scan> {
  const manifests = await readManifestList(view, view.head);
  const forEachFile = async (content: number, visit: (file: LiveFile) => void): Promise<void> => {
    for (const manifest of manifests.filter((one) => one.content === content))
      for (const { data_file, sequence_number } of await readEntries(view, manifest))
        visit({ ...data_file, manifestPath: manifest.manifest_path, sequenceNumber: sequence_number! });
  };

  const dangling = new Set<LiveFile>();
  await forEachFile(Content.positionDeletes, (file) => {
    if (file.content === Content.equalityDeletes)
      throw new PermanentError(`The table ${view.loaded.name} is not supported: ${HAS_EQUALITY_DELETES}`);
    dangling.add({ ...file, ...NO_METRICS, referenced_data_file: referencedFileOf(file) });
  });

  const byTarget = Map.groupBy(dangling, (file) => file.referenced_data_file ?? partitionKeyOf(file));
  const files: ScannedFile[] = [];
  await forEachFile(Content.data, (file) => {
    const candidates = [file.file_path, partitionKeyOf(file)].flatMap((target) => byTarget.get(target) ?? []);
    const deletes = candidates.filter(({ sequenceNumber }) => sequenceNumber >= file.sequenceNumber);
    for (const one of deletes) dangling.delete(one);
    if (isWanted({ ...file, deletes })) files.push({ ...file, ...NO_METRICS, deletes });
  });
  return { files, dangling: [...dangling] };
}

/** Returns a string that changes when the live rows of a file may have changed. */
export const stateOf = (file: ScannedFile): string =>
  [file, ...file.deletes]
    .map((one) => one.file_path)
    .sort()
    .join('\n');

const NO_METRICS = {
  column_sizes: null,
  value_counts: null,
  null_value_counts: null,
  nan_value_counts: null,
  lower_bounds: null,
  upper_bounds: null,
};

function referencedFileOf(file: ContentFile): string | undefined {
  const min = metricOf(file.lower_bounds, PATH_COLUMN.id);
  const max = metricOf(file.upper_bounds, PATH_COLUMN.id);
  return file.referenced_data_file ?? (min !== undefined && max?.equals(min) ? min.toString() : undefined);
}
