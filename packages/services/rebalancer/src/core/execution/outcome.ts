/**
 * Checks that what a request has asked for is true. Making all moves is not enough, because the cluster changes too.
 */
import { listed, partitionName, type Steps } from '@skarab/base';
import { type ClusterSnapshot, isSameList, NO_BROKER, targetReplicasOf } from '../cluster/snapshot.ts';
import { formatCount } from '../format.ts';
import type { Proposal } from '../proposal/proposal.ts';

const REPEAT = 'Repeat the request.';
export const HIDDEN_ADVICE = "Allow the rebalancer's principal to describe all topics, and try again.";

/** Returns a sentence for everything that is not true yet. */
export function* findUnmet(proposal: Proposal, snapshot: ClusterSnapshot): Steps<string[]> {
  const sentences: string[] = [];
  for (const { brokerId, path } of proposal.emptied) {
    sentences.push(...describeRemains(snapshot, brokerId, path));
    yield;
  }

  const led = yield* findStillLed(proposal, snapshot);
  if (led.length > 0) sentences.push(`A demoted broker still leads ${listed(led, ', ')}. ${DEMOTION_ADVICE}`);

  for (const { name, id, partitions } of snapshot.topics) {
    const factor = proposal.replicationFactors[id];
    if (factor !== undefined && partitions.some((state) => targetReplicasOf(state).length !== factor))
      sentences.push(`Not all partitions of ${name} have ${formatCount(factor, 'replica')}. ${REPEAT}`);
  }

  const topics = new Map(snapshot.topics.map((topic) => [topic.id, topic]));
  const changed = proposal.moves.filter(({ topicId, partition, to }) => {
    const state = topics.get(topicId)?.partitions[partition];
    return state !== undefined && !isSameList(targetReplicasOf(state), to);
  });
  if (changed.length > 0)
    sentences.push(`Another tool has reassigned ${listed(changed.map(partitionName), ', ')} after the move. ${REPEAT}`);
  return sentences;
}

/** Warns of the brokers and disks that an execution was to empty, if it has not made all its moves. */
export function warnOfRemains({ emptied }: Proposal): string[] {
  return emptied.map(
    ({ brokerId, path }) =>
      `${describePlace(brokerId, path)} may still have replicas, so do not take it away. ${REPEAT}`,
  );
}

const describePlace = (brokerId: number, path: string | undefined): string =>
  path === undefined ? `Broker ${brokerId}` : `The disk ${path} of broker ${brokerId}`;

export const DEMOTION_ADVICE =
  'Only another replica that is in sync can take over. Add one or wait for it, and repeat the request.';

/**
 * Returns the partitions that a broker leads although the proposal demotes it, or of which it is the preferred leader.
 */
export function* findStillLed(
  { operation, namedBrokers, excludedTopics, sparedPartitions }: Proposal,
  { topics }: ClusterSnapshot,
): Steps<string[]> {
  if (operation !== 'demote-brokers') return [];
  const excluded = new Set(excludedTopics);
  const spared = new Set(sparedPartitions);
  const led: string[] = [];
  for (const { name, partitions } of topics) {
    if (excluded.has(name)) continue;
    for (const { partition, leader, replicas } of partitions) {
      const isLed = leader !== NO_BROKER && (namedBrokers.includes(leader) || namedBrokers.includes(replicas[0]!));
      if (isLed && !spared.has(`${name}-${partition}`)) led.push(`${name}-${partition}`);
    }
    yield;
  }
  return led;
}

function describeRemains({ brokers, topics }: ClusterSnapshot, brokerId: number, path: string | undefined): string[] {
  const broker = brokers.find(({ id }) => id === brokerId);
  const place = describePlace(brokerId, path);
  if (path !== undefined && !broker?.disks.length) return [`${place} cannot be checked, because the broker is down.`];

  const disk = broker?.disks.findIndex((one) => one.path === path);
  const unknown = path === undefined ? (broker?.unknownReplicas ?? 0) : 0;
  let count = unknown;
  for (const { partitions } of topics)
    for (const { replicas, logs } of partitions)
      if (
        path === undefined
          ? replicas.includes(brokerId)
          : logs.some((log) => log.broker === brokerId && log.disk === disk)
      )
        count++;
  return count === 0
    ? []
    : [`${place} still has ${formatCount(count, 'replica')}. ${unknown > 0 ? HIDDEN_ADVICE : REPEAT}`];
}
