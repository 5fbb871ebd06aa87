/** `skarab replicate status`: the lag of each flow, and which groups are ready to fail over. */
import { describeGap, type FlowState } from '@skarab/connect-mirror/flow';
import {
  type FlowSnapshot,
  isIncomplete,
  type PartitionSnapshot,
  partitionProblems,
  sentenceFor,
} from '../core/flow-snapshot.ts';
import { type GroupPlan, planGroups, skipProblems } from '../core/group-plan.ts';
import { type FlowClients, type FlowOptions, selectFlows } from '../flow-clients.ts';
import { FlowReader } from '../flow-reader.ts';
import { readReturned } from '../opposite-flow.ts';

export interface TopicStatus {
  readonly topic: string;
  readonly remoteTopic: string;
  readonly partitions: number;
  /** The offsets that are not replicated, or null if that is unknown for any partition. */
  readonly lag: number | null;
  /** The age of the oldest record that is not replicated, or null if it is unknown. */
  readonly lagMs: number | null;
}

export interface FlowStatus {
  /** Such as `A->B`. */
  readonly flow: string;
  readonly phase: FlowState['phase'];
  readonly topics: readonly TopicStatus[];
  readonly groups: readonly GroupPlan[];
  /** What needs attention, in whole sentences. The list is empty if the flow is healthy. */
  readonly problems: readonly string[];
}

const PHASE_PROBLEMS: Partial<Record<FlowState['phase'], string>> = {
  failingOver: 'A failover has stopped the flow, and has not finished. Run it again.',
  failedOver: 'The flow has failed over, so nothing is replicated. Run skarab replicate failback to return.',
  recopying: 'A recopy has stopped the flow, and has not finished. Run it again.',
};

export function topicStatuses(partitions: readonly PartitionSnapshot[]): TopicStatus[] {
  return [...Map.groupBy(partitions, ({ topic }) => topic)].map(([topic, own]) => {
    const combine = (field: 'lag' | 'lagMs', add: (a: number, b: number) => number): number | null =>
      own.some((one) => one[field] === undefined) ? null : own.reduce((sum, one) => add(sum, one[field]!), 0);
    const lag = combine('lag', (a, b) => a + b);
    const lagMs = combine('lagMs', Math.max);
    return { topic, remoteTopic: own[0]!.remote.topic, partitions: own.length, lag, lagMs };
  });
}

export const openTransactions = ({ partitions }: FlowSnapshot): string[] =>
  sentenceFor(
    partitions,
    ({ lag, lagMs }) => lag !== undefined && lagMs === undefined,
    (names) => `Records wait behind an open transaction in ${names}.`,
  );

export function gapProblems(snapshot: FlowSnapshot): string[] {
  const topics = new Set(snapshot.partitions.filter((one) => isIncomplete(snapshot, one)).map(({ topic }) => topic));
  const advice = `Run skarab replicate recopy for: ${[...topics].join(' ')}`;
  return [
    ...snapshot.gaps.map((gap) => `There is a gap: ${describeGap(gap)}.`),
    ...(topics.size > 0 ? [`Since the failback, some copies lack records. ${advice}`] : []),
  ];
}

/** Returns a sentence for the partitions whose records the transforms of the flow write elsewhere, if there are any. */
export const routingProblems = ({ context }: FlowClients, { partitions }: FlowSnapshot): string[] =>
  sentenceFor(
    context.properties['transforms'] ? partitions : [],
    ({ source, target, position = 0 }) => target?.end === 0 && position > (source?.start ?? 0),
    (names) =>
      `The transforms route or drop all records of ${names}, so the offsets of groups cannot be translated. To keep the names of topics, use IdentityReplicationPolicy.`,
  );

function problemsOf(snapshot: FlowSnapshot): string[] {
  const { state, isRunning, partitions, sourceError, problems } = snapshot;
  const ofPhase = PHASE_PROBLEMS[state.phase];
  const ofProcess =
    partitions.length === 0 && sourceError === undefined
      ? 'The flow selects no topic.'
      : 'No replicator runs this flow.';
  return [
    ...(ofPhase !== undefined ? [ofPhase] : isRunning ? [] : [ofProcess]),
    ...partitionProblems(snapshot),
    ...problems,
    ...gapProblems(snapshot),
  ];
}

/**
 * Reads the status of each selected flow from its clusters.
 *
 * @throws ConfigError
 * @throws ClientError if a target does not respond.
 */
export function readStatus(options: FlowOptions): Promise<FlowStatus[]> {
  return Promise.all(
    selectFlows(options).map(async ({ open }) => {
      await using reader = new FlowReader(open());
      const snapshot = await reader.read();
      const groups = planGroups(snapshot, await readReturned(options, reader.clients, snapshot));
      return {
        flow: reader.clients.name,
        phase: snapshot.state.phase,
        topics: topicStatuses(snapshot.partitions),
        groups,
        problems: [
          ...problemsOf(snapshot),
          ...routingProblems(reader.clients, snapshot),
          ...(snapshot.state.phase === 'failedOver' ? [] : skipProblems(groups)),
        ],
      };
    }),
  );
}
