/**
 * Buffers the records of one directory. They are uploaded as up to three objects: one for the values, one for the keys
 * and one for the headers.
 */
import { javaText } from '@skarab/connect-plugins/data';
import { type Data, type Schema, type SinkRecord, schemaOf } from '@skarab/connector';
import type { FileWriter, Format } from '../formats/format.ts';
import { findProjection } from '../formats/projection.ts';
import type { S3Settings } from '../s3-settings.ts';
import type { PlannedFile } from './plan.ts';

/**
 * The formats for values, keys and headers. The key format is undefined unless `store.kafka.keys` is set, and the
 * header format unless `store.kafka.headers` is set.
 */
export interface Formats {
  readonly value: Format;
  readonly key?: Format | undefined;
  readonly headers?: Format | undefined;
}

/** The encoded value, key or headers of one record. */
export interface EncodedPart {
  /** The suffix of the object's key, such as `.keys.avro`. */
  readonly suffix: string;
  readonly format: Format;
  readonly schema: Schema | undefined;
  readonly row: unknown;
}

/** The estimated memory of an empty file in bytes, so that many small files count towards the limit. */
const FILE_OVERHEAD = 1024;
const HEADERS = schemaOf.array(schemaOf.struct({ key: schemaOf.string(), value: schemaOf.string({ optional: true }) }));

/**
 * Encodes a record's value, and its key and headers if those are stored. A tombstone has no value part.
 *
 * @throws DataError
 */
export function encodeParts(record: SinkRecord, formats: Formats): EncodedPart[] {
  const parts: EncodedPart[] = [];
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
  /** The writers for values, keys and headers, by object key suffix. */
  readonly #writers = new Map<string, FileWriter>();
  readonly #valueSchema: Schema | undefined;
  readonly #keySchema: Schema | undefined;

  /** Creates a file with the key and value schemas of its first record. */
  constructor(directory: string, stem: string, { valueSchema, keySchema }: SinkRecord) {
    this.directory = directory;
    this.stem = stem;
    this.#valueSchema = valueSchema;
    this.#keySchema = keySchema;
  }

  get keys(): string[] {
    return Array.from(this.#writers.keys(), (suffix) => this.stem + suffix);
  }

  /** The memory used by the buffered data, in bytes. */
  get size(): number {
    let size = 0;
    for (const writer of this.#writers.values()) size += FILE_OVERHEAD + writer.size;
    return size;
  }

  /**
   * Projects a record to this file's schema. Returns undefined if the schemas are incompatible, so the file must be
   * rotated.
   */
  project(record: SinkRecord, settings: S3Settings): SinkRecord | undefined {
    if (settings['store.kafka.keys'] && !findProjection(record.keySchema, this.#keySchema, 'NONE')) return undefined;
    if (record.valueSchema === this.#valueSchema || record.value === null) return record;
    const project = findProjection(record.valueSchema, this.#valueSchema, settings['schema.compatibility']);
    return project && { ...record, valueSchema: this.#valueSchema, value: project(record.value) };
  }

  append(parts: readonly EncodedPart[]): void {
    for (const { suffix, format, schema, row } of parts) {
      if (!this.#writers.has(suffix)) this.#writers.set(suffix, format.open(schema));
      this.#writers.get(suffix)!.append(row);
    }
  }

  /** Returns each object's key with its writer. */
  objects(): [key: string, writer: FileWriter][] {
    return Array.from(this.#writers, ([suffix, writer]) => [this.stem + suffix, writer]);
  }
}
