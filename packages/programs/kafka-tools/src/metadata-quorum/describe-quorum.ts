/** `describe` of `skarab metadata-quorum`. */
import { StateError, ZERO_UUID } from '@skarab/base';
import type { QuorumDescription, QuorumReplica } from '@skarab/client';
import { describeQuorum } from '@skarab/client/admin';
import type { ToolContext } from '../kafka-tool.ts';
import { printTable } from '../table.ts';
import { endpointText } from './change-voters.ts';

export async function describeQuorumState(context: ToolContext): Promise<void> {
  const { args, stdout, connect } = context;
  if (args.has('status') && args.has('replication'))
    throw new StateError('Only one of --status or --replication should be specified with describe sub-command');
  if (!args.has('status') && !args.has('replication'))
    throw new StateError('One of --status or --replication must be specified with describe sub-command');
  if (args.has('status') && args.has('human-readable'))
    throw new StateError('The option --human-readable is only supported along with --replication');
  const client = await connect();
  const quorum = await describeQuorum(client);
  const leader = quorum.voters.find(({ nodeId }) => nodeId === quorum.leaderId);
  if (leader === undefined) throw new StateError('No value present');
  if (args.has('replication')) printReplicas(quorum, leader, context);
  else {
    const status = statusOf((await client.describeCluster()).clusterId, quorum, leader);
    stdout.write(args.has('json') ? `${JSON.stringify(status)}\n` : statusText(status));
  }
}

function printReplicas({ voters, observers }: QuorumDescription, leader: QuorumReplica, context: ToolContext): void {
  const followers = voters.filter((voter) => voter !== leader);
  const time = (timestampMs: number | undefined, event: string): string | number =>
    timestampMs !== undefined && context.args.has('human-readable')
      ? `${ageMs(timestampMs, event)} ms ago`
      : (timestampMs ?? -1);

  const rows = (replicas: readonly QuorumReplica[], Status: string) =>
    replicas.map((replica) => ({
      NodeId: replica.nodeId,
      DirectoryId: replica.directoryId,
      LogEndOffset: replica.logEndOffset,
      Lag: leader.logEndOffset - replica.logEndOffset,
      LastFetchTimestamp: time(replica.lastFetchTimestamp, 'last fetch'),
      LastCaughtUpTimestamp: time(replica.lastCaughtUpTimestamp, 'last caught up'),
      Status,
    }));

  printTable(
    context,
    ['NodeId', 'DirectoryId', 'LogEndOffset', 'Lag', 'LastFetchTimestamp', 'LastCaughtUpTimestamp', 'Status'],
    [...rows([leader], 'Leader'), ...rows(followers, 'Follower'), ...rows(observers, 'Observer')],
  );
}

/** @throws StateError if the timestamp is in the future. */
function ageMs(timestampMs: number, event: string): number {
  const now = Date.now();
  if (timestampMs > 0 && timestampMs <= now) return now - timestampMs;
  throw new StateError(
    `Error while computing relative time, possible drift in system clock.\nCurrent timestamp is ${now}, ${event} timestamp is ${timestampMs}`,
  );
}

function statusOf(clusterId: string, quorum: QuorumDescription, leader: QuorumReplica) {
  const { leaderId, leaderEpoch, highWatermark, voters, observers } = quorum;
  const last = voters.reduce((slowest, voter) => (voter.logEndOffset < slowest.logEndOffset ? voter : slowest));
  const leaderMs = leader.lastCaughtUpTimestamp;
  const lastMs = last.lastCaughtUpTimestamp;
  const isTimed = leaderMs !== undefined && lastMs !== undefined;
  const lagMs = last === leader ? 0 : isTimed ? leaderMs - lastMs : -1;
  return {
    clusterId,
    leaderId,
    leaderEpoch,
    highWatermark,
    maxFollowerLag: leader.logEndOffset - last.logEndOffset,
    maxFollowerLagTimeMs: lagMs,
    currentVoters: replicasOf(quorum, voters),
    currentObservers: replicasOf(quorum, observers),
  };
}

function statusText(status: ReturnType<typeof statusOf>): string {
  return Object.entries(status)
    .map(([name, value]) => `${`${name[0]!.toUpperCase()}${name.slice(1)}:`.padEnd(23)} ${spacedJson(value)}\n`)
    .join('');
}

/** Returns JSON with a space after each colon and comma. A string has no quotes unless it is in an object or array. */
function spacedJson(value: unknown, isNested = false): string {
  if (Array.isArray(value)) return `[${value.map((item) => spacedJson(item, true)).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return isNested ? JSON.stringify(value) : String(value);
  return `{${Object.entries(value)
    .map(([name, field]) => `"${name}": ${spacedJson(field, true)}`)
    .join(', ')}}`;
}

function replicasOf({ nodes }: QuorumDescription, replicas: readonly QuorumReplica[]): object[] {
  return replicas.map(({ nodeId: id, directoryId }) => {
    const listeners = nodes.find(({ nodeId }) => nodeId === id)?.endpoints ?? [];
    return {
      id,
      ...(directoryId !== ZERO_UUID && { directoryId }),
      ...(listeners.length > 0 && { endpoints: listeners.map(endpointText) }),
    };
  });
}
