/**
 * The goal that finds a broker for each replica that needs one. A replica needs a broker in these cases:
 *
 * - Its current broker is being removed.
 * - Its disk has failed.
 * - It is new, because the replication factor was raised.
 */
import type { Steps } from '@skarab/base';
import { NO_BROKER } from '../cluster/snapshot.ts';
import { formatCount } from '../format.ts';
import { type ClusterModel, ReplicaFlag } from '../model/model.ts';
import { type BrokerGoal, NO_PROBLEMS } from './goal.ts';

export function* evacuationGoal(model: ClusterModel): Steps<BrokerGoal> {
  // Place large replicas first, while there is the most free space. Bucketing by powers of two is precise enough, and
  // needs no sort.
  const byMagnitude = Array.from({ length: 64 }, (): number[] => []);
  for (const replicas of model.replicasOn) {
    for (const replica of replicas)
      if (model.has(replica, ReplicaFlag.MUST_LEAVE))
        byMagnitude[63 - Math.floor(Math.log2(model.sizeOf(replica) + 1))]!.push(replica);
    yield;
  }

  // A replica that is being reassigned cannot move. Check those first, so that the error is about one of them.
  const { pinned = [], free = [] } = Object.groupBy(byMagnitude.flat(), (replica) =>
    model.has(replica, ReplicaFlag.PINNED) ? 'pinned' : 'free',
  );
  const leaving = pinned.concat(free);
  const receivers = model.brokers.filter(({ canReceive }) => canReceive).length;

  return {
    level: 'brokers',
    movementTypes: ['replica'],
    advice:
      pinned.length > 0
        ? 'Wait for the end of that reassignment, or cancel it.'
        : `Each replica of a partition needs a broker of its own, and ${formatCount(receivers, 'broker')} can take replicas. ` +
          'Add brokers, or lower the replication factor.',
    checkCount: leaving.length,
    problemsAt: (place) => {
      const replica = leaving[place]!;
      const amount = (): number => Number(model.has(replica, ReplicaFlag.MUST_LEAVE));
      if (amount() === 0) return NO_PROBLEMS;
      const broker = model.brokerOf[replica]!;
      return [{ broker, isShortage: false, amount, text: () => describe(model, replica), candidates: () => [replica] }];
    },
    change: ({ movementType, out }) => (movementType === 'replica' && model.has(out, ReplicaFlag.MUST_LEAVE) ? -1 : 0),
  };
}

function describe(model: ClusterModel, replica: number): string {
  const name = model.nameOf(model.partitionOf[replica]!);
  const { state, isLeaving } = model.brokers[model.brokerOf[replica]!]!;
  if (state.id === NO_BROKER) return `${name} needs another replica`;
  if (model.has(replica, ReplicaFlag.PINNED))
    return `${name} must leave broker ${state.id}, but is already being reassigned`;
  if (!isLeaving) return `the replica of ${name} on broker ${state.id} is on a failed disk`;
  return `${name} must leave broker ${state.id}, which is ${state.isAlive ? 'being removed' : 'dead'}`;
}
