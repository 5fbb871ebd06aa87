/**
 * Members of a share group join, leave and die, and so do the leaders of its partitions and the share coordinators.
 */
import { ApplicationShareMember } from '../clients/application-share-member.ts';
import { LOCK_DURATION_MS, Shared } from '../workloads/shared.ts';
import { causeFaults, type Victim } from './faults.ts';
import type { Scenario } from './scenario.ts';
import { someLeader, someNode } from './victims.ts';

const ROUNDS = 6;
const COORDINATOR_PARTITIONS = 2;

const victims: readonly Victim[] = [
  someNode,
  someLeader,
  (simulation) => someLeader(simulation, '__share_group_state', COORDINATOR_PARTITIONS),
  (simulation) => someLeader(simulation, '__consumer_offsets', 1),
  ({ activeController }) => activeController,
];

export const share: Scenario = {
  name: 'share',
  properties: {
    'group.share.min.session.timeout.ms': '1000',
    'group.share.session.timeout.ms': '6000',
    'group.share.min.heartbeat.interval.ms': '500',
    'group.share.heartbeat.interval.ms': '500',
    'group.share.min.record.lock.duration.ms': '1000',
    'group.share.record.lock.duration.ms': String(LOCK_DURATION_MS),
    'group.share.delivery.count.limit': '10',
    'share.coordinator.state.topic.num.partitions': String(COORDINATOR_PARTITIONS),
    // Use a small value, so that the coordinator writes both snapshot records and update records.
    'share.coordinator.snapshot.update.records.per.snapshot': '20',
  },
  workload: (...world) => new Shared(...world),
  disrupt: ({ simulation }) => causeFaults(simulation, victims, ROUNDS),
};

/** The share group scenario with the share consumers of @skarab/client. */
export const clientShare: Scenario = {
  ...share,
  name: 'client-share',
  workload: (...world) => new Shared(...world, ApplicationShareMember),
};
