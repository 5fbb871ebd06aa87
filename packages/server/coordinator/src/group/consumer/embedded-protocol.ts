/**
 * The messages that consumers of the classic protocol send to each other through the coordinator: subscriptions and
 * assignments, each preceded by its version.
 *
 * A message of an unknown, higher version is read as the highest known version.
 * Source: org.apache.kafka.clients.consumer.internals.ConsumerProtocol.
 */
import { CorruptDataError } from '@skarab/base';
import {
  type ConsumerProtocolAssignment,
  type ConsumerProtocolSubscription,
  decodeConsumerProtocolAssignment,
  decodeConsumerProtocolSubscription,
  encodeConsumerProtocolAssignment,
  newConsumerProtocolAssignment,
  newConsumerProtocolAssignmentTopicPartition,
  Reader,
  Writer,
} from '@skarab/protocol';
import type { ClusterImage } from '../metadata/cluster-image.ts';
import { type Assignment, assignmentOf, type TopicPartitionList } from './assignment.ts';

const HIGHEST_VERSION = 3;

/** Returns null if the bytes are malformed. */
function read<M>(bytes: Uint8Array, decode: (reader: Reader, version: number) => M): M | null {
  try {
    const reader = new Reader(bytes);
    reader.limitLongStrings();
    const version = reader.int16();
    return version < 0 ? null : decode(reader, Math.min(version, HIGHEST_VERSION));
  } catch (error) {
    if (error instanceof CorruptDataError) return null;
    throw error;
  }
}

/** Returns a member's subscription, or null if it is malformed. */
export function readSubscription(bytes: Uint8Array): ConsumerProtocolSubscription | null {
  return read(bytes, decodeConsumerProtocolSubscription);
}

/** Returns a member's assignment, or null if it is malformed. */
export function readAssignment(bytes: Uint8Array): ConsumerProtocolAssignment | null {
  return read(bytes, decodeConsumerProtocolAssignment);
}

/** Returns the version of a subscription or an assignment, or null if the message is malformed. */
export function embeddedVersion(bytes: Uint8Array): number | null {
  return read(bytes, (_reader, version) => version);
}

/** Encodes an assignment in the given version of the classic consumer protocol. */
export function writeAssignment(assignment: Assignment, image: ClusterImage, version: number): Uint8Array {
  const assignedPartitions = [...assignment].flatMap(([topicId, partitions]) => {
    const topic = image.topicById(topicId)?.name;
    return topic === undefined
      ? []
      : [newConsumerProtocolAssignmentTopicPartition({ topic, partitions: [...partitions] })];
  });
  const writer = new Writer();
  writer.int16(version);
  encodeConsumerProtocolAssignment(writer, newConsumerProtocolAssignment({ assignedPartitions }), version);
  return writer.toBytes();
}

interface NamedPartitions {
  readonly topic: string;
  readonly partitions: readonly number[];
}

/** Replaces the names of topics by their IDs; missing topics are left out. */
export function withTopicIds(named: readonly NamedPartitions[], image: ClusterImage): TopicPartitionList[] {
  return named.flatMap(({ topic, partitions }) => {
    const topicId = image.topicByName(topic)?.id;
    return topicId === undefined ? [] : [{ topicId, partitions }];
  });
}

/** Converts an assignment from topic names to topic IDs. Topics that do not exist are left out. */
export function assignmentByIds(assignment: ConsumerProtocolAssignment, image: ClusterImage): Assignment {
  return assignmentOf(withTopicIds(assignment.assignedPartitions, image));
}
