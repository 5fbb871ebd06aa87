/** The goal of `demote_broker`: it moves leadership off the given brokers, and leaves their replicas in place. */
import { formatCount } from '../format.ts';
import type { ClusterModel } from '../model/model.ts';
import { Resource } from '../model/resources.ts';
import { type BrokerGoal, NO_PROBLEMS } from './goal.ts';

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
