/**
 * The null broker's topics: name, ID and partition count, and for each topic one batch for fetch responses.
 */
import { Buffer } from 'node:buffer';
import { randomBytes } from 'node:crypto';
import { randomUuid, type Uuid } from '@skarab/base';

export interface NullTopic {
  readonly name: string;
  readonly topicId: Uuid;
  readonly numPartitions: number;
  /** The largest batch produced so far, which fetch responses repeat. */
  sample: Buffer | undefined;
  sampleRecords: number;
}

const LAST_OFFSET_DELTA = 23;

export class TopicTable {
  readonly #byName = new Map<string, NullTopic>();
  readonly #byId = new Map<Uuid, NullTopic>();

  get all(): NullTopic[] {
    return [...this.#byName.values()];
  }

  find(name: string | null, topicId: Uuid): NullTopic | undefined {
    return this.#byId.get(topicId) ?? this.#byName.get(name ?? '');
  }

  /** Returns the topic; creates it if it does not exist. */
  create(name: string, numPartitions: number): NullTopic {
    const known = this.#byName.get(name);
    if (known !== undefined) return known;
    const topic = {
      name,
      topicId: randomUuid((length) => randomBytes(length)),
      numPartitions,
      sample: undefined,
      sampleRecords: 0,
    };
    this.#byName.set(name, topic);
    this.#byId.set(topic.topicId, topic);
    return topic;
  }

  delete(name: string): boolean {
    const topic = this.#byName.get(name);
    if (topic === undefined) return false;
    this.#byId.delete(topic.topicId);
    return this.#byName.delete(name);
  }
}

/**
 * Copies a produced batch if it is the topic's largest so far. That is rare after the first requests, so it costs
 * little.
 */
export function keepSample(topic: NullTopic, batch: Uint8Array): void {
  if (batch.byteLength <= (topic.sample?.length ?? 0)) return;
  topic.sample = Buffer.from(batch);
  topic.sampleRecords = topic.sample.readInt32BE(LAST_OFFSET_DELTA) + 1;
}
