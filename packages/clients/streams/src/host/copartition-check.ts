/**
 * Notices inputs that are joined or grouped by key, although their producers put equal keys into different partitions.
 *
 * Suppose that a Java service writes the customers, and a Python service the orders. Their clients have different
 * default partitioners, so with four partitions, three of four orders silently find no customer. The first keys of each
 * input show that. They also show if the producers write one key with different bytes, such as two schema IDs.
 */
import { Buffer } from 'node:buffer';
import type { Serde } from '@skarab/client';
import { bytesOf, toByteKey } from '../core/formats/fields.ts';
import { type SerdeTraits, unwrapSerde, usesRegistry } from '../core/formats/serdes.ts';
import { Codec } from '../core/state/codec.ts';
import type { InputRecord } from '../core/task/task-ports.ts';
import { fullNameOf, type Source } from '../core/topology/graph-node.ts';
import type { Plan } from '../core/topology/plan.ts';
import { PARTITIONERS } from './key-placement.ts';

type PartitionerName = keyof typeof PARTITIONERS;

interface SampledKey {
  /** The partitioners that choose the partition in which the key was found. */
  readonly fits: readonly PartitionerName[];
  /** How the key is serialized, as far as that is known. Keys of different forms have different bytes. */
  readonly form: string | undefined;
}

interface Input {
  readonly topic: string;
  readonly source: Source;
  readonly keys: Map<string, SampledKey>;
  /** The partitioner that the keys show beyond doubt. */
  partitioner: PartitionerName | undefined;
  recordsLeft: number;
}

export interface KeyProblem {
  readonly text: string;
  /**
   * False if one input fits no known partitioner. It may have an exception for hot keys, or have got more partitions.
   */
  readonly isCertain: boolean;
}

const NAMES = Object.keys(PARTITIONERS) as PartitionerName[];
/** The sample of an input ends with this many distinct keys, or with this many records. */
const MAX_KEYS = 200;
const MAX_RECORDS = 10_000;
/** A few odd records prove nothing about a producer. */
const MIN_KEYS = 8;
/** A partitioner is shown if the keys would fit it by chance about once in two to the power of this. */
const MIN_EVIDENCE_BITS = 20;
const SCHEMA_PREFIX_SIZE = 5;

export class CopartitionCheck {
  readonly #inputs = new Map<string, Input>();
  /** The pairs of inputs that were reported. */
  readonly #suspected = new Set<string>();

  constructor({ subtopologies, applicationId }: Plan) {
    for (const { source } of subtopologies.flatMap(({ nodes }) => nodes)) {
      // A windowed key may be partitioned with or without its window.
      if (source?.keyPeers === undefined || (source.key as SerdeTraits).windowSize) continue;
      for (const ref of source.topics) {
        const topic = fullNameOf(ref, applicationId);
        const [partitioner, recordsLeft] = ref.isInternal ? ['murmur2' as const, 0] : [undefined, MAX_RECORDS];
        this.#inputs.set(topic, { topic, source, keys: new Map(), partitioner, recordsLeft });
      }
    }
  }

  /**
   * Samples fetched records. Returns the problem if they show one. After a certain one, it ends the check of its
   * inputs.
   */
  add(
    topic: string,
    partition: number,
    partitionCount: number,
    records: readonly InputRecord[],
  ): KeyProblem | undefined {
    const input = this.#inputs.get(topic);
    if (input === undefined || input.recordsLeft <= 0 || partitionCount < 2) return undefined;
    const { keys, source } = input;
    const size = keys.size;
    for (const { keyBytes: key, headers } of records) {
      if (key === null || keys.size >= MAX_KEYS || keys.has(toByteKey(key))) continue;
      const fits = NAMES.filter((name) => PARTITIONERS[name](key, partitionCount) === partition);
      const hasSchemaHeader = headers.some((header) => header.key === '__key_schema_id');
      keys.set(toByteKey(key), {
        fits,
        form: hasSchemaHeader ? undefined : formOf(unwrapSerde(source.key), topic, key),
      });
    }
    input.recordsLeft = keys.size >= MAX_KEYS ? 0 : input.recordsLeft - records.length;
    if (keys.size === size) return undefined;

    input.partitioner = NAMES.find((name) => {
      const misfits = countMisfits(input, name);
      return misfits <= keys.size / 10 && (keys.size - 4 * misfits) * Math.log2(partitionCount) >= MIN_EVIDENCE_BITS;
    });
    for (const peer of this.#inputs.values()) {
      const isPeer = peer !== input && source.keyPeers!.has(peer.source);
      const problem = isPeer && (comparePlaces(input, peer) ?? comparePlaces(peer, input) ?? compareForms(input, peer));
      if (!problem) continue;
      const names = [topic, peer.topic].sort().join(' and ');
      const isCertain = input.partitioner !== undefined && peer.partitioner !== undefined;
      if (isCertain) input.recordsLeft = peer.recordsLeft = 0;
      else if (this.#suspected.has(names)) continue;
      this.#suspected.add(names);
      return {
        text: `equal keys of ${names} ${isCertain ? 'are' : 'may be'} in different partitions, because ${problem}`,
        isCertain,
      };
    }
    return undefined;
  }
}

function countMisfits({ keys }: Input, partitioner: PartitionerName): number {
  return [...keys.values()].filter(({ fits }) => !fits.includes(partitioner)).length;
}

function comparePlaces({ topic, partitioner }: Input, other: Input): string | undefined {
  const misfits = partitioner === undefined ? 0 : countMisfits(other, partitioner);
  if (misfits < Math.max(MIN_KEYS, other.keys.size / 4)) return undefined;
  return `${topic} is partitioned by ${partitioner}, and ${other.topic} by ${other.partitioner ?? 'another rule, or for another number of partitions'}`;
}

/** A partitioner that does not hash the bytes may bring both forms of a key together. */
function compareForms(a: Input, b: Input): string | undefined {
  if ([a, b].some(({ partitioner, keys }) => partitioner === undefined || keys.size < MIN_KEYS)) return undefined;
  const [first, second] = [a, b].map(({ keys }) => new Set([...keys.values()].map(({ form }) => form)));
  if (first!.has(undefined) || second!.has(undefined) || !first!.isDisjointFrom(second!)) return undefined;
  return `${a.topic} has ${[...first!].join(' and ')}, and ${b.topic} has ${[...second!].join(' and ')}`;
}

function formOf(serde: Serde<unknown>, topic: string, key: Uint8Array): string | undefined {
  if (usesRegistry(serde))
    return key[0] === 0 && key.length > SCHEMA_PREFIX_SIZE
      ? `keys with the schema ID ${Buffer.from(key).readInt32BE(1)}`
      : undefined;
  if (serde.prepareTopic !== undefined || serde.prepare !== undefined) return undefined;

  try {
    const codec = new Codec(serde, topic, true);
    const isSame = Buffer.compare(key, bytesOf(codec.encode(codec.decode(key)))) === 0;
    return isSame ? 'keys as their serde writes them' : 'keys that their serde would write differently';
  } catch {
    // The task reports a key that cannot be read.
    return undefined;
  }
}
