/**
 * Builds the object keys of a segment. If the segment's custom metadata stores a prefix or a key, that takes
 * precedence.
 * Source: io.aiven.kafka.tieredstorage.ObjectKeyFactory.
 */
import type { Uuid } from '@skarab/base';
import { Reader, Writer } from '@skarab/protocol';
import { DamagedSegmentError, type NamedSegment, type StoredSegment } from '../segment-store.ts';

export interface ObjectKeys {
  readonly log: string;
  readonly indexes: string;
  readonly manifest: string;
}

const SIZE_TAG = 0;
const PREFIX_TAG = 1;
const KEY_TAG = 2;
const KEY = /^([\w.-]+)-([\w-]{22})\/(\d+)\/(\d{20})-([\w-]{22})\.(?:log|indexes|rsm-manifest)$/;

export const MANIFEST_SUFFIX = '.rsm-manifest';

/** Returns the key prefix that all objects of a partition share, without the configured prefix that precedes it. */
export function directoryOf({
  topic,
  topicId,
  partition,
}: Pick<NamedSegment, 'topic' | 'topicId' | 'partition'>): string {
  return `${topic}-${topicId}/${partition}/`;
}

function pathOf(segment: NamedSegment): string {
  return `${directoryOf(segment)}${String(segment.startOffset).padStart(20, '0')}-${segment.id}`;
}

/** @throws DamagedSegmentError if the custom metadata does not have the format of Aiven's plugin. */
export function buildObjectKeys(segment: StoredSegment, prefix: string): ObjectKeys {
  const texts = customTextsOf(segment);
  const start = (texts.get(PREFIX_TAG) ?? prefix) + (texts.get(KEY_TAG) ?? pathOf(segment));
  return { log: `${start}.log`, indexes: `${start}.indexes`, manifest: start + MANIFEST_SUFFIX };
}

/**
 * Parses an object key, and returns the segment that it belongs to. Returns undefined if the key does not name a
 * segment's object directly below the prefix.
 */
export function segmentOfKey(key: string, prefix: string): NamedSegment | undefined {
  const match = key.startsWith(prefix) ? KEY.exec(key.slice(prefix.length)) : null;
  if (match === null) return undefined;
  const [, topic, topicId, partition, startOffset, id] = match;
  return {
    topic: topic!,
    topicId: topicId as Uuid,
    partition: Number(partition),
    startOffset: Number(startOffset),
    id: id as Uuid,
  };
}

/**
 * Returns the custom metadata of a segment: the configured fields, encoded as Kafka's tagged fields. Returns null if no
 * field is configured. `storedSize` is the total size of the segment's three objects.
 */
export function buildCustomMetadata(
  segment: StoredSegment,
  fields: readonly string[],
  prefix: string,
  storedSize: number,
): Uint8Array | null {
  const textOf = (value: string): Uint8Array => {
    const writer = new Writer();
    writer.string(value, true);
    return writer.toBytes();
  };

  const all = [
    { name: 'REMOTE_SIZE', tag: SIZE_TAG, data: varlongOf(storedSize) },
    { name: 'OBJECT_PREFIX', tag: PREFIX_TAG, data: textOf(prefix) },
    { name: 'OBJECT_KEY', tag: KEY_TAG, data: textOf(pathOf(segment)) },
  ];
  const chosen = all.filter(({ name }) => fields.includes(name));
  if (chosen.length === 0) return null;

  const writer = new Writer();
  writer.unknownTaggedFieldsOnly(chosen);
  return writer.toBytes().slice();
}

function varlongOf(size: number): Uint8Array {
  const bytes: number[] = [];
  let rest = 2 * size;
  for (; rest >= 128; rest = Math.floor(rest / 128)) bytes.push((rest % 128) + 128);
  return Uint8Array.of(...bytes, rest);
}

function customTextsOf(segment: StoredSegment): Map<number, string> {
  if (!segment.customMetadata?.length) return new Map();
  try {
    const fields = new Reader(segment.customMetadata).unknownTaggedFields() ?? [];
    const texts = fields.filter(({ tag }) => tag === PREFIX_TAG || tag === KEY_TAG);
    return new Map(texts.map(({ tag, data }) => [tag, new Reader(data).string(true)]));
  } catch {
    throw new DamagedSegmentError(
      `The custom metadata of the segment ${pathOf(segment)} is not that of Aiven's plugin`,
    );
  }
}
