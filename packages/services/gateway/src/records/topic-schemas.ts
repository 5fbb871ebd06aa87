/**
 * Converts between JSON and a topic's schemas, which are the latest versions of the subjects TOPIC-key and TOPIC-value.
 * The `/v1` API converts in both directions. The gRPC API only converts the records that it produces.
 */
import { Buffer, isUtf8 } from 'node:buffer';
import { type Clock, mapSliced, withDeadline } from '@skarab/base';
import type { ConsumerRecord } from '@skarab/client';
import { HttpError } from '@skarab/http';
import {
  JsonCodec,
  type JsonWriter,
  parseExactJson,
  type RegisteredSchema,
  RegistryError,
  type SchemaRegistry,
  schemaHeader,
} from '@skarab/serde';
import { MAX_JSON_BYTES } from '../requests/json-body.ts';
import { withinJsonLimits } from '../requests/json-limits.ts';
import { packRecord } from './packed-record.ts';
import { isJson } from './record-json.ts';
import type { RecordToWrite } from './record-to-write.ts';

type Part = 'key' | 'value';
type Field = string | Uint8Array | null | undefined;

interface Lookup {
  /** The subject's latest schema, or undefined if the subject does not exist. */
  readonly schema: Promise<RegisteredSchema | undefined>;
  /** The monotonic time at which this result expires. It is infinite while the lookup is pending. */
  untilMs: number;
}

/**
 * How long a lookup is cached. So after a topic gets its first schema, records may still be produced without validation
 * for this long.
 */
const LOOKUP_MS = 1000;
/** How long a request waits for the registry before it falls back on an earlier result. */
const REGISTRY_WAIT_MS = 500;
const MAX_LOOKUPS = 10_000;
/** The size of the magic byte and the schema ID that precede a serialized value. */
const PREFIX_SIZE = 5;
/**
 * Kafka's LongSerializer writes 8 bytes. The first is usually 0, so a plain long looks as if it began with the magic
 * byte.
 */
const LONG_SIZE = 8;

export class TopicSchemas {
  readonly #registry: SchemaRegistry;
  readonly #codec: JsonCodec;
  readonly #clock: Clock;
  /** The cached lookups by subject, oldest first. */
  readonly #lookups = new Map<string, Lookup>();
  /**
   * The requests to the registry that are in flight, by subject. A slow request may outlast the lookup that sent it.
   */
  readonly #requests = new Map<string, Promise<RegisteredSchema | undefined>>();

  constructor(registry: SchemaRegistry, clock: Clock) {
    this.#registry = registry;
    this.#codec = new JsonCodec(registry, { isReadable: true });
    this.#clock = clock;
  }

  /**
   * Serializes the JSON in the records with the topic's schemas. Returns the same array if the topic has no schemas. It
   * awaits `checkPermission` before it contacts the registry or uses a schema.
   *
   * Code path: gateway-request, step 6 — serializes JSON with the topic's schemas, if the gateway has a registry and
   * the topic has schemas.
   *
   * @throws HttpError 422 if a key or value does not match its schema.
   * @throws HttpError 503 if it is unknown whether the topic has a schema.
   */
  async encode(
    topic: string,
    records: readonly RecordToWrite[],
    checkPermission: () => Promise<void>,
  ): Promise<readonly RecordToWrite[]> {
    const hasKeys = records.some(({ key }) => key != null);
    const subjects = [hasKeys ? `${topic}-key` : undefined, `${topic}-value`];
    const isKnown = subjects.every((subject) => subject === undefined || this.#recent(subject) !== undefined);
    if (!isKnown) await checkPermission();

    const schemas = await Promise.all(
      subjects.map((subject) => (subject === undefined ? undefined : this.#latest(subject))),
    );
    if (schemas.every((schema) => schema === undefined)) return records;
    if (isKnown) await checkPermission();
    const [writeKey, writeValue] = await Promise.all(schemas.map((schema) => schema && this.#codec.writer(schema)));

    return mapSliced(this.#clock, records, (record, index) => {
      const encoded = (part: Part, write: JsonWriter | undefined): Field => {
        try {
          return write === undefined ? record[part] : encodeField(record, part, write);
        } catch (error) {
          const which = records.length === 1 ? `the ${part}` : `the ${part} of record ${index}`;
          const { message } = ((error as Error).cause ?? error) as Error;
          throw new HttpError(422, `${which} does not fit the schema of the subject ${topic}-${part}: ${message}`);
        }
      };
      return { ...record, key: encoded('key', writeKey), value: encoded('value', writeValue) ?? null };
    });
  }

  /** Returns the key or value as JSON. Returns undefined if the record names no schema for it, or if decoding fails. */
  async decode(record: ConsumerRecord, part: Part): Promise<string | undefined> {
    const bytes = part === 'key' ? record.keyBytes : record.valueBytes;
    const header = record.header(schemaHeader(part === 'key'));
    if (bytes === null || (header == null && !hasPrefix(bytes))) return undefined;
    const subject = `${record.topic}-${part}`;
    try {
      const mayBeLong = header == null && bytes.length === LONG_SIZE;
      if (mayBeLong && (await this.#latest(subject)) === undefined) return undefined;
      return JSON.stringify(await this.#codec.read(bytes, header, subject));
    } catch {
      return undefined;
    }
  }

  #recent(subject: string): Lookup | undefined {
    const last = this.#lookups.get(subject);
    return last !== undefined && this.#clock.monotonicMs() < last.untilMs ? last : undefined;
  }

  #latest(subject: string): Promise<RegisteredSchema | undefined> {
    const recent = this.#recent(subject);
    if (recent !== undefined) return recent.schema;
    const last = this.#lookups.get(subject);
    const lookup: Lookup = { schema: this.#lookUp(subject, last), untilMs: Number.POSITIVE_INFINITY };
    const onEnd = (): void => {
      lookup.untilMs = this.#clock.monotonicMs() + LOOKUP_MS;
    };
    lookup.schema.then(onEnd, onEnd);
    this.#lookups.delete(subject);
    this.#lookups.set(subject, lookup);
    if (this.#lookups.size > MAX_LOOKUPS) this.#lookups.delete(this.#lookups.keys().next().value!);
    return lookup.schema;
  }

  /** Looks up a subject's latest schema. While the registry fails or is slow, it returns the previous result. */
  async #lookUp(subject: string, last: Lookup | undefined): Promise<RegisteredSchema | undefined> {
    const known = await last?.schema.then(
      (schema) => ({ schema }),
      () => undefined,
    );
    const request = this.#requests.get(subject) ?? this.#request(subject);
    if (known === undefined) return request;
    const onResult = (schema: RegisteredSchema | undefined): RegisteredSchema | undefined => {
      // Cache a late result too. Otherwise, the responses of a registry that is always slow would never take effect.
      if (this.#lookups.has(subject))
        this.#lookups.set(subject, { schema: Promise.resolve(schema), untilMs: this.#clock.monotonicMs() + LOOKUP_MS });
      return schema;
    };
    const previous = (): RegisteredSchema | undefined => known.schema;
    return withDeadline(this.#clock, REGISTRY_WAIT_MS, request.then(onResult, previous), previous);
  }

  #request(subject: string): Promise<RegisteredSchema | undefined> {
    const request = this.#registry
      .call('GET', `/subjects/${encodeURIComponent(subject)}/versions/latest`)
      .then(
        (found) => found as RegisteredSchema,
        (error: Error) => {
          if (error instanceof RegistryError && error.status === 404) return undefined;
          throw new HttpError(503, `cannot find out whether the topic has a schema: ${error.message}`, {
            'retry-after': '1',
          });
        },
      )
      .finally(() => this.#requests.delete(subject));
    this.#requests.set(subject, request);
    return request;
  }
}

function hasPrefix(bytes: Uint8Array): boolean {
  return bytes.length >= PREFIX_SIZE && bytes[0] === 0 && bytes.subarray(1, PREFIX_SIZE).some((byte) => byte !== 0);
}

/**
 * Serializes a key or value. Tombstones and bytes that already name a schema pass unchanged.
 *
 * @throws any error of `write`.
 * @throws TypeError
 * @throws HttpError
 */
function encodeField(record: RecordToWrite, part: Part, write: JsonWriter): Field {
  const field = record[part];
  if (field == null) return field;

  const bytes =
    typeof field === 'string' ? Buffer.from(field) : Buffer.from(field.buffer, field.byteOffset, field.length);
  const hasHeader = (): boolean =>
    packRecord({ value: null, headers: record.headers }).headers.some(
      ([name]) => name === schemaHeader(part === 'key'),
    );
  if (hasPrefix(bytes) || hasHeader()) return field;
  if (bytes.length > MAX_JSON_BYTES) throw new TypeError(`JSON may have at most ${MAX_JSON_BYTES} bytes`);
  if (!isUtf8(bytes)) throw new TypeError('it is neither JSON nor bytes that name a schema');

  const text = withinJsonLimits(bytes.toString());
  // Keys arrive as plain text: `customer-7` for a string schema, but `7` or `{"id":7}` for others. So try the key as a
  // string first, and then as JSON.
  if (part === 'key' && !/^\s*[[{]/.test(text))
    try {
      return write(text);
    } catch (error) {
      if (!isJson(text)) throw error;
    }

  if (!isJson(text)) throw new TypeError('it is not JSON');
  return write(parseExactJson(text));
}
