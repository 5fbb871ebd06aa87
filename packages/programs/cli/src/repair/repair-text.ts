/** The output of `skarab repair` for a person. */
import { listed, partitionName } from '@skarab/base';
import { describeDamage, type ReplicaReport } from '@skarab/protocol/repair';
import type { Deletion, Election } from './actions.ts';
import type { Survey, SurveyedPartition, SurveyedReplica } from './survey.ts';

const MAX_NAMES = 5;

export function surveyLines({ partitions, quarantined, brokersWithoutReport }: Survey): string[] {
  const lines = [
    ...partitions.filter(({ leader }) => leader === null).flatMap(leaderlessLines),
    ...followerLines(partitions.filter(({ leader }) => leader !== null)),
    ...quarantined.flatMap(({ brokerId, path, bytes, sinceMs, reason }) => [
      `Quarantined on broker ${brokerId}: ${path}`,
      `  ${bytes.toLocaleString('en')} bytes since ${new Date(sinceMs).toISOString()}, because ${reason}`,
    ]),
  ];
  if (quarantined.length > 0)
    lines.push('Read quarantined files with kafka-dump-log.sh, and remove them with --delete-quarantined.');
  if (lines.length === 0) lines.push('No replica is offline, and no files are quarantined.');
  for (const id of brokersWithoutReport)
    lines.push(`Broker ${id} was not checked: it does not respond, or is not Skarab.`);
  return lines;
}

function leaderlessLines(partition: SurveyedPartition): string[] {
  const { replicas, safeLeader } = partition;
  const otherwise = replicas.some(({ log }) => log) ? ', or give up the missing records with --accept-loss' : '';
  const advice =
    safeLeader === null
      ? `Bring back the brokers, disks or files${otherwise}.`
      : `Broker ${safeLeader} has all committed records, unless a power loss took them. Elect it with --elect.`;
  return [
    `${partitionName(partition)} has no leader.`,
    ...replicas.map((replica) => `  ${describeReplica(replica)}.`),
    `  ${advice}`,
  ];
}

/** One line for each broker and problem, because a broker that is down has thousands of offline replicas. */
function followerLines(partitions: readonly SurveyedPartition[]): string[] {
  const offline = partitions.flatMap((partition) =>
    partition.replicas
      .filter(({ problem }) => problem)
      .map(({ brokerId, problem, log }) => ({
        name: partitionName(partition),
        text: `the replica on broker ${brokerId} ${problem}${log ? ', and is repaired once it reaches the leader' : ''}.`,
      })),
  );
  return Array.from(
    Map.groupBy(offline, ({ text }) => text),
    ([text, all]) =>
      `${listed(
        all.map(({ name }) => name),
        ', ',
        MAX_NAMES,
      )}: ${text}`,
  );
}

function describeReplica({ brokerId, problem = 'is online', log }: SurveyedReplica): string {
  return `The replica on broker ${brokerId} ${log === undefined ? problem : describeLog(log)}`;
}

function describeLog(log: ReplicaReport): string {
  const { startOffset, endOffset, committedOffset } = log;
  const damage = describeDamage(log);
  const committed = committedOffset > endOffset ? ` (committed up to offset ${committedOffset - 1})` : '';
  if (startOffset === endOffset) return (damage ?? 'is empty') + committed;
  return `has offsets ${startOffset} to ${endOffset - 1}${damage === undefined ? '' : `, but ${damage}`}${committed}`;
}

export function electionLine(election: Election, isDryRun: boolean): string {
  const { leader, mayLoseRecords, error } = election;
  if (leader === undefined || error !== undefined) return `${partitionName(election)}: not elected, because ${error}.`;
  const effect = leader.endOffset === 0 ? 'starts empty at offset 0' : 'loses the records that this replica lacks';
  const loss = mayLoseRecords ? ` The partition ${effect}.` : '';
  return `${partitionName(election)}: ${isDryRun ? 'would elect' : 'elected'} broker ${leader.brokerId}, whose replica ${describeLog(leader)}.${loss}`;
}

export function deletionLine({ brokerId, path, error }: Deletion, isDryRun: boolean): string {
  if (error !== undefined) return `Cannot delete ${path} on broker ${brokerId}: ${error}.`;
  return `${isDryRun ? 'Would delete' : 'Deleted'} ${path} on broker ${brokerId}.`;
}
