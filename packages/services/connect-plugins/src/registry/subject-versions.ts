/**
 * Sets the version of a Connect schema that has none. The version is the schema's version number in its registry
 * subject. Sinks compare versions to follow schema evolution.
 */
import { type Data, perSchema, type Schema } from '@skarab/connector';
import { RegistryError, type SerdeOptions, SUBJECT_NAMES } from '@skarab/serde/format';
import { LruCache } from '../core/data/lru-cache.ts';
import { asBuffer } from '../core/data/values.ts';

const TOPIC_CACHE_SIZE = 10_000;

export class SubjectVersions {
  readonly #options: SerdeOptions;
  readonly #isKey: boolean;
  readonly #byTopic = perSchema(() => new LruCache<string, Schema>(TOPIC_CACHE_SIZE));

  constructor(options: SerdeOptions, isKey: boolean) {
    this.#options = options;
    this.#isKey = isKey;
  }

  /**
   * Returns `data` with a versioned schema. `bytes` is the serialized record, which starts with the magic byte and the
   * schema ID.
   *
   * @throws RegistryError if the registry is unavailable.
   */
  added(topic: string, bytes: Uint8Array, data: Data): Data | Promise<Data> {
    const { schema, value } = data;
    if (schema === undefined || schema.version !== undefined) return data;
    const known = this.#byTopic(schema).get(topic);
    if (known !== undefined) return { schema: known, value };
    return this.#versionOf(topic, schema, asBuffer(bytes).readUInt32BE(1)).then((version) => {
      const versioned = this.#byTopic(schema).get(topic) ?? (version === undefined ? schema : { ...schema, version });
      this.#byTopic(schema).set(topic, versioned);
      return { schema: versioned, value };
    });
  }

  async #versionOf(topic: string, { name = '' }: Schema, id: number): Promise<number | undefined> {
    const { registry, subject: strategy } = this.#options;
    const subject = SUBJECT_NAMES[strategy as keyof typeof SUBJECT_NAMES]({ topic, isKey: this.#isKey }, name);
    try {
      return (await registry.lookUp(subject, await registry.schema(id, subject))).version;
    } catch (error) {
      if (error instanceof RegistryError && !error.retriable) return undefined;
      throw error;
    }
  }
}
