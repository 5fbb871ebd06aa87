/**
 * Encodes and decodes the subscriptions and assignments that members of the classic protocol exchange through the
 * coordinator.
 *
 * Source: org.apache.kafka.clients.consumer.internals.ConsumerProtocol.
 */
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

const VERSION = 3;

/**
 * The partitions that a member claims to own, and the generation of that claim. The group subscribes to only one topic.
 */
export interface Claim {
  readonly owned: readonly number[];
  readonly generationId: number;
}

export function subscriptionTo(topic: string, { owned, generationId }: Claim): Uint8Array {
  const writer = new Writer();
  writer.int16(VERSION);
  const ownedPartitions = owned.length === 0 ? [] : [{ topic, partitions: [...owned] }];
  const subscription = newConsumerProtocolSubscription({ topics: [topic], ownedPartitions, generationId });
  encodeConsumerProtocolSubscription(writer, subscription, VERSION);
  return writer.toBytes();
}

export function claimIn(subscription: Uint8Array): Claim {
  const reader = new Reader(subscription);
  const { ownedPartitions, generationId } = decodeConsumerProtocolSubscription(reader, reader.int16());
  return { owned: ownedPartitions.flatMap(({ partitions }) => partitions), generationId };
}

export function assignmentOf(topic: string, partitions: number[]): Uint8Array {
  const writer = new Writer();
  writer.int16(VERSION);
  const assignedPartitions = [{ topic, partitions }];
  encodeConsumerProtocolAssignment(writer, newConsumerProtocolAssignment({ assignedPartitions }), VERSION);
  return writer.toBytes();
}

/** Returns the partitions in an assignment, which covers only one topic. */
export function partitionsIn(assignment: Uint8Array): number[] {
  if (assignment.length === 0) return [];
  const reader = new Reader(assignment);
  const { assignedPartitions } = decodeConsumerProtocolAssignment(reader, reader.int16());
  return assignedPartitions.flatMap(({ partitions }) => partitions);
}
