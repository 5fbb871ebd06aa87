/** The cells that say how a group is doing. */
import type { GroupStatus, Progress, TimeLag } from '../../src/api/groups.ts';
import { count, counted, duration } from '../shared/format.ts';
import { Badge, type Tone } from '../shared/layout.tsx';
import { Sparkline } from '../shared/sparkline.tsx';

const BADGES: Readonly<Record<Progress, readonly [string, Tone]>> = {
  'up-to-date': ['Up to date', 'good'],
  'keeping-up': ['Keeping up', 'good'],
  'catching-up': ['Catching up', 'warning'],
  behind: ['Behind', 'warning'],
  'falling-behind': ['Falling behind', 'warning'],
  stuck: ['Stuck', 'critical'],
  stopped: ['Not consuming', 'neutral'],
  unknown: ['Unknown', 'neutral'],
};
const BOUNDS = { 'at-least': '≥ ', 'at-most': '≤ ' };

export function ProgressBadge({ group }: { readonly group: GroupStatus }) {
  const { progress, stuckMs, catchUpMs, lostCount, untrackedCount } = group;
  if (group.isUnassigned) return <Badge tone="warning">No partitions</Badge>;
  if (progress === undefined) return <>–</>;
  const [text, tone] = BADGES[progress];
  const isPartial = tone === 'good' && untrackedCount !== undefined;
  return (
    <Badge tone={lostCount !== undefined && tone === 'good' ? 'warning' : isPartial ? 'neutral' : tone}>
      {text}
      {isPartial && `, except in ${counted(untrackedCount, 'partition')}`}
      {stuckMs !== undefined && ` for ${duration(stuckMs)}`}
      {catchUpMs !== undefined && ` in ${duration(catchUpMs)}`}
      {lostCount !== undefined && `, missed ${count(lostCount)}`}
    </Badge>
  );
}

export const Lag = ({ group }: { readonly group: GroupStatus }) => (
  <>
    {count(group.lag)}
    <Sparkline series={group.lagHistory} />
  </>
);

/** Shows the time lag: the age of the oldest record that the group has not consumed. */
export const timeBehind = ({ lagMs, lagBound }: TimeLag): string =>
  lagMs === 0 ? '0 s' : (lagBound === undefined ? '' : BOUNDS[lagBound]) + duration(lagMs);
