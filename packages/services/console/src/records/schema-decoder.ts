/**
 * Decodes keys and values through the schema registry. A failure concerns only the schema that has caused it. For
 * example, one binary UUID in 256 looks like a schema ID, and must not keep other records from being decoded.
 */
import type { Buffer } from 'node:buffer';
import { type Clock, messageOf } from '@skarab/base';
import { RegistryError } from '@skarab/serde';
import type { Field } from '../api/records.ts';
import { guessField, schemaIdOf } from '../core/fields.ts';
import type { Cluster } from '../host/cluster.ts';

/** In arbitrary binary data, every record can seem to have a different schema ID. */
const MAX_FAILURES = 10_000;
/** How long a failure is remembered. A live view thus recovers, without asking the registry for each record. */
const RETRY_MS = 10_000;

interface Failure {
  readonly note: string;
  readonly untilMs: number;
}

export class SchemaDecoder {
  readonly #registry: Cluster['registry'];
  readonly #clock: Clock;
  readonly #failures = new Map<string, Failure>();
  /** The schemas that have been loaded. The registry client has cached them, so an outage does not affect them. */
  readonly #loaded = new Set<string>();
  readonly #subjects = new Map<string, Promise<boolean>>();
  #outage: Failure | undefined;

  constructor(registry: Cluster['registry'], clock: Clock) {
    this.#registry = registry;
    this.#clock = clock;
  }

  /** Never rejects: a field that cannot be decoded has the guessed format, and a note. */
  async decode(bytes: Buffer, header: Buffer | null | undefined, subject: string): Promise<Field> {
    const id = header == null ? schemaIdOf(bytes) : undefined;
    // Like the schema registry's wire format, an 8-byte long usually starts with a zero byte. So assume a schema only
    // if the subject exists.
    if (header == null && bytes.length === 8 && !(await this.#exists(subject))) return guessField(bytes);
    if (this.#registry === undefined)
      return { ...guessField(bytes), note: 'It seems to name a schema. Set schema.registry.url to decode it.' };

    const name = `${subject} ${id ?? header!.toString('hex', 0, 32)}`;
    const known = [this.#failures.get(name), this.#loaded.has(name) ? undefined : this.#outage].find(
      (one) => one !== undefined && one.untilMs > this.#clock.monotonicMs(),
    );
    if (known !== undefined) return { ...guessField(bytes), note: known.note };

    try {
      const text = JSON.stringify(await this.#registry.codec.read(bytes, header, subject));
      if (this.#loaded.size < MAX_FAILURES) this.#loaded.add(name);
      return { format: 'schema', text, size: bytes.length, schemaId: id };
    } catch (error) {
      const note = messageOf(error);
      if (error instanceof RegistryError) this.#remember(name, error);
      return { ...guessField(bytes), note };
    }
  }

  #remember(name: string, { status, message }: RegistryError): void {
    const failure = { note: message, untilMs: this.#clock.monotonicMs() + RETRY_MS };
    if (status === undefined) this.#outage = failure;
    if (this.#failures.size >= MAX_FAILURES) this.#failures.clear();
    this.#failures.set(name, failure);
  }

  /** If the registry cannot say, this assumes the subject, so that the field gets a note instead of a wrong number. */
  #exists(subject: string): Promise<boolean> {
    if (!this.#subjects.has(subject))
      this.#subjects.set(
        subject,
        this.#registry?.client.versions(subject).then(
          () => true,
          (error: RegistryError) => error.status !== 404,
        ) ?? Promise.resolve(false),
      );
    return this.#subjects.get(subject)!;
  }
}
