/**
 * What the members of a classic group exchange through the coordinator.
 *
 * The envelope is the consumer protocol, so that brokers keep the offsets of the subscribed topics, and tools show the
 * partitions and the lag of each member. Its user data is JSON, in which a task is named like `1_0`. An incompatible
 * change of that JSON needs a new `PROTOCOL_NAME`.
 */
import { Buffer } from 'node:buffer';
import { CorruptDataError, NewerFormatError, parseVersioned } from '@skarab/base';
import {
  decodeAssignmentData,
  decodeSubscription,
  encodeAssignment,
  encodeSubscription,
} from '@skarab/client/internal';
import type { EndpointToPartitions } from '@skarab/protocol';
import { parseTaskName } from './assignment.ts';

/** It differs from Java's `stream`, so the coordinator keeps the two libraries out of each other's groups. */
export const PROTOCOL_NAME = 'skarab-streams-1';

/** A subtopology with the partition counts of its inputs. It has a task for each partition of its largest input. */
export interface SizedSubtopology {
  readonly id: number;
  readonly inputs: readonly (readonly [topic: string, partitions: number])[];
  readonly isStateful: boolean;
}

/** A member's copy of the state of one task, which is either open or only on disk. */
export interface LocalState {
  readonly task: string;
  /** The sum of the changelog offsets that its stores have reached. */
  readonly offset: number;
  /** Whether the member runs the task, or follows its changelogs within the acceptable lag. */
  readonly isCaughtUp: boolean;
}

export interface TaskSubscription {
  /** A random ID that differs for each start of a process. */
  readonly incarnation: string;
  /** The generation that the member was last part of, or -1. */
  readonly generation: number;
  /** A hash of the topology. */
  readonly topology: string;
  readonly subtopologies: readonly SizedSubtopology[];
  /** The active tasks that the member may still commit. */
  readonly active: readonly string[];
  readonly standby: readonly string[];
  readonly states: readonly LocalState[];
  readonly endpoint: { readonly host: string; readonly port: number } | null;
}

export interface TaskAssignment extends Pick<TaskSubscription, 'incarnation' | 'topology'> {
  readonly active: readonly string[];
  readonly standby: readonly string[];
  /** The standby tasks that the member gets as active tasks once it reports that they have caught up. */
  readonly warmup: readonly string[];
  /** Whether the group runs another topology than this member's. */
  readonly isOutvoted: boolean;
  readonly endpoints: readonly EndpointToPartitions[];
}

/** Returns the input partitions of tasks. */
export function partitionsOf(
  subtopologies: readonly SizedSubtopology[],
  tasks: readonly string[],
): { topic: string; partition: number }[] {
  return tasks.map(parseTaskName).flatMap(({ subtopology, partition }) => {
    const inputs = subtopologies.find(({ id }) => id === subtopology)?.inputs ?? [];
    return inputs.filter(([, count]) => partition < count).map(([topic]) => ({ topic, partition }));
  });
}

export function encodeTaskSubscription(subscription: TaskSubscription, rackId: string | null): Uint8Array {
  const { subtopologies, active, generation } = subscription;
  const topics = subtopologies.flatMap(({ inputs }) => inputs.map(([topic]) => topic));
  const owned = partitionsOf(subtopologies, active);
  return encodeSubscription({ topics, owned, generation }, rackId, Buffer.from(JSON.stringify(subscription)));
}

/** @throws CorruptDataError */
export function decodeTaskSubscription(bytes: Uint8Array): TaskSubscription {
  return parse(decodeSubscription(bytes).userData, ['subtopologies', 'active', 'standby', 'states']);
}

export function encodeTaskAssignment(
  assignment: TaskAssignment,
  subtopologies: readonly SizedSubtopology[],
): Uint8Array {
  return encodeAssignment(partitionsOf(subtopologies, assignment.active), Buffer.from(JSON.stringify(assignment)));
}

/** @throws CorruptDataError */
export function decodeTaskAssignment(bytes: Uint8Array): TaskAssignment {
  return parse(decodeAssignmentData(bytes), ['active', 'standby', 'warmup', 'endpoints']);
}

function parse<Message>(userData: Uint8Array | null, lists: readonly (keyof Message)[]): Message {
  try {
    const message = parseVersioned<Message>(
      'streams-assignment',
      Buffer.from(userData ?? []).toString(),
      "another member's message",
    );
    if (lists.every((name) => Array.isArray(message[name]))) return message;
  } catch (error) {
    // The error below says more than JSON's.
    if (error instanceof NewerFormatError) throw error;
  }
  throw new CorruptDataError(`a member of the group has sent data that is not of the protocol ${PROTOCOL_NAME}`);
}
