/**
 * The goal that each partition is led by its preferred (first) replica. No action can violate it, because every leader
 * change also makes the new leader the preferred replica.
 */
import type { Steps } from '@skarab/base';
import { type ClusterModel, ReplicaFlag } from '../model/model.ts';
import { type BrokerGoal, NO_PROBLEMS } from './goal.ts';

export const PREFERRED_LEADERS = 'PreferredLeaderElectionGoal';

/**
 * Lets each preferred replica lead, if it can. The controller does the same within minutes, so a balance that counts on
 * the current leaders, such as those after a rolling restart, would not last.
 */
export function* electPreferredLeaders(model: ClusterModel): Steps<void> {
  const goal = preferredLeaderGoal(model);
  for (let partition = 0; partition < goal.checkCount; partition++) {
    for (const { receiver, text } of goal.problemsAt(partition)) {
      const reason = { goal: PREFERRED_LEADERS, text: text() };
      model.moveLeader(partition, receiver!, { reason, broker: receiver!, change: 'gains-leader' });
    }
    if (partition % 1024 === 0) yield;
  }
}

export function preferredLeaderGoal(model: ClusterModel): BrokerGoal {
  const { leaderOf, preferredOf, brokerOf, brokers } = model;

  return {
    level: 'brokers',
    movementTypes: ['leader'],
    advice: 'Make it a soft goal.',
    checkCount: model.partitions.length,
    problemsAt: (partition) => {
      const leader = leaderOf[partition]!;
      const preferred = preferredOf[partition]!;
      if (leader === preferred || model.has(leader, ReplicaFlag.PINNED)) return NO_PROBLEMS;
      const { canLead, state } = brokers[brokerOf[preferred]!]!;
      if (!canLead || model.has(preferred, ReplicaFlag.PINNED | ReplicaFlag.OUT_OF_SYNC)) return NO_PROBLEMS;
      return [
        {
          broker: brokerOf[leader]!,
          isShortage: false,
          receiver: brokerOf[preferred]!,
          amount: () => Number(leaderOf[partition] !== preferredOf[partition]),
          text: () => `${model.nameOf(partition)} is not led by its preferred leader, broker ${state.id}`,
          candidates: () => [leader],
        },
      ];
    },
    change: ({ movementType, out, to }) =>
      movementType === 'leader' && brokerOf[preferredOf[model.partitionOf[out]!]!] === to ? -1 : 0,
  };
}
