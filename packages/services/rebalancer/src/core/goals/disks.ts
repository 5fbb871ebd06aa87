/** The intra-broker goals, which limit and balance the bytes on the disks of each broker. */
import { formatBytes } from '../format.ts';
import type { GoalSettings } from '../goal-settings.ts';
import type { Disk } from '../model/brokers.ts';
import type { ClusterModel } from '../model/model.ts';
import { boundsAround } from './distribution.ts';
import { type DiskGoal, distanceFromBounds, NO_PROBLEMS } from './goal.ts';

function diskGoal(model: ClusterModel, boundsOf: DiskGoal['boundsOf'], advice: string): DiskGoal {
  const amountOf = (disk: Disk): number => distanceFromBounds(disk.load, ...boundsOf(disk));
  const describe = (disk: Disk): string => {
    const [lower, upper] = boundsOf(disk);
    const limit =
      disk.load > upper ? `above the limit of ${formatBytes(upper)}` : `below the limit of ${formatBytes(lower)}`;
    const { id } = model.brokers[disk.broker]!.state;
    return `the disk ${disk.state.path} of broker ${id} stores ${formatBytes(disk.load)}, ${limit}`;
  };

  return {
    level: 'disks',
    checkCount: model.brokers.length,
    advice,
    boundsOf,
    describe,
    problemsAt: (broker) => {
      const { isMember, disks } = model.brokers[broker]!;
      if (!isMember) return NO_PROBLEMS;
      return disks
        .filter((disk) => amountOf(disk) > 0)
        .map((disk) => ({ broker, amount: () => amountOf(disk), text: () => describe(disk) }));
    },
  };
}

export function diskCapacityGoal(model: ClusterModel): DiskGoal {
  return diskGoal(model, ({ limit }) => [0, limit], 'Add disks or brokers, or raise disk.capacity.threshold.');
}

export function diskDistributionGoal(model: ClusterModel, { diskBalance, diskMinGap }: GoalSettings): DiskGoal {
  const boundsOf = (disk: Disk): [number, number] => {
    if (!disk.canReceive) return [0, Number.POSITIVE_INFINITY];
    const open = model.brokers[disk.broker]!.disks.filter(({ canReceive }) => canReceive);
    const isBySize = open.every(({ state }) => state.totalBytes > 0);
    const weightOf = ({ state }: Disk): number => (isBySize ? state.totalBytes : 1);
    const total = open.reduce((sum, { load }) => sum + load, 0);
    const share = (total * weightOf(disk)) / open.reduce((sum, other) => sum + weightOf(other), 0);
    return boundsAround(share, diskBalance, diskMinGap);
  };
  return diskGoal(model, boundsOf, 'Raise disk.balance.threshold, or make it a soft goal.');
}
