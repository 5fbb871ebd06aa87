/**
 * Writes and reads JsonConverter's `{"schema":…,"payload":…}` envelopes. The schema is often ten times as long as the
 * payload, so it is formatted and parsed only once, and then cached.
 */
import { Buffer, isUtf8 } from 'node:buffer';
import { type Data, DataError, perSchema, type Schema } from '@skarab/connector';
import { LruCache } from '../data/lru-cache.ts';
import { JsonCursor, notJson } from './json-cursor.ts';
import { type JsonReader, members } from './json-reader.ts';
import { parseSchema, schemaText } from './json-schema.ts';
import type { JsonWriter } from './json-writer.ts';

const NO_ENVELOPE =
  'JsonConverter with schemas.enable requires "schema" and "payload" fields and may not contain additional fields. ' +
  'If you are trying to deserialize plain JSON data, set schemas.enable=false in your converter configuration.';

interface KnownSchema {
  readonly schema: Schema | undefined;
  /** The bytes `{"schema":…,"payload":` that start a compact envelope with this schema. */
  readonly prefix: Buffer;
}

const prefixOf = (schema: string): string => ['{"schema":', schema, ',"payload":'].join('');

/**
 * Decodes UTF-8 bytes from `start` on, and returns a JSON cursor over them.
 *
 * @throws DataError
 */
export function createCursor(bytes: Buffer, start = 0): JsonCursor {
  const text = bytes.toString('utf8', start);
  if (text.includes('\ufffd') && !isUtf8(bytes)) throw notJson('the bytes are not UTF-8');
  return new JsonCursor(text.startsWith('\ufeff') ? text.slice(1) : text);
}

/**
 * Returns a function that writes a value in its envelope.
 *
 * @throws DataError
 */
export function envelopeWriter(writer: JsonWriter): (data: Data) => Buffer {
  const prefixes = perSchema((schema: Schema) => Buffer.from(prefixOf(schemaText(schema, writer))));
  const withoutSchema = Buffer.from(prefixOf('null'));
  return (data) => {
    const prefix = data.schema === undefined ? withoutSchema : prefixes(data.schema);
    const rest = `${writer.write(data)}}`;
    const bytes = Buffer.allocUnsafe(prefix.length + Buffer.byteLength(rest));
    bytes.set(prefix);
    bytes.write(rest, prefix.length);
    return bytes;
  };
}

/**
 * Reads envelopes. Schemas with identical JSON yield the same schema object.
 *
 * @throws DataError
 */
export class EnvelopeReader {
  readonly #reader: JsonReader;
  readonly #byText: LruCache<string, KnownSchema>;
  readonly #lastOfTopic: LruCache<string, KnownSchema>;

  constructor(reader: JsonReader, cacheSize: number) {
    this.#reader = reader;
    this.#byText = new LruCache(cacheSize);
    this.#lastOfTopic = new LruCache(cacheSize);
  }

  read(topic: string, bytes: Buffer): Data {
    const last = this.#lastOfTopic.get(topic);
    if (
      last !== undefined &&
      bytes.length > last.prefix.length &&
      last.prefix.compare(bytes, 0, last.prefix.length) === 0
    ) {
      const cursor = createCursor(bytes, last.prefix.length);
      const value = this.#reader.read(last.schema, cursor);
      if (cursor.takes('}')) return { schema: last.schema, value };
    }

    const cursor = createCursor(bytes);
    if (cursor.peek() !== 'OBJECT') throw new DataError(NO_ENVELOPE);

    const parts = new Map(members(cursor, () => cursor.skip())) as Map<string, string>;
    const text = parts.get('schema');
    const payload = parts.get('payload');
    if (parts.size !== 2 || text === undefined || payload === undefined) throw new DataError(NO_ENVELOPE);

    const known = this.#byText.get(text) ?? this.#learn(text);
    this.#lastOfTopic.set(topic, known);
    return { schema: known.schema, value: this.#reader.read(known.schema, new JsonCursor(payload)) };
  }

  #learn(slice: string): KnownSchema {
    // Copy the string, because a V8 slice would keep the whole record's JSON in memory.
    const text = Buffer.from(slice).toString();
    const known = { schema: parseSchema(text, this.#reader), prefix: Buffer.from(prefixOf(text)) };
    this.#byText.set(text, known);
    return known;
  }
}
