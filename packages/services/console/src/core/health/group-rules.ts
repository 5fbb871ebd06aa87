/** The health rules for groups. They put `judgeGroup`'s verdict into words. */
import type { Judgement } from '../history/group-status.ts';
import { type GroupTrack, hasMembers } from '../history/group-track.ts';
import { ageOf, lostIn } from '../history/position-track.ts';
import { BEYOND_END } from '../reading.ts';
import { CONNECT_CAUSE } from './connector-rules.ts';
import { connectorCause, type Finding, transactionCause, unknownFinding } from './findings.ts';
import { counted, durationText, listText } from './wording.ts';

type Wording = Pick<Finding, 'severity' | 'text' | 'plural' | 'nextStep'> & Partial<Finding>;

/** A group whose unread records are all younger than this has been consuming lately, so it is not abandoned. */
const LATELY_MS = 30 * 60_000;
const UNREAD =
  ' The console could not read these offsets, which needs the READ permission. They may all be of aborted transactions.';
const UNSTARTED =
  ' If it is a share group that starts at the end, the console needs DESCRIBE_CONFIGS on the group to know that.';

function outlookOf({ progress, catchUpMs }: Judgement['status']): string {
  if (catchUpMs !== undefined) return ` It will catch up in about ${durationText(catchUpMs)}.`;
  return progress === 'falling-behind' ? ' Its lag is growing.' : '';
}

function describeLag(group: GroupTrack, { status, late }: Judgement): Wording | undefined {
  if (late === undefined) return undefined;
  const { position, ageMs, stuckMs, count } = late;
  const { topic, partition, offset, committed, lag } = position;
  const name = `The group ${group.groupId}`;
  const place = `${topic}-${partition}${count > 1 ? ` and ${counted(count - 1, 'other partition')}` : ''}`;
  const age = `${status.lagBound === undefined ? '' : 'at least '}${durationText(ageMs)}`;
  const total = group.positions.reduce((sum, one) => sum + one.lag, 0);
  const behind = `${age} behind, by about ${counted(total, 'record')}`;

  if (stuckMs !== undefined)
    return {
      severity: 'critical',
      text: `${name} is stuck at offset ${committed ?? offset} of ${place}. It has not moved there for ${durationText(stuckMs)}, and is ${behind}.`,
      plural: 'groups are stuck',
      nextStep:
        "Look at that record, and at the consumer's log. If the consumer cannot process the record, stop the group and move its offset past it.",
      ...(lostIn(position) > 0
        ? { nextStep: "The record at that offset has been deleted. Look at the consumer's log, and restart it." }
        : { link: { to: 'topic', name: topic, at: { partition, offset } } }),
    };

  if (status.progress === 'stopped')
    return group.activeMs === undefined && ageOf(position).maxMs > LATELY_MS
      ? {
          severity: 'notice',
          text: `${name} has no members, and is ${behind}.`,
          plural: 'groups have no members, and are behind',
          nextStep: 'Start its consumers, or check whether they keep crashing. Delete the group if nobody needs it.',
        }
      : {
          severity: 'warning',
          text: `${name} has ${group.hadMember ? 'lost all its members' : 'no members'}, and is ${behind}.`,
          plural: 'groups have stopped consuming',
          nextStep:
            'Read the logs of its consumers, and start them. If they fail again, look at the first unread record.',
        };

  if (committed === undefined)
    return {
      severity: 'warning',
      text: `${name} has never committed in ${topic}-${partition}, where about ${counted(lag, 'record')} may have waited for ${age}.`,
      plural: 'groups have never committed in one of their partitions',
      nextStep:
        'Check whether its consumer hangs at the first record. If it has started at the end on purpose, its first commit ends this warning.',
    };

  return {
    severity: 'warning',
    text: `${name} is ${behind}.${outlookOf(status)}`,
    plural: 'groups are behind',
    nextStep:
      status.progress === 'catching-up'
        ? 'Wait, or add consumers if that is too long.'
        : hasMembers(group.state)
          ? 'If one partition is behind, look at the record at its offset. If all are, add consumers or make them faster.'
          : 'It has no members, but has committed lately. Check whether its job runs, or is only between two runs.',
  };
}

function describeLoss(
  { groupId, positions, abandoned, activeMs }: GroupTrack,
  { status }: Judgement,
): Wording | undefined {
  if (status.lostCount === undefined) return undefined;
  const places = positions.filter((one) => lostIn(one) > 0 && !abandoned?.includes(one.topic));
  const where = listText(places.map(({ topic, partition }) => `${topic}-${partition}`));
  return {
    // A single offset may have been a transaction marker.
    severity: activeMs !== undefined && places.some((one) => lostIn(one) > 1) ? 'warning' : 'notice',
    text: `The group ${groupId} has missed about ${counted(status.lostCount, 'record')} of ${where}. They were deleted before it had committed past them.`,
    plural: 'groups have missed records that were deleted',
    nextStep:
      'Restore them from their source if it needs them, and check the retention. Its next commit or a reset of its offsets ends this report.',
  };
}

function describeUntracked({ groupId, untracked = [] }: GroupTrack): Wording | undefined {
  if (untracked.length === 0) return undefined;
  const where = listText(untracked.map(({ topic, partition }) => `${topic}-${partition}`));
  const total = untracked.reduce((sum, { length }) => sum + length, 0);
  return {
    // A consumer that assigns partitions to itself may leave some out on purpose.
    severity: 'notice',
    text: `The group ${groupId} has no offset in ${where}, where it may be missing about ${counted(total, 'record')}.`,
    plural: 'groups have offsets in only some partitions of a topic',
    nextStep: 'If partitions were added, restart its consumers, or turn on their discovery of new partitions.',
  };
}

/** A transaction that blocks a group starts at the group's offset, or after the marker at that offset. */
function causesOf({ groupId }: GroupTrack, { late }: Judgement): string[] {
  const connector = /^connect-(.+)/.exec(groupId)?.[1];
  const { topic, partition, offset } = late!.position;
  return [
    ...(connector === undefined ? [] : [connectorCause(connector), CONNECT_CAUSE]),
    ...[offset, offset + 1].map((start) => transactionCause(`${topic}-${partition}`, start)),
  ];
}

export function groupFindings(group: GroupTrack, judgement: Judgement): Finding[] {
  const { groupId: subject } = group;
  const { rebalancingMs, unknown } = judgement;
  const link = { to: 'group', name: subject } as const;
  const findings: Finding[] = [];

  const lag = describeLag(group, judgement);
  const loss = describeLoss(group, judgement);
  if (loss !== undefined) findings.push({ subject, link, ...loss });
  if (group.isUnassigned)
    findings.push({
      severity: 'warning',
      subject,
      text: `The group ${subject} has members, but none of them has a partition.`,
      plural: 'groups have members without any partition',
      nextStep: 'Check the topics to which its consumers subscribe. They may be misspelled, deleted or forbidden.',
      link,
    });
  const untracked = describeUntracked(group);
  if (untracked !== undefined) findings.push({ subject, link, ...untracked });
  if (rebalancingMs !== undefined)
    findings.push({
      severity: 'warning',
      subject,
      text: `The group ${subject} has been rebalancing for ${durationText(rebalancingMs)}.`,
      plural: 'groups keep rebalancing',
      nextStep:
        'Look for a consumer that has died or keeps restarting, or that takes longer than max.poll.interval.ms to poll.',
      link,
      ids: [`rebalance:${subject}`],
    });
  if (lag !== undefined) {
    const { committed, head } = judgement.late!.position;
    const causes = [...causesOf(group, judgement), ...(rebalancingMs === undefined ? [] : [`rebalance:${subject}`])];
    findings.push({
      subject,
      link,
      causes,
      ...lag,
      nextStep: lag.nextStep + (committed === undefined ? UNSTARTED : '') + (head.isFetched ? '' : UNREAD),
    });
  }
  const left = new Set(
    group.positions.filter((one) => one.lag > 0 && group.abandoned?.includes(one.topic)).map(({ topic }) => topic),
  );
  if (left.size > 0)
    findings.push({
      severity: 'notice',
      subject,
      text: `The group ${subject} has unread records in ${listText([...left])}, which none of its members reads.`,
      plural: 'groups have unread records in topics that none of their members reads',
      nextStep: "Check the subscription of its consumers. If it is right, delete the group's offsets there.",
      link,
    });
  if (unknown !== undefined)
    findings.push({
      ...unknownFinding(unknown, 'lag', 'group', subject, link),
      ...(unknown.code === BEYOND_END && {
        nextStep: 'Find out why the log is shorter. Then stop the group, and reset its offsets.',
      }),
    });
  return findings;
}
