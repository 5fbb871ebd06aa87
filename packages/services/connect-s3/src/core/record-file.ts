/** The records of one directory in one plan: a file with their values, and those with their keys and headers. */
import { javaText } from '@skarab/connect-plugins/data';
import { type Data, type Schema, type SinkRecord, schemaOf } from '@skarab/connector';
import type { FileWriter, Format } from '../formats/format.ts';
import { projectionOf } from '../formats/projection.ts';
import type { S3Settings } from '../s3-settings.ts';
import type { PlannedFile } from './plan.ts';

/** The formats of the files. Keys and headers have none unless they are stored. */
export interface Formats {
  readonly value: Format;
  readonly key?: Format | undefined;
  readonly headers?: Format | undefined;
}

/** What a record adds to one file. */
export interface Part {
  /** The end of the file's name. */
  readonly suffix: string;
  readonly format: Format;
  readonly schema: Schema | undefined;
  readonly row: unknown;
}

/** An estimate of the memory of an empty file, so that many small files count too. */
const FILE_OVERHEAD = 1024;
const HEADERS = schemaOf.array(schemaOf.struct({ key: schemaOf.string(), value: schemaOf.string({ optional: true }) }));

/** Encodes a record for each of its files. A tombstone has no part for the values. Errors: `DataError`. */
export function partsOf(record: SinkRecord, formats: Formats): Part[] {
  const parts: Part[] = [];
  const add = (infix: string, format: Format, data: Data): number =>
    parts.push({ suffix: infix + format.extension, format, schema: data.schema, row: format.encode(data) });
  if (record.value !== null) add('', formats.value, { schema: record.valueSchema, value: record.value });
  if (formats.key !== undefined) add('.keys', formats.key, { schema: record.keySchema, value: record.key ?? null });
  if (formats.headers !== undefined) {
    const headers = record.headers ?? [];
    const value = headers.map((header) => ({
      key: header.name,
      value: header.value === null ? null : javaText(header),
    }));
    add('.headers', formats.headers, { schema: HEADERS, value });
  }
  return parts;
}

export class RecordFile implements PlannedFile {
  readonly directory: string;
  readonly stem: string;
  /** The writers by the ends of their names. */
  readonly #writers = new Map<string, FileWriter>();
  readonly #valueSchema: Schema | undefined;
  readonly #keySchema: Schema | undefined;

  /** The file takes the schemas of its first record. */
  constructor(directory: string, stem: string, { valueSchema, keySchema }: SinkRecord) {
    this.directory = directory;
    this.stem = stem;
    this.#valueSchema = valueSchema;
    this.#keySchema = keySchema;
  }

  get keys(): string[] {
    return Array.from(this.#writers.keys(), (suffix) => this.stem + suffix);
  }

  /** The memory that the files take, in bytes. */
  get size(): number {
    let size = 0;
    for (const writer of this.#writers.values()) size += FILE_OVERHEAD + writer.size;
    return size;
  }

  /** Returns the record with the schemas of this file, or undefined if it needs another file. */
  fitted(record: SinkRecord, settings: S3Settings): SinkRecord | undefined {
    if (settings['store.kafka.keys'] && !projectionOf(record.keySchema, this.#keySchema, 'NONE')) return undefined;
    if (record.valueSchema === this.#valueSchema || record.value === null) return record;
    const project = projectionOf(record.valueSchema, this.#valueSchema, settings['schema.compatibility']);
    return project && { ...record, valueSchema: this.#valueSchema, value: project(record.value) };
  }

  append(parts: readonly Part[]): void {
    for (const { suffix, format, schema, row } of parts) {
      if (!this.#writers.has(suffix)) this.#writers.set(suffix, format.open(schema));
      this.#writers.get(suffix)!.append(row);
    }
  }

  /** Returns the writers by the keys of their objects. */
  objects(): [key: string, writer: FileWriter][] {
    return Array.from(this.#writers, ([suffix, writer]) => [this.stem + suffix, writer]);
  }
}
