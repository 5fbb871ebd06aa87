/**
 * The goal that each partition is led by its preferred (first) replica. No action can violate it, because every leader
 * change also makes the new leader the preferred replica.
 */
import { type ClusterModel, ReplicaFlag } from '../model/model.ts';
import { type BrokerGoal, NO_PROBLEMS } from './goal.ts';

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
