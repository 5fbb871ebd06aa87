/** The goal of `demote_broker`: it moves leadership off the given brokers, and leaves their replicas in place. */
import type { Steps } from '@skarab/base';
import { formatCount } from '../format.ts';
import { type ClusterModel, ReplicaFlag } from '../model/model.ts';
import { Resource } from '../model/resources.ts';
import { type BrokerGoal, NO_PROBLEMS } from './goal.ts';

export const DEMOTION = 'DemotionGoal';

/** Passes the leadership on where the search had to put a leader's replica on a demoted broker. */
export function* relieveDemoted(model: ClusterModel): Steps<void> {
  const reason = { goal: DEMOTION, text: 'its new replica is on a demoted broker' };
  const leaders = (broker: number): number => model.load(broker, Resource.LEADERS);
  for (const [partition, leader] of model.leaderOf.entries()) {
    if (partition % 4096 === 0) yield;
    if (!model.has(leader, ReplicaFlag.MOVED) || model.brokers[model.brokerOf[leader]!]!.canLead) continue;
    const candidates: number[] = [];
    for (let replica = model.firstReplica[partition]!; replica < model.firstReplica[partition + 1]!; replica++)
      if (model.brokers[model.brokerOf[replica]!]!.canLead && !model.has(replica, ReplicaFlag.OUT_OF_SYNC))
        candidates.push(model.brokerOf[replica]!);
    const [best] = candidates.sort((a, b) => leaders(a) - leaders(b));
    if (best !== undefined) model.moveLeader(partition, best, { reason, broker: best, change: 'gains-leader' });
  }
}

export function demotionGoal(model: ClusterModel, brokerIds: readonly number[]): BrokerGoal {
  const isDemoted = Uint8Array.from(model.brokers, ({ state }) => Number(brokerIds.includes(state.id)));
  return {
    level: 'brokers',
    movementTypes: ['leader'],
    advice: 'Only another replica that is in sync can take over a partition.',
    checkCount: model.brokers.length,
    problemsAt: (broker) => {
      const amount = (): number => model.load(broker, Resource.LEADERS);
      if (isDemoted[broker] === 0 || amount() === 0) return NO_PROBLEMS;
      const { id } = model.brokers[broker]!.state;
      const text = (): string => `broker ${id} is demoted, and leads ${formatCount(amount(), 'partition')}`;
      return [{ broker, isShortage: false, amount, text, candidates: (on) => model.replicasOn[on]! }];
    },
    change: (action) => action.flow(Resource.LEADERS) * (isDemoted[action.to]! - isDemoted[action.from]!),
  };
}
