/**
 * Decodes and masks the records of one topic. Filters get their records only from here, so a search cannot be used to
 * guess the value of a masked field.
 */
import { Buffer } from 'node:buffer';
import type { ConsumerRecord } from '@skarab/client';
import { type ProtoFiles, schemaHeader } from '@skarab/serde';
import type { Decoders, Field, ShownRecord } from '../api/records.ts';
import { hasConnectTrace, isConnectConfig, redactConnectConfig } from '../core/connect-configs.ts';
import { formerTopics } from '../core/dead-letter.ts';
import { decodeField } from '../core/decoders/decoders.ts';
import {
  beginningOf,
  guessField,
  hidden,
  isStructured,
  MAX_DECODED_SIZE,
  schemaIdOf,
  shortened,
} from '../core/fields.ts';
import { unescaped } from '../core/json-text.ts';
import { type MaskedNames, type Masks, maskJson, maskTest, mentionsMasked } from '../core/masks.ts';
import type { FilterRecord } from '../filter/record-batch.ts';
import { ConsoleError } from '../host/console-error.ts';
import type { SchemaDecoder } from './schema-decoder.ts';

type Part = 'key' | 'value';

interface Masking {
  readonly names: MaskedNames;
  isMasked(name: string): boolean;
}

const maskingOf = (names: MaskedNames): Masking => ({ names, isMasked: maskTest(names) });

const MAX_LISTED_HEADERS = 32;
/** Detects JSON that is malformed or embedded in other text, by the `":` after a key. */
const FIELD_OF_JSON = /"\s*:/;

const namesSchema = (record: ConsumerRecord, bytes: Buffer | null, isKey: boolean): boolean =>
  bytes !== null &&
  bytes.length <= MAX_DECODED_SIZE &&
  (record.header(schemaHeader(isKey)) != null || schemaIdOf(bytes) !== undefined);

export class RecordDecoder {
  readonly #schemas: SchemaDecoder;
  readonly #rules: Masks;
  readonly #masking: Masking;
  readonly #allMasks: MaskedNames;
  readonly #chosen: Decoders;
  readonly #protoFiles: ProtoFiles | undefined;

  /** @throws ConsoleError 403 if a decoder is chosen despite masks. It could show a masked field without its name. */
  constructor(
    schemas: SchemaDecoder,
    rules: Masks,
    topic: string,
    chosen: Decoders,
    protoFiles: ProtoFiles | undefined,
  ) {
    const masks = rules.of(topic);
    if (masks.size > 0 && (chosen.keyFormat ?? chosen.valueFormat) !== undefined)
      throw new ConsoleError(403, 'A topic with masked fields allows no choice of decoders.', 'Choose “Automatic”.');
    this.#schemas = schemas;
    this.#rules = rules;
    this.#masking = maskingOf(masks);
    this.#allMasks = rules.all;
    this.#chosen = chosen;
    this.#protoFiles = protoFiles;
  }

  /** Whether `decode` would only apply `guessField`. A filter may then work on the raw bytes, which is much faster. */
  isGuessed(record: ConsumerRecord): boolean {
    return (
      (this.#chosen.keyFormat ?? this.#chosen.valueFormat) === undefined &&
      !this.hidesParts(record) &&
      !namesSchema(record, record.keyBytes, true) &&
      !namesSchema(record, record.valueBytes, false)
    );
  }

  /**
   * Returns the record with its raw bytes for a CEL filter, whose thread guesses the format of the bytes. Returns
   * undefined if the record needs masking or a decoder. The caller must then use `decode`.
   */
  undecoded(record: ConsumerRecord): FilterRecord | undefined {
    const { partition, offset, timestamp, keyBytes: key, valueBytes: value } = record;
    if (!this.isGuessed(record)) return undefined;
    const headers = record.headers.map(({ key: name, value }) => ({ name, value }));
    return { partition, offset, timestamp, key, value, headers };
  }

  /**
   * Code path: console-search, step 5 — decodes a record with the schema registry or by guessing its format, and masks
   * it. Without masks and schemas, only the records on the page need this.
   */
  async decode(record: ConsumerRecord): Promise<ShownRecord> {
    const { partition, offset, timestamp } = record;
    const masking = this.#maskingOf(record);
    const headers = record.headers.map(({ key: name, value }) => ({ name, value: headerField(name, value, masking) }));
    return {
      partition,
      offset,
      timestamp,
      key: await this.#part(record, 'key', masking),
      value: await this.#part(record, 'value', masking),
      headers,
    };
  }

  /** Decodes one of the record's headers. */
  header(record: ConsumerRecord, name: string, bytes: Uint8Array | null): Field {
    return headerField(name, bytes, this.#maskingOf(record));
  }

  /** Like `decode`, but also includes the raw bytes, unless they could reveal a masked field. */
  async decodeWithBytes(record: ConsumerRecord): Promise<ShownRecord> {
    const shown = await this.decode(record);
    if (this.hidesParts(record)) return shown;
    const withBytes = (field: Field, bytes: Buffer | null): Field =>
      field.format === 'oversized' ? field : { ...field, base64: bytes?.toString('base64') };
    const headers = record.headers.map(({ key, value }) => ({ name: key, value: withBytes(guessField(value), value) }));
    return {
      ...shown,
      key: withBytes(shown.key, record.keyBytes),
      value: withBytes(shown.value, record.valueBytes),
      headers,
    };
  }

  /** Whether the stored bytes could reveal a masked field or a secret. */
  hidesParts(record: ConsumerRecord): boolean {
    return (
      this.#maskingOf(record).names.size > 0 ||
      isConnectConfig(record.keyBytes, record.valueBytes) ||
      this.#quotesMasked(record)
    );
  }

  /** A dead letter also has the masks of the topics from which it has come. */
  #maskingOf(record: ConsumerRecord): Masking {
    const own = this.#masking;
    if (own.names.size === this.#allMasks.size) return own;
    const names = formerTopics(record.headers).reduce<MaskedNames>(
      (all, topic) => all.union(this.#rules.of(topic)),
      own.names,
    );
    return names.size === own.names.size ? own : maskingOf(names);
  }

  /** Whether a record has a stack trace of Connect that names a field which is masked in any topic. */
  #quotesMasked({ keyBytes, valueBytes }: ConsumerRecord): boolean {
    return (
      this.#allMasks.size > 0 &&
      hasConnectTrace(keyBytes, valueBytes) &&
      mentionsMasked(unescaped(valueBytes!.toString()), maskTest(this.#allMasks))
    );
  }

  async #part(record: ConsumerRecord, part: Part, masking: Masking): Promise<Field> {
    const bytes = part === 'key' ? record.keyBytes : record.valueBytes;
    const chosen = this.#chosen[`${part}Format`];
    if (chosen !== undefined && !this.hidesParts(record)) return decodeField(bytes, chosen, this.#protoFiles);
    // A note from the registry could quote a masked field, but `masked` replaces the note in a masked topic.
    const field = namesSchema(record, bytes, part === 'key')
      ? await this.#schemas.decode(bytes!, record.header(schemaHeader(part === 'key')), `${record.topic}-${part}`)
      : guessField(bytes);
    if (part === 'value' && isConnectConfig(record.keyBytes, bytes)) {
      const note = 'Kafka Connect stores its secrets here. The page of the connector shows the other settings.';
      return field.format === 'json'
        ? masked({ ...field, text: redactConnectConfig(field.text), note }, true, masking)
        : hidden(field, note);
    }
    if (part === 'value' && this.#quotesMasked(record))
      return hidden(field, 'Its stack trace names a masked field. The page of the connector shows the rest.');
    if (part === 'key' && masking.names.has('key')) return hidden(field, 'It is masked.');
    return masked(field, part === 'value' || field.format === 'bytes' || field.note !== undefined, masking);
  }
}

function headerField(name: string, bytes: Uint8Array | null, masking: Masking): Field {
  const field = guessField(bytes && Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
  if (masking.isMasked(name)) return hidden(field, 'It is masked.');
  return masked(field, field.format === 'bytes' || field.format === 'oversized', masking);
}

/**
 * Masks the sensitive parts of a key, value or header. If it is not JSON, it is hidden completely whenever it might
 * contain a masked field. With `mayHaveFields`, anything that is not JSON is assumed to contain one.
 */
function masked(field: Field, mayHaveFields: boolean, { names, isMasked }: Masking): Field {
  if (names.size === 0) return field;
  const unreadable = hidden(field, 'This topic has masked fields, and the console cannot find them in this format.');
  if (!isStructured(field))
    return mayHaveFields || FIELD_OF_JSON.test(field.text) || mentionsMasked(field.text, isMasked) ? unreadable : field;
  try {
    return { ...field, text: maskJson(field.text, isMasked) };
  } catch {
    return unreadable;
  }
}

/** Shortens a record for search results. It keeps the last headers, because DLQ headers are appended at the end. */
export const toSearchResult = (record: ShownRecord): ShownRecord => ({
  ...record,
  key: shortened(record.key),
  value: shortened(record.value),
  ...(record.cells && { cells: record.cells.map((cell) => cell && beginningOf(cell)) }),
  headers: record.headers
    .slice(-MAX_LISTED_HEADERS)
    .map(({ name, value }) => ({ name: beginningOf(name), value: shortened(value) })),
});
