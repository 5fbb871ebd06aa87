/** The search for intra-broker goals. It moves replicas between disks of the same broker. */
import type { Steps } from '@skarab/base';
import { type DiskGoal, distanceFromBounds, type RankedGoal } from '../goals/goal.ts';
import { type Broker, type Disk, diskWithMostFreeSpace } from '../model/brokers.ts';
import { type ClusterModel, NONE, ReplicaFlag } from '../model/model.ts';
import { impossible } from '../rebalance-error.ts';

export const EVACUATION = 'EvacuationGoal';

/** How many replicas of each disk are tried for swaps. */
const SWAP_CANDIDATES = 32;
/**
 * A swap must reduce the violation by at least this fraction of the bytes that it copies, unless it fully solves the
 * disk's problem.
 */
const MIN_GAIN_FRACTION = 0.05;

interface DiskMove {
  readonly replica: number;
  readonly target: Disk;
  /** In a swap, the replica that goes in the other direction. */
  readonly back?: number;
}

/**
 * Empties the disks that are being removed, largest replica first.
 *
 * @throws RebalanceError if a broker has no other usable disk.
 */
export function* evacuateDisks(model: ClusterModel): Steps<void> {
  for (const disk of model.disks.filter(({ isLeaving }) => isLeaving)) {
    const broker = model.brokers[disk.broker]!;
    const place = `the disk ${disk.state.path} of broker ${broker.state.id}`;
    const reason = { goal: EVACUATION, text: `${place} is being removed` };
    const replicas = model.replicasOn[broker.index]!.filter((replica) => model.diskOf[replica] === disk.index);
    for (const replica of replicas.sort((a, b) => model.sizeOf(b) - model.sizeOf(a))) {
      const target = diskWithMostFreeSpace(broker);
      if (target === undefined) {
        const obstacle = { goal: EVACUATION, brokerId: broker.state.id };
        throw impossible(obstacle, `${place} is the last one that takes replicas`, 'Remove the broker instead.');
      }
      model.moveToDisk(replica, target, reason);
      yield;
    }
  }
}

/**
 * Optimizes one intra-broker goal without making any of the `protectedGoals` worse. Returns whether any replica has
 * moved.
 */
export function* improveDisks(
  model: ClusterModel,
  { name, goal }: RankedGoal<DiskGoal>,
  protectedGoals: readonly DiskGoal[],
): Steps<boolean> {
  let hasMoved = false;
  for (const broker of model.brokers) {
    while (broker.disks.length > 1 && goal.problemsAt(broker.index).length > 0) {
      const move: DiskMove | undefined =
        bestMove(model, broker, goal, protectedGoals) ?? (yield* bestSwap(model, broker, goal, protectedGoals));
      yield;
      if (move === undefined) break;
      const source = model.disks[model.diskOf[move.replica]!]!;
      const cause = distanceFromBounds(source.load, ...goal.boundsOf(source)) > 0 ? source : move.target;
      const reason = { goal: name, text: goal.describe(cause) };
      model.moveToDisk(move.replica, move.target, reason);
      if (move.back !== undefined) model.moveToDisk(move.back, source, reason);
      hasMoved = true;
    }
  }

  return hasMoved;
}

/**
 * Returns the single move with the best score: its reduction of the violation, minus half the bytes that it has to
 * copy.
 */
function bestMove(
  model: ClusterModel,
  broker: Broker,
  goal: DiskGoal,
  protectedGoals: readonly DiskGoal[],
): DiskMove | undefined {
  const [change, ...protectedChanges] = [goal, ...protectedGoals].map((one) => changeFunction(broker, one));
  let best: DiskMove | undefined;
  let bestScore = Number.NEGATIVE_INFINITY;

  for (const replica of model.replicasOn[broker.index]!) {
    if (model.diskOf[replica] === NONE || model.has(replica, ReplicaFlag.PINNED)) continue;
    const source = model.disks[model.diskOf[replica]!]!;
    const size = model.sizeOf(replica);
    const cost = model.has(replica, ReplicaFlag.MOVED) ? 0 : size / 2;

    for (const target of broker.disks) {
      if (target === source || !target.canReceive || target.load + size > target.limit) continue;
      const gain = -change!(source, target, size);
      if (gain <= 0 || gain - cost <= bestScore) continue;
      if (protectedChanges.some((protectedGoal) => protectedGoal(source, target, size) > 0)) continue;
      best = { replica, target };
      bestScore = gain - cost;
    }
  }

  return best;
}

/**
 * Returns the swap that reduces the violation most. The two moves run one after the other, so the first replica must
 * fit before the second has freed any space.
 */
function* bestSwap(
  model: ClusterModel,
  broker: Broker,
  goal: DiskGoal,
  protectedGoals: readonly DiskGoal[],
): Steps<DiskMove | undefined> {
  const [change, ...protectedChanges] = [goal, ...protectedGoals].map((one) => changeFunction(broker, one));
  const open = broker.disks.filter(({ canReceive }) => canReceive);
  const candidates = new Map(open.map((disk) => [disk, swapCandidates(model, disk)]));
  let best: DiskMove | undefined;
  let bestGain = 0;

  for (const source of open) {
    const amount = distanceFromBounds(source.load, ...goal.boundsOf(source));
    for (const target of amount === 0 ? [] : open.filter((disk) => disk !== source)) {
      for (const replica of candidates.get(source)!) {
        for (const back of candidates.get(target)!) {
          const size = model.sizeOf(replica);
          const backSize = model.sizeOf(back);
          const gain = -change!(source, target, size - backSize);
          if (gain <= bestGain || gain < Math.min(amount, (size + backSize) * MIN_GAIN_FRACTION)) continue;
          const fits = fitsInTurn(target, size, source, backSize) || fitsInTurn(source, backSize, target, size);
          if (!fits || protectedChanges.some((protectedGoal) => protectedGoal(source, target, size - backSize) > 0))
            continue;
          [best, bestGain] = [{ replica, target, back }, gain];
        }
      }

      yield;
    }
  }

  return best;
}

/**
 * Whether a swap fits in this order: first `size` bytes move from `second` to `first`, and then `backSize` bytes move
 * the other way.
 */
const fitsInTurn = (first: Disk, size: number, second: Disk, backSize: number): boolean =>
  first.load + size <= first.limit && second.load - size + backSize <= second.limit;

/** Returns a sample of the disk's movable replicas, spread evenly from the largest to the smallest. */
function swapCandidates(model: ClusterModel, disk: Disk): number[] {
  const replicas = model.replicasOn[disk.broker]!.filter(
    (replica) => model.diskOf[replica] === disk.index && !model.has(replica, ReplicaFlag.PINNED),
  ).sort((a, b) => model.sizeOf(b) - model.sizeOf(a));
  return replicas.filter((_, rank) => rank % Math.ceil(replicas.length / SWAP_CANDIDATES) === 0);
}

/**
 * Returns a function that computes how moving `size` bytes between two of the broker's disks changes the goal's
 * violation.
 */
function changeFunction({ disks }: Broker, goal: DiskGoal): (source: Disk, target: Disk, size: number) => number {
  const bounds = disks.map(goal.boundsOf);
  const changeAt = ({ index, load }: Disk, added: number): number => {
    const [lower, upper] = bounds[index - disks[0]!.index]!;
    return distanceFromBounds(load + added, lower, upper) - distanceFromBounds(load, lower, upper);
  };
  return (source, target, size) => changeAt(source, -size) + changeAt(target, size);
}
