/**
 * Decodes and masks the records of one topic. Filters get their records only from here, so a search cannot be used to
 * guess the value of a masked field.
 */
import type { Buffer } from 'node:buffer';
import type { ConsumerRecord } from '@skarab/client';
import { RegistryError, schemaHeader } from '@skarab/serde';
import type { Field, ShownRecord } from '../api/records.ts';
import { isConnectConfig, redactConnectConfig } from '../core/connect-configs.ts';
import {
  beginningOf,
  guessField,
  hidden,
  isStructured,
  MAX_DECODED_SIZE,
  schemaIdOf,
  shortened,
} from '../core/fields.ts';
import { type MaskedNames, maskJson, maskTest, mentionsMasked } from '../core/masks.ts';
import type { FilterRecord } from '../filter/record-batch.ts';
import type { Cluster } from '../host/cluster.ts';
import { segment } from '../host/rest-service.ts';

type Part = 'key' | 'value';

/**
 * The maximum number of unknown schema IDs to cache. In arbitrary binary data, every record can seem to have a
 * different schema ID.
 */
const MAX_UNKNOWN_SCHEMAS = 100;
const MAX_LISTED_HEADERS = 32;
/** Detects JSON that is malformed or embedded in other text, by the `":` after a key. */
const FIELD_OF_JSON = /"\s*:/;

const namesSchema = (record: ConsumerRecord, bytes: Buffer | null, isKey: boolean): boolean =>
  bytes !== null &&
  bytes.length <= MAX_DECODED_SIZE &&
  (record.header(schemaHeader(isKey)) != null || schemaIdOf(bytes) !== undefined);

export class RecordDecoder {
  readonly #registry: Cluster['registry'];
  readonly #masks: MaskedNames;
  readonly #isMasked: (name: string) => boolean;
  /** Maps each schema ID that the registry does not know to the registry's error message. */
  readonly #unknown = new Map<number | undefined, string>();
  readonly #subjects = new Map<string, Promise<boolean>>();
  /** The error message of a registry failure. Once it is set, this decoder stops asking the registry. */
  #outage: string | undefined;

  constructor(registry: Cluster['registry'], masks: MaskedNames) {
    this.#registry = registry;
    this.#masks = masks;
    this.#isMasked = maskTest(masks);
  }

  /**
   * Whether a text search may run on the record's raw bytes, because decoding and masking would not change the result.
   * That is much faster than decoding.
   */
  isVerbatim(record: ConsumerRecord): boolean {
    const { keyBytes, valueBytes, headers } = record;
    const mayBeCoded = (bytes: Buffer | null): boolean =>
      bytes !== null && (bytes[0] === 0 || bytes.length === 4 || bytes.length === 8);
    return !this.#hidesParts(record) && headers.length === 0 && !mayBeCoded(keyBytes) && !mayBeCoded(valueBytes);
  }

  /**
   * Returns the record with its raw bytes for a CEL filter, whose thread guesses the format of the bytes. Returns
   * undefined if the record needs masking or a schema. The caller must then use `decode`.
   */
  undecoded(record: ConsumerRecord): FilterRecord | undefined {
    const { partition, offset, timestamp, keyBytes: key, valueBytes: value } = record;
    if (this.#hidesParts(record) || namesSchema(record, key, true) || namesSchema(record, value, false))
      return undefined;
    const headers = record.headers.map(({ key: name, value }) => ({ name, value }));
    return { partition, offset, timestamp, key, value, headers };
  }

  /**
   * Code path: console-search, step 5 — decodes a record with the schema registry or by guessing its format, and masks
   * it. Without masks and schemas, only the records on the page need this.
   */
  async decode(record: ConsumerRecord): Promise<ShownRecord> {
    const { partition, offset, timestamp } = record;
    const headers = record.headers.map(({ key: name, value }) => {
      const field = guessField(value);
      return {
        name,
        value: this.#isMasked(name) ? hidden(field, 'It is masked.') : this.#masked(field, false),
      };
    });
    return {
      partition,
      offset,
      timestamp,
      key: await this.#part(record, 'key'),
      value: await this.#part(record, 'value'),
      headers,
    };
  }

  /** Like `decode`, but also includes the raw bytes, unless they could reveal a masked field. */
  async decodeWithBytes(record: ConsumerRecord): Promise<ShownRecord> {
    const shown = await this.decode(record);
    if (this.#hidesParts(record)) return shown;
    const withBytes = (field: Field, bytes: Buffer | null): Field =>
      field.format === 'hidden' ? field : { ...field, base64: bytes?.toString('base64') };
    const headers = record.headers.map(({ key, value }) => ({ name: key, value: withBytes(guessField(value), value) }));
    return {
      ...shown,
      key: withBytes(shown.key, record.keyBytes),
      value: withBytes(shown.value, record.valueBytes),
      headers,
    };
  }

  #hidesParts({ keyBytes, valueBytes }: ConsumerRecord): boolean {
    return this.#masks.size > 0 || isConnectConfig(keyBytes, valueBytes);
  }

  async #part(record: ConsumerRecord, part: Part): Promise<Field> {
    const bytes = part === 'key' ? record.keyBytes : record.valueBytes;
    const field = namesSchema(record, bytes, part === 'key')
      ? await this.#withSchema(bytes!, record.header(schemaHeader(part === 'key')), `${record.topic}-${part}`)
      : guessField(bytes);
    if (part === 'value' && isConnectConfig(record.keyBytes, bytes)) {
      const note = 'Kafka Connect stores its secrets here. The page of the connector shows the other settings.';
      return field.format === 'json'
        ? this.#masked({ ...field, text: redactConnectConfig(field.text), note }, true)
        : hidden(field, note);
    }
    if (part === 'key' && this.#masks.has('key')) return hidden(field, 'It is masked.');
    return this.#masked(field, part === 'value' || field.format === 'bytes' || field.note !== undefined);
  }

  /**
   * Masks the sensitive parts of a key, value or header. If it is not JSON, it is hidden completely whenever it might
   * contain a masked field. With `mayHaveFields`, anything that is not JSON is assumed to contain one.
   */
  #masked(field: Field, mayHaveFields: boolean): Field {
    if (this.#masks.size === 0) return field;
    const unreadable = hidden(field, 'This topic has masked fields, and the console cannot find them in this format.');
    if (!isStructured(field))
      return mayHaveFields || FIELD_OF_JSON.test(field.text) || mentionsMasked(field.text, this.#isMasked)
        ? unreadable
        : field;
    try {
      return { ...field, text: maskJson(field.text, this.#isMasked) };
    } catch {
      return unreadable;
    }
  }

  async #withSchema(bytes: Buffer, header: Buffer | null | undefined, subject: string): Promise<Field> {
    const id = header == null ? schemaIdOf(bytes) : undefined;
    // Like the schema registry's wire format, an 8-byte long usually starts with a zero byte. So assume a schema only
    // if the subject exists.
    if (header == null && bytes.length === 8 && !(await this.#exists(subject))) return guessField(bytes);
    if (this.#registry === undefined)
      return { ...guessField(bytes), note: 'It seems to name a schema. Set schema.registry.url to decode it.' };

    const known = this.#unknown.get(id) ?? this.#outage;
    if (known !== undefined) return { ...guessField(bytes), note: known };

    try {
      return {
        format: 'schema',
        text: JSON.stringify(await this.#registry.codec.read(bytes, header, subject)),
        size: bytes.length,
      };
    } catch (error) {
      // This error message could quote a masked field, but `#masked` replaces the note in a masked topic.
      const note = (error as Error).message;
      if (error instanceof RegistryError && error.status === 404 && this.#unknown.size < MAX_UNKNOWN_SCHEMAS)
        this.#unknown.set(id, note);
      else if (error instanceof RegistryError) this.#outage = note;
      return { ...guessField(bytes), note };
    }
  }

  #exists(subject: string): Promise<boolean> {
    const lookUp = async () =>
      (await this.#registry?.client.call('GET', `/subjects/${segment(subject)}/versions`)) !== undefined;
    if (!this.#subjects.has(subject))
      this.#subjects.set(
        subject,
        lookUp().catch(() => false),
      );
    return this.#subjects.get(subject)!;
  }
}

/** Shortens a record for search results. It keeps the last headers, because DLQ headers are appended at the end. */
export const toSearchResult = (record: ShownRecord): ShownRecord => ({
  ...record,
  key: shortened(record.key),
  value: shortened(record.value),
  headers: record.headers
    .slice(-MAX_LISTED_HEADERS)
    .map(({ name, value }) => ({ name: beginningOf(name), value: shortened(value) })),
});
