/**
 * Reads the physical values of a Parquet file.
 *
 * hyparquet turns decimals into doubles, microseconds into Dates, and map keys into strings. So it gets a schema
 * without annotations: a string is then its bytes, and a list or a map is a group with a repeated group in it. A group
 * is an object whose properties are the indexes of its children, so that any name is safe.
 */
import { Buffer } from 'node:buffer';
import { CorruptDataError } from '@skarab/base';
import { type FileMetaData, parquetMetadata, parquetSchema, type RowGroup, type SchemaTree } from 'hyparquet';
import { assembleNested } from 'hyparquet/src/assemble.js';
import { DEFAULT_PARSERS } from 'hyparquet/src/convert.js';
import { ColumnCursor, type ReadRange } from './column-cursor.ts';

export type { SchemaTree };

/** Consecutive rows. `position` is the index of the first one in the file. */
export interface ColumnBatch {
  readonly position: number;
  readonly length: number;
  readonly columns: unknown[][];
}

/** Returns whether a row group can have wanted rows, from the least and greatest value of an integer column. */
export type RangeFilter = (column: SchemaTree, min: number | bigint, max: number | bigint) => boolean;

/** This much of a file's end is read at once, so a small file takes one request. */
const TAIL_SIZE = 1 << 19;
const MAX_BATCH_LENGTH = 4096;

export class ParquetFileReader {
  /** The top-level columns, with their annotations. */
  readonly columns: readonly SchemaTree[];
  readonly rowCount: number;
  readonly #read: ReadRange;
  readonly #rowGroups: readonly RowGroup[];

  private constructor(read: ReadRange, metadata: FileMetaData) {
    this.columns = parquetSchema(metadata).children;
    this.rowCount = Number(metadata.num_rows);
    this.#read = read;
    this.#rowGroups = metadata.row_groups;
  }

  /** Reads the footer of a file that has `size` bytes. */
  static async open(size: number, readRange: ReadRange): Promise<ParquetFileReader> {
    const start = Math.max(0, size - TAIL_SIZE);
    const tail = await readRange(start, size - start);
    const read: ReadRange = async (position, count) =>
      position < start ? readRange(position, count) : tail.subarray(position - start, position - start + count);

    const trailer = Buffer.from(tail.subarray(-8));
    if (trailer.toString('latin1', 4) !== 'PAR1') throw new CorruptDataError('The file has no Parquet footer');
    const footerSize = Math.min(size, trailer.readUInt32LE() + 8);
    return new ParquetFileReader(read, parquetMetadata(await read(size - footerSize, footerSize)));
  }

  async *read(columns: readonly SchemaTree[], mayMatch?: RangeFilter): AsyncGenerator<ColumnBatch> {
    const allLeaves = this.columns.flatMap(pathsOf).map((path) => path.at(-1));
    const root = withoutAnnotations({ element: { name: '' }, children: [...columns], count: 0, path: [] }, []);
    const leaves = columns.flatMap(pathsOf).map((path) => path.at(-1)!);
    const paths = root.children.flatMap(pathsOf).map((path) => [root, ...path]);
    let position = 0;

    for (const group of this.#rowGroups) {
      const end = position + Number(group.num_rows);
      const chunks = leaves.map((leaf) => group.columns[allLeaves.indexOf(leaf)]!.meta_data!);
      const isSkipped = leaves.some((leaf, i) => {
        const { min_value: min, max_value: max } = chunks[i]!.statistics ?? {};
        return (
          isInteger(leaf) && min != null && max != null && mayMatch?.(leaf, min as bigint, max as bigint) === false
        );
      });
      if (isSkipped) position = end;

      const cursors = chunks.map((chunk, i) => new ColumnCursor(this.#read, chunk, paths[i]!));
      while (position < end) {
        const counts = await Promise.all(cursors.map((cursor) => cursor.advance()));
        const length = Math.min(MAX_BATCH_LENGTH, end - position, ...counts);
        if (length === 0) throw new CorruptDataError('A Parquet column has fewer rows than its row group');

        const values = new Map(cursors.map((cursor, i) => [paths[i]!.at(-1)!.path.join('.'), cursor.take(length)]));
        for (const column of root.children) assembleNested(values, column, DEFAULT_PARSERS);
        yield { position, length, columns: root.children.map(({ element }) => values.get(element.name)!) };
        position += length;
      }
    }
  }
}

const isInteger = ({ element: { type, converted_type, logical_type } }: SchemaTree): boolean =>
  (type === 'INT32' || type === 'INT64') && converted_type === undefined && logical_type === undefined;

/** Returns the path from a node to each of its leaves. */
const pathsOf = (node: SchemaTree): SchemaTree[][] =>
  node.children.length === 0 ? [[node]] : node.children.flatMap(pathsOf).map((path) => [node, ...path]);

function withoutAnnotations({ element, children, count }: SchemaTree, path: string[]): SchemaTree {
  const { converted_type: _converted, logical_type: _logical, ...plain } = element;
  return {
    element: { ...plain, name: path.at(-1) ?? '' },
    children: children.map((child, index) => withoutAnnotations(child, [...path, String(index)])),
    count,
    path,
  };
}
