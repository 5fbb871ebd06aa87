/** All goals that a request can name. The names are Cruise Control's. */
import { nearest } from '@skarab/base';
import type { GoalSettings } from '../goal-settings.ts';
import type { ClusterModel } from '../model/model.ts';
import { Resource, WHOLE_CPU } from '../model/resources.ts';
import { invalidRequest } from '../rebalance-error.ts';
import { capacityGoal, DiskCapacityGoal } from './capacity.ts';
import { diskCapacityGoal, diskDistributionGoal } from './disks.ts';
import { distributionGoal } from './distribution.ts';
import type { Goal } from './goal.ts';
import { MinTopicLeadersGoal } from './min-topic-leaders.ts';
import { preferredLeaderGoal } from './preferred-leaders.ts';
import { RackGoal } from './racks.ts';
import { TopicReplicaGoal } from './topic-replicas.ts';

/**
 * Returns the names of the topics that fully match a regular expression.
 *
 * @throws RebalanceError
 */
export type TopicMatcher = (pattern: string) => ReadonlySet<string>;

type GoalFactory = (model: ClusterModel, settings: GoalSettings, matching: TopicMatcher) => Goal;

const networkOutCapacity =
  (resource: Resource): GoalFactory =>
  (model, { networkOutCapacity: capacity, networkOutCapacityThreshold: threshold }) =>
    capacityGoal(
      model,
      resource,
      ({ state }) => (state.networkOut ?? capacity) * threshold,
      'network.outbound.capacity.bytes.per.second',
    );

export const GOALS: Readonly<Record<string, GoalFactory>> = {
  RackAwareGoal: (model) => new RackGoal(model, true),
  RackAwareDistributionGoal: (model) => new RackGoal(model, false),
  MinTopicLeadersPerBrokerGoal: (model, { minLeaderTopics, minTopicLeaders }, matching) =>
    new MinTopicLeadersGoal(model, matching(minLeaderTopics), minTopicLeaders),
  ReplicaCapacityGoal: (model, { maxReplicas }) =>
    capacityGoal(model, Resource.REPLICAS, () => maxReplicas, 'max.replicas.per.broker'),
  DiskCapacityGoal: (model) => new DiskCapacityGoal(model),
  NetworkInboundCapacityGoal: (model, { networkInCapacity: capacity, networkInCapacityThreshold: threshold }) =>
    capacityGoal(
      model,
      Resource.NETWORK_IN,
      ({ state }) => (state.networkIn ?? capacity) * threshold,
      'network.inbound.capacity.bytes.per.second',
    ),
  NetworkOutboundCapacityGoal: networkOutCapacity(Resource.NETWORK_OUT),
  CpuCapacityGoal: (model, { cpuCapacityThreshold }) =>
    capacityGoal(model, Resource.CPU, () => WHOLE_CPU * cpuCapacityThreshold, 'cpu.capacity.threshold'),
  ReplicaDistributionGoal: (model, { replicaBalance }) => distributionGoal(model, Resource.REPLICAS, replicaBalance, 0),
  PotentialNwOutGoal: networkOutCapacity(Resource.POTENTIAL_OUT),
  DiskUsageDistributionGoal: (model, { diskBalance, diskMinGap }) =>
    distributionGoal(model, Resource.DISK, diskBalance, diskMinGap),
  NetworkInboundUsageDistributionGoal: (model, { networkInBalance, networkMinGap }) =>
    distributionGoal(model, Resource.NETWORK_IN, networkInBalance, networkMinGap),
  NetworkOutboundUsageDistributionGoal: (model, { networkOutBalance, networkMinGap }) =>
    distributionGoal(model, Resource.NETWORK_OUT, networkOutBalance, networkMinGap),
  CpuUsageDistributionGoal: (model, { cpuBalance, cpuMinGap }) =>
    distributionGoal(model, Resource.CPU, cpuBalance, cpuMinGap * WHOLE_CPU),
  TopicReplicaDistributionGoal: (model, settings) => new TopicReplicaGoal(model, settings),
  LeaderReplicaDistributionGoal: (model, { leaderBalance }) =>
    distributionGoal(model, Resource.LEADERS, leaderBalance, 0),
  LeaderBytesInDistributionGoal: (model, { networkInBalance, networkMinGap }) =>
    distributionGoal(model, Resource.LEADER_BYTES_IN, networkInBalance, networkMinGap),
  PreferredLeaderElectionGoal: preferredLeaderGoal,
  IntraBrokerDiskCapacityGoal: diskCapacityGoal,
  IntraBrokerDiskUsageDistributionGoal: diskDistributionGoal,
};

/**
 * Returns a goal's canonical name. The given name may be in any letter case, or be Cruise Control's full Java class
 * name.
 *
 * @throws RebalanceError
 */
export function resolveGoalName(given: string): string {
  const simple = given.slice(given.lastIndexOf('.') + 1);
  const names = Object.keys(GOALS);
  const name = names.find((known) => known.toLowerCase() === simple.toLowerCase());
  if (name !== undefined) return name;
  const similar = nearest(simple, names);
  const hint = similar === undefined ? `the goals are ${names.join(', ')}` : `did you mean ${similar}?`;
  throw invalidRequest(`There is no goal ${simple}; ${hint}`);
}
