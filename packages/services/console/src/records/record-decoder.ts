/** Turns the records of one topic into what a user may see. Filters get records only from here, so they cannot probe a masked field. */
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
import type { FilterRecord } from '../filter/record-group.ts';
import type { Cluster } from '../host/cluster.ts';
import { segment } from '../host/rest-service.ts';

type Part = 'key' | 'value';

/** Binary data may look as if each record named another schema. */
const MAX_UNKNOWN_SCHEMAS = 100;
const MAX_LISTED_HEADERS = 32;
/** It finds JSON that is broken, or within another text. */
const FIELD_OF_JSON = /"\s*:/;

const namesSchema = (record: ConsumerRecord, bytes: Buffer | null, isKey: boolean): boolean =>
  bytes !== null &&
  bytes.length <= MAX_DECODED_SIZE &&
  (record.header(schemaHeader(isKey)) != null || schemaIdOf(bytes) !== undefined);

export class RecordDecoder {
  readonly #registry: Cluster['registry'];
  readonly #masks: MaskedNames;
  readonly #isMasked: (name: string) => boolean;
  /** Why the registry has not supplied a schema, by its ID. */
  readonly #unknown = new Map<number | undefined, string>();
  readonly #subjects = new Map<string, Promise<boolean>>();
  /** Why the registry is not asked any more. */
  #outage: string | undefined;

  constructor(registry: Cluster['registry'], masks: MaskedNames) {
    this.#registry = registry;
    this.#masks = masks;
    this.#isMasked = maskTest(masks);
  }

  /** Returns whether a text that is in the shown record is also in its bytes, and the other way round. That makes a search much faster. */
  isVerbatim(record: ConsumerRecord): boolean {
    const { keyBytes, valueBytes, headers } = record;
    const mayBeCoded = (bytes: Buffer | null): boolean =>
      bytes !== null && (bytes[0] === 0 || bytes.length === 4 || bytes.length === 8);
    return !this.#hidesParts(record) && headers.length === 0 && !mayBeCoded(keyBytes) && !mayBeCoded(valueBytes);
  }

  /** Returns the stored bytes for a filter, whose thread guesses their format, or undefined if the record needs `decode` for a mask or a schema. */
  undecoded(record: ConsumerRecord): FilterRecord | undefined {
    const { partition, offset, timestamp, keyBytes: key, valueBytes: value } = record;
    if (this.#hidesParts(record) || namesSchema(record, key, true) || namesSchema(record, value, false))
      return undefined;
    const headers = record.headers.map(({ key: name, value }) => ({ name, value }));
    return { partition, offset, timestamp, key, value, headers };
  }

  /** Walk: console-search 5 — decodes a record through the registry or by a guess, and masks it. Without masks and schemas, only the records of the page need this. */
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

  /** Like `decode`, but with the stored bytes, unless they would show a masked field. */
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

  /** `mayHaveFields` says whether bytes that cannot be read might contain a masked field. */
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
    // The first byte of a long is usually 0, too.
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
      // The reason why a value does not fit its schema could quote a masked field, but `#masked` replaces this note.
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

/** Returns a record for a list. It keeps the last headers, because those of a dead letter are appended. */
export const briefly = (record: ShownRecord): ShownRecord => ({
  ...record,
  key: shortened(record.key),
  value: shortened(record.value),
  headers: record.headers
    .slice(-MAX_LISTED_HEADERS)
    .map(({ name, value }) => ({ name: beginningOf(name), value: shortened(value) })),
});
