/**
 * Position delete files. The sink keeps at most one for each data file, and replaces it when more rows are deleted. In
 * memory, the deletes are a mask with a byte for each row.
 */
import { Content, type ContentFile, type ScannedFile } from '../core/manifest.ts';
import type { Column } from '../core/types.ts';
import type { TableView } from '../table/table-view.ts';
import { readColumns } from './content-reader.ts';
import { ContentWriter } from './content-writer.ts';

export const PATH_COLUMN: Column = { id: 2147483546, name: 'file_path', required: true, type: 'string' };
const POSITION_COLUMN: Column = { id: 2147483545, name: 'pos', required: true, type: 'long' };
const ROW_GROUP_LENGTH = 1 << 18;

export async function readDeletes(view: TableView, file: ScannedFile): Promise<Uint8Array> {
  const mask = new Uint8Array(file.record_count);
  for (const deletes of file.deletes) {
    const wanted = deletes.referenced_data_file == null ? [POSITION_COLUMN, PATH_COLUMN] : [POSITION_COLUMN];
    for await (const { columns } of readColumns(view, deletes, wanted)) {
      const [positions, paths] = columns;
      for (const [index, position] of positions!.entries())
        if (paths === undefined || paths[index] === file.file_path) mask[Number(position)] = 1;
    }
  }
  return mask;
}

export function writeDeletes(
  view: TableView,
  { specId, partition, file_path }: ContentFile,
  mask: Uint8Array,
): Promise<ContentFile> {
  const placement = { specId, partition, content: Content.positionDeletes, referenced_data_file: file_path };
  const writer = new ContentWriter(view, [PATH_COLUMN, POSITION_COLUMN], placement);
  for (let next = mask.indexOf(1); next >= 0; ) {
    const positions: bigint[] = [];
    for (; next >= 0 && positions.length < ROW_GROUP_LENGTH; next = mask.indexOf(1, next + 1))
      positions.push(BigInt(next));
    writer.appendColumns([positions.map(() => file_path), positions]);
  }
  return writer.store();
}
