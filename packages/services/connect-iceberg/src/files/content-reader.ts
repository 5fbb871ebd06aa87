/** Reads columns of a data file or a delete file. */
import { CorruptDataError, TimeSlice } from '@skarab/base';
import { PermanentError } from '@skarab/connector';
import { type ColumnBatch, ParquetFileReader, type RangeFilter } from '@skarab/data-files/parquet-reader';
import { isTransient } from '../catalog/catalog.ts';
import { readBackfills } from '../core/backfill.ts';
import type { ContentFile } from '../core/manifest.ts';
import { specOf } from '../core/metadata.ts';
import { applyNameMapping, nameMappingOf } from '../core/name-mapping.ts';
import { indexIn, valueDecoder } from '../core/parquet-columns.ts';
import type { Column } from '../core/types.ts';
import type { TableView } from '../table/table-view.ts';

/** Yields all rows, including deleted ones. */
export async function* readColumns(
  view: TableView,
  file: ContentFile,
  columns: readonly Column[],
  filter?: RangeFilter,
): AsyncGenerator<ColumnBatch> {
  const { file_path: path, file_format: format } = file;
  if (format.toUpperCase() !== 'PARQUET')
    throw new PermanentError(`${path} has the format ${format}. Rewrite it as Parquet with another engine.`);
  const reader = await ParquetFileReader.open(file.file_size_in_bytes, (position, size) =>
    view.storage.readRange(path, position, size),
  ).catch((error: Error) => {
    throw isTransient(error) ? error : unreadable(view, path, error);
  });
  if (reader.rowCount !== file.record_count)
    throw new CorruptDataError(`${path} has another number of rows than its manifest says`);

  const { nodes, decoders } = matchColumns(view, path, reader, columns);
  const present = nodes.filter((node) => node !== undefined);
  const constants = constantsOf(view, file, columns);
  const slice = new TimeSlice(view.context.clock);

  for await (const batch of reader.read(present, filter)) {
    const values = nodes.map((node, index) =>
      node === undefined
        ? new Array(batch.length).fill(constants[index])
        : batch.columns[present.indexOf(node)]!.map(decoders[index]!),
    );
    yield { ...batch, columns: values };
    if (slice.isOver) await slice.renew();
  }
}

function matchColumns(view: TableView, path: string, reader: ParquetFileReader, columns: readonly Column[]) {
  try {
    applyNameMapping(reader.columns, nameMappingOf(view.properties));
    const nodes = columns.map((column) => reader.columns[indexIn(reader.columns, column)]);
    return { nodes, decoders: nodes.map((node, index) => node && valueDecoder(columns[index]!.type, node)) };
  } catch (error) {
    throw unreadable(view, path, error as Error);
  }
}

const unreadable = ({ loaded }: TableView, path: string, { message }: Error): Error =>
  new PermanentError(`Cannot read ${path} of the table ${loaded.name}: ${message}`);

/** Returns the value of each column in case the file lacks it. An imported file may lack its partition columns. */
function constantsOf({ metadata, properties }: TableView, file: ContentFile, columns: readonly Column[]): unknown[] {
  const { fields } = specOf(metadata, file.specId);
  const backfills = readBackfills(columns, properties);
  return columns.map(({ id }) => {
    const index = fields.findIndex((field) => field['source-id'] === id && field.transform === 'identity');
    return index < 0 ? (backfills.get(id)?.value ?? null) : file.partition[index];
  });
}
