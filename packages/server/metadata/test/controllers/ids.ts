/**
 * Replaces random IDs with names, so that two controllers can be compared: topic IDs with the topic's name, others with
 * the order of their first occurrence. Lists are sorted, because the JVM's order often depends on hash tables.
 */
import { isUuid, type Uuid, ZERO_UUID } from '@skarab/base';
import type { CreateTopicsResponse } from '@skarab/protocol';
import { committedBatch } from '@skarab/raft';
import { iterateBatches } from '@skarab/records';
import { decodeMetadataRecord } from '../../src/core/record/serde.ts';

/** Returns the ID of a topic. */
export type TopicIds = (topic: string) => Uuid;

/** The IDs of one controller. */
export class Ids {
  readonly #topics = new Map<string, Uuid>();
  readonly #names = new Map<Uuid, string>();
  readonly #others = new Map<string, string>();

  learn({ topics }: CreateTopicsResponse): void {
    for (const { name, topicId } of topics) {
      if (topicId === ZERO_UUID) continue;
      this.#topics.set(name, topicId);
      this.#names.set(topicId, `<${name}>`);
    }
  }

  readonly of: TopicIds = (topic) => this.#topics.get(topic) ?? 'UNKNOWN000000000000000';

  /** Formats a value; equal for both controllers. */
  describe(value: unknown): string {
    const text = JSON.stringify(value, (key, item) => this.#plain(key, item));
    return [...this.#names].reduce((result, [id, name]) => result.replaceAll(id, name), text);
  }

  #plain(key: string, value: unknown): unknown {
    if (key === 'throttleTimeMs') return 0;
    if (typeof value === 'bigint') return `${value}n`;
    if (value instanceof Uint8Array) return Buffer.from(value).toString('hex');
    if (Array.isArray(value) && value.some((item) => typeof item === 'object')) {
      return [...value].sort((a, b) => (this.describe(a) < this.describe(b) ? -1 : 1));
    }
    return value;
  }

  /** Like `describe`, but also replaces IDs that are not topic IDs. */
  describeRecord(value: unknown): string {
    return this.describe(value).replaceAll(/"([^"]{22})"/g, (quoted, id: string) => {
      if (!isUuid(id) || id === ZERO_UUID) return quoted;
      const known = this.#others.get(id) ?? `id ${this.#others.size}`;
      this.#others.set(id, known);
      return `"${known}"`;
    });
  }
}

/** Returns a line for each batch and record. */
export function describeLog(bytes: Uint8Array, ids: Ids): string[] {
  return [...iterateBatches(bytes)].flatMap((batch) => {
    const { baseOffset, lastOffset, epoch, values } = committedBatch(batch);
    const records = values.map((value) => ids.describeRecord(decodeMetadataRecord(value)));
    // Partitions that change together are ordered by their random topic IDs.
    return [`${baseOffset}-${lastOffset} epoch ${epoch}`, ...records.sort()];
  });
}
