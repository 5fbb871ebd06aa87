/** Validates a request against the cluster, and translates it into the options for building the cluster model. */
import type { Steps } from '@skarab/base';
import { type ClusterSnapshot, NO_BROKER, type PartitionState } from '../cluster/snapshot.ts';
import type { TopicMatcher } from '../goals/catalogue.ts';
import type { OptimizationOptions, Placement } from '../model/build-model.ts';
import { invalidRequest, RebalanceError } from '../rebalance-error.ts';
import { factorPlacements, undoPlacements } from './placements.ts';
import type { DiskName, Operation, RebalanceRequest } from './request.ts';

interface OptionSettings {
  readonly excludedTopics: string;
  readonly stateTopic: string;
}

/** @throws RebalanceError if the request names an unknown broker, disk or topic, or contradicts itself. */
export function* buildOptimizationOptions(
  snapshot: ClusterSnapshot,
  request: RebalanceRequest,
  settings: OptionSettings,
  matching: TopicMatcher,
): Steps<OptimizationOptions> {
  const { operation, excludedBrokers = [], removedBrokers = [], demotedBrokers = [], destinations } = request;
  const named = 'brokers' in operation ? operation.brokers : [];
  const disks = operation.kind === 'remove-disks' ? operation.disks : [];
  if ('brokers' in operation && named.length === 0) throw invalidRequest('The request names no broker');

  checkBrokers(snapshot, [
    ...named,
    ...excludedBrokers,
    ...(destinations ?? []),
    ...disks.map((disk) => disk.brokerId),
  ]);

  const both = named.find((id) => excludedBrokers.includes(id));
  if (both !== undefined) throw invalidRequest(`Broker ${both} is excluded, so the operation cannot change it`);
  if (operation.kind === 'add-brokers') checkOpen(snapshot, named);
  checkDisks(snapshot, disks);
  const leaving = new Set(leavingBrokers(snapshot, operation));

  // When disks are removed, exclude all other brokers. Otherwise, a full disk on another broker could prevent emptying
  // a failing disk.
  const others = snapshot.brokers.flatMap(({ id }) =>
    disks.length > 0 && !disks.some(({ brokerId }) => brokerId === id) ? [id] : [],
  );
  const removed = removedBrokers.filter((id) => !destinations?.includes(id));
  const excluded = new Set([...excludedBrokers, ...removed, ...others].filter((id) => !named.includes(id)));
  const demoted = demotedBrokers.filter((id) => !named.includes(id));

  return {
    leaving,
    excluded,
    demoted: new Set(operation.kind === 'demote-brokers' ? [...demoted, ...named] : demoted),
    destinations: destinations && new Set(destinations),
    isDiskLeaving: (id, path) => disks.some((disk) => disk.brokerId === id && isSamePath(disk.path, path)),
    excludedTopics: new Set([...matching(settings.excludedTopics), ...matching(request.excludedTopics ?? '')]),
    pinned: yield* skippedByDemotion(snapshot, operation),
    demoting: new Set(operation.kind === 'demote-brokers' ? named : []),
    placements: yield* buildPlacements(snapshot, operation, { leaving, excluded }, settings.stateTopic, matching),
    movesOffline: operation.kind === 'fix-offline-replicas',
    usesPeaks: true,
  };
}

function* skippedByDemotion({ topics }: ClusterSnapshot, operation: Operation): Steps<Set<PartitionState>> {
  const skipped = new Set<PartitionState>();
  if (operation.kind !== 'demote-brokers') return skipped;
  const { brokers, skipsUnderReplicated, skipsFollowers } = operation;
  for (const { partitions } of topics) {
    for (const state of partitions) {
      const { replicas, isr, leader } = state;
      // The brokers do not count as mere followers of a partition if one of them is its preferred leader, because Kafka
      // would soon make that broker the leader again.
      const isFollowed = !brokers.includes(leader) && !brokers.includes(replicas[0]!);
      if ((skipsUnderReplicated && isr.length < replicas.length) || (skipsFollowers && isFollowed)) skipped.add(state);
    }
    yield;
  }
  return skipped;
}

function leavingBrokers({ brokers }: ClusterSnapshot, operation: Operation): readonly number[] {
  if (operation.kind === 'remove-brokers') return operation.brokers;
  return operation.kind === 'fix-offline-replicas' ? brokers.filter(({ isAlive }) => !isAlive).map(({ id }) => id) : [];
}

function* buildPlacements(
  snapshot: ClusterSnapshot,
  operation: Operation,
  { leaving, excluded }: Pick<OptimizationOptions, 'leaving' | 'excluded'>,
  stateTopic: string,
  matching: TopicMatcher,
): Steps<ReadonlyMap<PartitionState, Placement>> {
  if (operation.kind === 'undo') return yield* undoPlacements(snapshot, operation.moves);
  const factors = new Map<string, number>();
  if (operation.kind === 'change-replication-factor') {
    for (const { topics, factor } of operation.changes) {
      const names = matching(topics);
      if (!Number.isInteger(factor) || factor < 1) throw invalidRequest('A replication factor must be at least 1');
      if (names.size === 0) throw invalidRequest(`No topic matches ${topics}`);
      for (const name of names) {
        if ((factors.get(name) ?? factor) !== factor) throw invalidRequest(`${name} is given two replication factors`);
        factors.set(name, factor);
      }
    }
  }

  // Lower the state topic's replication factor if necessary, so that this topic does not prevent the removal of
  // brokers.
  const own = snapshot.topics.find(({ name }) => name === stateTopic)?.partitions[0];
  const remaining = snapshot.brokers.filter(
    ({ id, isAlive }) => !leaving.has(id) && (own?.replicas.includes(id) || (isAlive && !excluded.has(id))),
  ).length;
  if (leaving.size > 0 && remaining > 0 && own !== undefined && own.replicas.length > remaining)
    factors.set(stateTopic, remaining);
  return yield* factorPlacements(snapshot, factors, leaving);
}

function checkBrokers({ brokers }: ClusterSnapshot, ids: readonly number[]): void {
  const unknown = ids.find((id) => id === NO_BROKER || !brokers.some((broker) => broker.id === id));
  if (unknown !== undefined) throw new RebalanceError('BROKER_NOT_AVAILABLE', `Broker ${unknown} does not exist.`);
}

function checkAlive({ brokers }: ClusterSnapshot, ids: readonly number[]): void {
  const dead = brokers.find(({ id, disks }) => ids.includes(id) && disks.length === 0);
  if (dead !== undefined) throw invalidRequest(`Broker ${dead.id} does not respond. Start it, and try again`);
}

function checkOpen(snapshot: ClusterSnapshot, ids: readonly number[]): void {
  checkAlive(snapshot, ids);
  const closed = snapshot.brokers.find(({ id, disks }) => ids.includes(id) && disks.every((disk) => disk.isCordoned));
  if (closed !== undefined)
    throw invalidRequest(`Broker ${closed.id} is cordoned. Delete its cordoned.log.dirs, and try again`);
}

function checkDisks(snapshot: ClusterSnapshot, named: readonly DiskName[]): void {
  for (const { brokerId, path } of named) {
    checkAlive(snapshot, [brokerId]);
    const { disks } = snapshot.brokers.find(({ id }) => id === brokerId)!;
    const disk = disks.find((other) => isSamePath(other.path, path));
    const paths = disks.map((other) => other.path).join(', ');
    if (disk === undefined) throw invalidRequest(`Broker ${brokerId} has no disk ${path}; it has ${paths}`);
    if (!disk.isOnline)
      throw invalidRequest(`The disk ${path} of broker ${brokerId} has failed. Fix the offline replicas instead`);
  }
}

const isSamePath = (a: string, b: string): boolean => a === b || a === `${b}/` || `${a}/` === b;
