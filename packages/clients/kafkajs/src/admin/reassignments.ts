/**
 * Moves partitions between brokers.
 */
import { alterReassignments, listReassignments } from '@skarab/client/admin';
import { ensure, isIndex } from '../checks.ts';
import type { TopicPartitions } from '../consumer/paused-partitions.ts';
import { KafkaJSAggregateError, KafkaJSAlterPartitionReassignmentsError } from '../errors.ts';
import { type AdminAccess, failuresIn } from './admin-access.ts';
import { checkTopics, type ReplicaAssignment } from './topics.ts';

/** The new replicas of some partitions of a topic, as `alterPartitionReassignments` takes them. */
export interface PartitionReassignment {
  topic: string;
  partitionAssignment: ReplicaAssignment[];
}

/** A partition that is being reassigned. kafkajs returns `partition` but declares `partitionIndex`, so both are set. */
export interface OngoingPartitionReassignment {
  partition?: number;
  partitionIndex: number;
  replicas: number[];
  addingReplicas?: number[];
  removingReplicas?: number[];
}

/** A topic with partitions that are being reassigned. kafkajs returns `name` but declares `topic`, so both are set. */
export interface OngoingTopicReassignment {
  name?: string;
  topic: string;
  partitions: OngoingPartitionReassignment[];
}

/** The result of `listPartitionReassignments`. */
export interface ListPartitionReassignmentsResponse {
  topics: OngoingTopicReassignment[];
}

const TIMEOUT_MS = 5000;

export async function alterPartitionReassignments(
  access: AdminAccess,
  { topics, timeout = TIMEOUT_MS }: { readonly topics: PartitionReassignment[]; readonly timeout?: number },
): Promise<void> {
  checkTopics(topics, 'topics array');
  for (const one of topics) checkReassignment(one);
  const wanted = topics.flatMap(({ topic, partitionAssignment }) =>
    partitionAssignment.map(({ partition, replicas }) => ({ topic, partition, replicas })),
  );
  const errors = failuresIn(await alterReassignments(await access.open(timeout), wanted)).map(([name, failure]) => {
    const dash = name.lastIndexOf('-');
    return new KafkaJSAlterPartitionReassignmentsError(failure, name.slice(0, dash), Number(name.slice(dash + 1)));
  });
  if (errors.length > 0) throw new KafkaJSAggregateError('Errors altering partition reassignments', errors);
}

function checkReassignment({ topic, partitionAssignment }: PartitionReassignment): void {
  ensure(Array.isArray(partitionAssignment), `Invalid partitions array: ${partitionAssignment} for topic: ${topic}`);
  for (const { partition, replicas } of partitionAssignment) {
    ensure(isIndex(partition), `Invalid partitions index: ${partition} for topic: ${topic}`);
    const text = `Invalid replica assignment: ${replicas} for topic: ${topic} on partition: ${partition}`;
    ensure(Array.isArray(replicas), text);
    ensure(replicas.every(isIndex), `${text}. Replicas must be a non negative number`);
  }
}

/** Returns the reassignments in progress. If `topics` is given, only the partitions that it lists are included. */
export async function listPartitionReassignments(
  access: AdminAccess,
  { topics, timeout = TIMEOUT_MS }: { readonly topics?: TopicPartitions[] | null; readonly timeout?: number },
): Promise<ListPartitionReassignmentsResponse> {
  if (topics) checkTopics(topics, 'topics array');
  for (const { topic, partitions } of topics ?? []) {
    const text = `Invalid partition array: ${partitions} for topic: ${topic}`;
    ensure(Array.isArray(partitions), text);
    ensure(partitions.every(isIndex), `${text}. The partition indices have to be a valid number greater than 0.`);
  }

  const wanted = topics?.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })));
  const ongoing = await listReassignments(await access.open(timeout), wanted);

  return {
    topics: [...Map.groupBy(ongoing, ({ topic }) => topic)].map(([name, those]) => ({
      name,
      topic: name,
      partitions: those.map(({ partition, replicas, addingReplicas, removingReplicas }) => {
        return {
          partition,
          partitionIndex: partition,
          replicas: [...replicas],
          addingReplicas: [...addingReplicas],
          removingReplicas: [...removingReplicas],
        };
      }),
    })),
  };
}
