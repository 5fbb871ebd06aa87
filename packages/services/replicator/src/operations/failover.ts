/**
 * Moves the groups of a flow to its target, and stops the flow.
 *
 * 1. It waits until nothing is written or read in the source, and everything is replicated.
 * 2. It writes the phase `failingOver`, which stops the tasks, and checks that nothing has changed meanwhile.
 * 3. It commits the translated offsets, and writes the phase `failedOver`.
 *
 * All progress is in the clusters, so after an interruption the same command continues.
 */
import { partitionName, StateError, sleep } from '@skarab/base';
import {
  commitGroupOffsets,
  createKafka,
  createRun,
  encodeRuns,
  type FlowState,
  FlowStateReader,
  mapTopicDefinition,
  STATE_INTERVAL_MS,
  toProduced,
  upstreamEnd,
  writeFlowState,
} from '@skarab/connect-mirror/flow';
import {
  type FlowSnapshot,
  listSome,
  type PartitionSnapshot,
  partitionProblems,
  sentenceFor,
} from '../core/flow-snapshot.ts';
import { type GroupPlan, planGroups, skipProblems } from '../core/group-plan.ts';
import { findFirstRecords } from '../first-records.ts';
import { type FlowClients, type FlowOptions, openFlow } from '../flow-clients.ts';
import { FlowReader } from '../flow-reader.ts';
import { readReturned } from '../opposite-flow.ts';
import { syncBeforeFailover } from './configurations.ts';
import { gapProblems, openTransactions, routingProblems, type TopicStatus, topicStatuses } from './status.ts';

export interface OperationOptions extends FlowOptions {
  /** Only reports what would happen now. */
  readonly isDryRun?: boolean | undefined;
  /** Continues although records may stay behind or be deleted. */
  readonly isForced?: boolean | undefined;
  /** How long to wait for applications and replication. Default: without a limit. */
  readonly timeoutMs?: number | undefined;
  /** Called about once a second with the reasons to wait, in whole sentences. */
  readonly onWait?: ((reasons: readonly string[]) => void) | undefined;
}

export interface FailoverReport {
  /** The direction in which the groups move, such as `A->B`. */
  readonly flow: string;
  readonly isDone: boolean;
  /** With a lag, records stay behind in the source. */
  readonly topics: readonly TopicStatus[];
  readonly groups: readonly GroupPlan[];
  /** In a dry run: what the operation would wait for. */
  readonly waits: readonly string[];
  readonly notes: readonly string[];
}

/** How long the source must be unchanged, and how long tasks get to notice a stop. */
export const QUIET_MS = 3 * STATE_INTERVAL_MS;

export function reportOf(clients: FlowClients, snapshot: FlowSnapshot, groups: readonly GroupPlan[]): FailoverReport {
  return {
    flow: clients.name,
    isDone: false,
    topics: topicStatuses(snapshot.partitions),
    groups,
    waits: [],
    notes: [],
  };
}

export function waitsOf({ flow }: FlowClients, snapshot: FlowSnapshot, groups: readonly GroupPlan[]): string[] {
  const active = new Set(snapshot.sourceGroups.filter(({ isActive }) => isActive).map(({ groupId }) => groupId));
  const members = groups
    .filter(({ groupId, state }) => active.has(groupId) && state !== 'moved')
    .map(({ groupId }) => groupId);
  const lag = snapshot.partitions.reduce((sum, { lag = 0, lagMs }) => sum + (lagMs === undefined ? 0 : lag), 0);
  return [
    ...partitionProblems(snapshot),
    ...(lag > 0 ? [`${lag} offsets are not replicated yet.`, ...snapshot.problems] : []),
    ...openTransactions(snapshot),
    ...(members.length > 0 ? [`These groups have members in ${flow.source}: ${listSome(members)}. Stop them.`] : []),
  ];
}

export interface Switch {
  readonly reader: FlowReader;
  /** The partitions of the opposite flow, which translate offsets back. */
  readonly opposite: readonly PartitionSnapshot[];
  /** Called in each round. Returns further reasons to wait. */
  readonly onRound: (snapshot: FlowSnapshot, isBehind: boolean) => Promise<string[]>;
  /** Called once the flow has stopped, before the groups move. Returns notes for the report. */
  readonly onStopped?: (snapshot: FlowSnapshot) => Promise<string[]>;
}

/** Returns the last snapshot, once the flow is stopped and the source has been quiet before and after that. */
async function stopWhenQuiet(options: OperationOptions, { reader, opposite, onRound }: Switch): Promise<FlowSnapshot> {
  const { clients } = reader;
  const { clock, signal } = clients.context;
  const setPhase = (state: FlowState, phase: FlowState['phase']) =>
    writeFlowState(clients.context, clients.target, { ...state, phase, timestamp: clock.nowMs() });
  const startMs = clock.monotonicMs();
  let quietSinceMs = startMs;
  let ends = new Map<string, number | undefined>();

  for (; ; await sleep(clock, STATE_INTERVAL_MS, signal)) {
    signal.throwIfAborted();
    const readMs = clock.monotonicMs();
    const snapshot = await reader.read();
    const { state, partitions } = snapshot;
    const isWritten = (one: PartitionSnapshot): boolean =>
      ends.size > 0 && ends.get(partitionName(one)) !== one.source?.end;
    const reasons = [
      ...(await onRound(
        snapshot,
        partitions.some(({ lag, target }) => lag !== 0 || target === undefined),
      )),
      ...waitsOf(clients, snapshot, planGroups(snapshot, opposite)),
      ...sentenceFor(
        partitions,
        isWritten,
        (names) => `Producers write to ${names} in ${clients.flow.source}. Stop them.`,
      ),
    ];
    const waits = options.isForced ? [] : reasons;
    ends = new Map(partitions.map((one) => [partitionName(one), one.source?.end]));
    options.onWait?.(waits);

    const isQuiet = readMs - quietSinceMs >= QUIET_MS;
    if (waits.length > 0) {
      if (state.phase === 'failingOver') await setPhase(state, 'running');
      if (readMs - startMs >= (options.timeoutMs ?? Number.POSITIVE_INFINITY))
        throw new StateError(`${clients.name} has not failed over, and keeps replicating. ${waits.join(' ')}`);
    } else if (state.phase === 'failingOver' && isQuiet) return snapshot;
    else if (state.phase === 'failingOver' || !(isQuiet || options.isForced)) continue;
    else await setPhase(state, 'failingOver');
    quietSinceMs = clock.monotonicMs();
  }
}

/**
 * Records where each copy ends if the map does not show it, as after JVM MirrorMaker or a crash. The failback begins
 * there. Returns whether it has written anything.
 */
async function completeMap(clients: FlowClients, { partitions }: FlowSnapshot): Promise<boolean> {
  const copied = partitions.filter(({ ids, position }) => ids !== undefined && position !== undefined);
  const lastRunOf = ({ ids, map }: PartitionSnapshot) => map.runsOf(ids!)?.last;
  const ranges = copied
    .filter((one) => one.lag === 0 && lastRunOf(one) !== undefined)
    .map((one) => ({ ...one, start: Math.max(upstreamEnd(lastRunOf(one)!), one.source!.start), end: one.position! }));
  const unmapped = await findFirstRecords(clients, 'source', ranges);
  const incomplete = copied.filter((one) => lastRunOf(one) === undefined || unmapped.get(partitionName(one)));
  if (incomplete.length === 0) return false;

  const { context } = clients;
  const topic = mapTopicDefinition(context.settings);
  await clients.target.ensureTopic(topic, { signal: context.signal });
  await using producer = createKafka(context, 'target', 'producer', 'command').producer();
  const records = incomplete.map((one) =>
    encodeRuns({ ...one, ...one.ids!, runs: [createRun(one.position!, one.target!.end, 0)] }),
  );
  await Promise.all(records.map((record) => producer.send({ topic: topic.name, ...toProduced(record) })));
  return true;
}

/** Runs the three steps. */
export async function switchOver(options: OperationOptions, given: Switch): Promise<FailoverReport> {
  const { reader, opposite } = given;
  const { clients } = reader;
  const { context, target } = clients;
  let snapshot = await stopWhenQuiet(options, given);
  if (await completeMap(clients, snapshot)) snapshot = await reader.read();
  const notes = (await given.onStopped?.(snapshot)) ?? [];

  const groups = planGroups(snapshot, opposite);
  for (const group of groups.filter(({ state }) => state !== 'moved')) {
    const offsets = group.offsets.filter(({ offset, previous }) => offset !== previous);
    if (offsets.length > 0) await commitGroupOffsets(target, { ...group, offsets }, context.signal);
  }

  await using oppositeState = new FlowStateReader(context, 'source');
  const reverses =
    snapshot.sourceError === undefined ? (await oppositeState.read(clients.source)).timestamp : snapshot.state.reverses;
  await writeFlowState(context, target, {
    ...snapshot.state,
    phase: 'failedOver',
    timestamp: context.clock.nowMs(),
    reverses,
  });
  return { ...reportOf(clients, snapshot, groups), isDone: true, notes };
}

/**
 * Fails over from the source of a flow to its target.
 *
 * @throws ConfigError
 * @throws StateError if `isForced` is not set, and the source does not respond or a group would skip records; and after
 * the timeout.
 * @throws ClientError
 */
export async function failover(options: OperationOptions): Promise<FailoverReport> {
  await using reader = new FlowReader(openFlow(options));
  const { clients } = reader;
  const snapshot = await reader.read();
  const { state, sourceError } = snapshot;
  if (state.phase === 'recopying') throw new StateError('A recopy has not finished. Run it again first.');
  if (state.phase === 'failedOver')
    return {
      ...reportOf(clients, snapshot, []),
      isDone: true,
      notes: ['The flow had already failed over, so nothing was changed.'],
    };

  const opposite = await readReturned(options, clients, snapshot);
  const onRound = async ({ isRunning }: FlowSnapshot, isBehind: boolean): Promise<string[]> =>
    isBehind && !isRunning ? ['No replicator runs this flow. Start it.'] : [];
  const groups = planGroups(snapshot, opposite);
  const skips = [...routingProblems(clients, snapshot), ...skipProblems(groups)];
  const notesOf = async (last: FlowSnapshot): Promise<string[]> => [
    ...gapProblems(last),
    ...skips,
    ...(await syncBeforeFailover(clients, last, options.isDryRun === true)),
  ];
  if (options.isDryRun) {
    const waits = [
      ...(await onRound(
        snapshot,
        snapshot.partitions.some(({ lag }) => lag !== 0),
      )),
      ...waitsOf(clients, snapshot, groups),
    ];
    return { ...reportOf(clients, snapshot, groups), waits, notes: await notesOf(snapshot) };
  }

  if (sourceError !== undefined && !options.isForced)
    throw new StateError(
      `${clients.flow.source} does not respond: ${sourceError}. To fail over without it, add --force. The records that are not replicated then stay behind.`,
    );
  if (skips.length > 0 && !options.isForced)
    throw new StateError(`${skips[0]} To fail over nevertheless, add --force.`);
  reader.knownSourceError = sourceError;
  return await switchOver(options, { reader, opposite, onRound, onStopped: notesOf });
}
