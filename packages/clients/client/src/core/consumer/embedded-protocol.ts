/**
 * Encodes and decodes the subscriptions and assignments that members of the classic protocol exchange through the
 * coordinator.
 *
 * The bytes come from other clients and are untrusted, so the number of long names is limited. Decoding throws
 * CorruptDataError.
 * Source: org.apache.kafka.clients.consumer.internals.ConsumerProtocol.
 */
import type { TopicPartition } from '@skarab/base';
import {
  decodeConsumerProtocolAssignment,
  decodeConsumerProtocolSubscription,
  encodeConsumerProtocolAssignment,
  encodeConsumerProtocolSubscription,
  newConsumerProtocolAssignment,
  newConsumerProtocolSubscription,
  Reader,
  Writer,
} from '@skarab/protocol';
import type { MemberSubscription } from './assignors/partition-assignor.ts';

const VERSION = 3;

interface TopicPartitions {
  readonly topic: string;
  readonly partitions: number[];
}

export function encodeSubscription(
  { topics, owned, generation }: Pick<MemberSubscription, 'topics' | 'owned' | 'generation'>,
  rackId: string | null,
  userData: Uint8Array | null = null,
): Uint8Array {
  const writer = new Writer();
  writer.int16(VERSION);
  const subscription = newConsumerProtocolSubscription({
    topics: topics.toSorted(),
    ownedPartitions: grouped(owned),
    generationId: generation,
    rackId,
    userData,
  });
  encodeConsumerProtocolSubscription(writer, subscription, VERSION);
  return writer.toBytes();
}

export function decodeSubscription(
  bytes: Uint8Array,
): Pick<MemberSubscription, 'topics' | 'owned' | 'generation'> & { readonly userData: Uint8Array | null } {
  const reader = readerOf(bytes);
  const version = Math.min(reader.int16(), VERSION);
  // Some clients announce version 1 of the subscription, but leave out the owned partitions that version 1 adds.
  const endsEarly = version === 1 && isVersion0(bytes);
  const { topics, ownedPartitions, generationId, userData } = decodeConsumerProtocolSubscription(
    reader,
    endsEarly ? 0 : version,
  );
  return { topics, owned: ownedPartitions.flatMap(partitionsOf), generation: generationId, userData };
}

export function encodeAssignment(
  partitions: readonly TopicPartition[],
  userData: Uint8Array | null = null,
): Uint8Array {
  const writer = new Writer();
  writer.int16(VERSION);
  const assignment = newConsumerProtocolAssignment({ assignedPartitions: grouped(partitions), userData });
  encodeConsumerProtocolAssignment(writer, assignment, VERSION);
  return writer.toBytes();
}

export function decodeAssignment(bytes: Uint8Array): TopicPartition[] {
  return bytes.length === 0 ? [] : readAssignment(bytes).assignedPartitions.flatMap(partitionsOf);
}

/** Returns the bytes that the leader's assignor has added to an assignment. */
export function decodeAssignmentData(bytes: Uint8Array): Uint8Array | null {
  return readAssignment(bytes).userData;
}

function readAssignment(bytes: Uint8Array): ReturnType<typeof decodeConsumerProtocolAssignment> {
  const reader = readerOf(bytes);
  return decodeConsumerProtocolAssignment(reader, Math.min(reader.int16(), VERSION));
}

function readerOf(bytes: Uint8Array, start = 0): Reader {
  const reader = new Reader(bytes, start);
  reader.limitLongStrings();
  return reader;
}

function isVersion0(bytes: Uint8Array): boolean {
  const reader = readerOf(bytes, 2);
  decodeConsumerProtocolSubscription(reader, 0);
  return reader.remaining === 0;
}

function grouped(partitions: readonly TopicPartition[]): TopicPartitions[] {
  const byTopic = Map.groupBy(partitions, ({ topic }) => topic);
  return [...byTopic].map(([topic, those]) => ({ topic, partitions: those.map(({ partition }) => partition) }));
}

function partitionsOf({ topic, partitions }: TopicPartitions): TopicPartition[] {
  return partitions.map((partition) => ({ topic, partition }));
}
