/**
 * Replicates topics from their start again. It stops the flow, replaces the remote topics by empty ones, and lets the
 * flow continue. The tasks see the new topic IDs, and so discard their positions and translations.
 */
import { partitionName, StateError, sleep } from '@skarab/base';
import { downstreamEnd, hasCode, writeFlowState } from '@skarab/connect-mirror/flow';
import {
  copiedEndOf,
  type FlowSnapshot,
  listSome,
  type PartitionSnapshot,
  sentenceFor,
} from '../core/flow-snapshot.ts';
import { findFirstRecords, type OffsetRange } from '../first-records.ts';
import { type FlowClients, openFlow } from '../flow-clients.ts';
import { FlowReader } from '../flow-reader.ts';
import { type OperationOptions, QUIET_MS } from './failover.ts';

export interface RecopyReport {
  readonly flow: string;
  readonly isDone: boolean;
  /** Each remote topic, with the number of offsets that are deleted from it, and that are replicated again. */
  readonly topics: readonly { readonly topic: string; readonly deleted: number; readonly copied: number }[];
  /** What would be lost. The recopy then needs `isForced`. */
  readonly notes: readonly string[];
}

/** A copy with more unmapped ranges than this counts as having unmapped records. */
const MAX_RANGES = 20;

/** Returns the ranges of a copy's offsets that are in no run of the map: between the runs, and after the last. */
function unmappedRanges(one: PartitionSnapshot, { isRunning }: FlowSnapshot, isExactlyOnce: boolean): OffsetRange[] {
  const runs = one.map.runsOf(one.ids!)?.toArray() ?? [];
  // With exactly-once, a transaction marker follows each run.
  const between = runs
    .slice(1)
    .map((run, index) => [downstreamEnd(runs[index]!), run.downstreamOffset] as const)
    .filter(([start, end]) => end - start > Number(isExactlyOnce));
  // While records are being replicated, the map is a moment behind the copy.
  const tail = one.lag === 0 || !isRunning ? [[copiedEndOf(one) ?? 0, one.target!.stableEnd] as const] : [];
  return [...tail, ...between]
    .map(([start, end]) => ({ ...one.remote, start: Math.max(start, one.target!.start), end }))
    .filter(({ start, end }) => start < end);
}

/** Returns the names of the remote partitions with records that the map lacks, or that cannot be read. */
async function findUnmapped(
  clients: FlowClients,
  snapshot: FlowSnapshot,
  copies: readonly PartitionSnapshot[],
): Promise<Set<string>> {
  const all = copies.map((one) => unmappedRanges(one, snapshot, clients.isExactlyOnce));
  const found = new Set(all.flatMap((ranges) => ranges.slice(MAX_RANGES).map(partitionName)));
  for (let index = 0; index < MAX_RANGES; index++) {
    const next = all.flatMap((ranges) => ranges[index] ?? []).filter((range) => !found.has(partitionName(range)));
    const firsts = await findFirstRecords(clients, 'target', next);
    for (const name of next.map(partitionName)) if (firsts.get(name) !== null) found.add(name);
  }
  return found;
}

/** Returns the reasons to believe that the remote partitions have something that the source cannot replace. */
async function findLosses(
  clients: FlowClients,
  snapshot: FlowSnapshot,
  partitions: readonly PartitionSnapshot[],
): Promise<string[]> {
  const copies = partitions.filter(({ target }) => target !== undefined && target.start < target.end);
  const unmapped = await findUnmapped(clients, snapshot, copies);
  const isOlder = ({ ids, map, source, target }: PartitionSnapshot): boolean =>
    (map.translate(ids!, source!.start) ?? source!.start) > target!.start;
  const hasLost = (one: PartitionSnapshot): boolean =>
    snapshot.gaps.some(
      (gap) => partitionName(gap) === partitionName(one) && /^(truncated|recreated)$/.test(gap.reason),
    );

  const remotes = new Set(partitions.map(({ remote }) => partitionName(remote)));
  const readers = snapshot.targetGroups.filter(
    ({ isActive, offsets }) => isActive && offsets.some((one) => remotes.has(partitionName(one))),
  );
  return [
    ...sentenceFor(
      copies,
      (one) => isOlder(one) || hasLost(one),
      (names) => `The copies of ${names} have records that the source no longer has.`,
    ),
    ...sentenceFor(
      copies,
      ({ remote }) => unmapped.has(partitionName(remote)),
      (names) => `The copies of ${names} have records that the flow may not have written.`,
    ),
    ...(readers.length > 0
      ? [
          `These groups read the copies, and would lose their offsets: ${listSome(readers.map(({ groupId }) => groupId))}.`,
        ]
      : []),
  ];
}

/**
 * Deletes a remote topic unless that has happened, and creates it again with the same replicas and configurations, and
 * with the `count` partitions of its source.
 */
async function replace(
  { target, context }: FlowClients,
  name: string,
  formerId: string | null,
  count: number,
): Promise<void> {
  const { signal } = context;
  const present = (await target.listTopics({ signal })).find((topic) => topic.name === name);
  if (present === undefined || present.topicId !== formerId) return;

  const { partitions } = await target.describeTopics(name, { signal });
  const own = (await target.describeConfigs({ type: 'TOPIC', name }, { signal })).configs.filter(
    ({ source }) => source === 'DYNAMIC_TOPIC_CONFIG',
  );
  const configs = Object.fromEntries(
    own.filter(({ name }) => !name.endsWith('.throttled.replicas')).map(({ name, value }) => [name, value ?? '']),
  );
  await target.deleteTopics({ topicId: present.topicId }, { signal });
  const topic = {
    name,
    partitions: count || partitions.length,
    replicationFactor: partitions[0]!.replicas.length,
    configs,
  };
  await target.createTopics(topic, { signal }).catch((error: unknown) => {
    // The source connector may have been faster.
    if (!hasCode(error, 'TOPIC_ALREADY_EXISTS')) throw error;
  });
}

/**
 * Deletes the copies of these source topics, so that the flow replicates them again. It does not wait for that.
 *
 * @throws ConfigError
 * @throws StateError if the source cannot replace what is deleted and `isForced` is not set, or if the flow has failed
 *   over.
 * @throws ClientError
 */
export async function recopy(options: OperationOptions, topics: readonly string[]): Promise<RecopyReport> {
  await using reader = new FlowReader(openFlow(options));
  const { clients } = reader;
  const { context, target } = clients;
  const snapshot = await reader.read();
  const { state } = snapshot;
  if (state.phase.startsWith('fail'))
    throw new StateError(`${clients.name} has failed over, so its copies are in use. Run failback first.`);

  const partitions = snapshot.partitions.filter(({ topic }) => topics.includes(topic));
  const unreadable = topics.filter(
    (name) =>
      !partitions.some(({ topic }) => topic === name) ||
      partitions.some(({ topic, source }) => topic === name && source === undefined),
  );
  if (unreadable.length > 0)
    throw new StateError(
      `${clients.name} does not replicate ${listSome(unreadable)}, or ${clients.flow.source} cannot serve it now. Name the topics as ${clients.flow.source} has them.`,
    );

  const byRemote = Map.groupBy(partitions, ({ remote }) => remote.topic);
  const sizeOf = (own: readonly PartitionSnapshot[], side: 'source' | 'target'): number =>
    own.reduce((sum, { [side]: log }) => sum + (log === undefined ? 0 : log.end - log.start), 0);
  const begun = state.replaced ?? {};
  const notes = await findLosses(
    clients,
    snapshot,
    partitions.filter(({ remote }) => !(remote.topic in begun)),
  );
  const report = {
    flow: clients.name,
    isDone: !options.isDryRun,
    topics: [...byRemote].map(([topic, own]) => ({
      topic,
      deleted: sizeOf(own, 'target'),
      copied: sizeOf(own, 'source'),
    })),
    notes,
  };
  if (options.isDryRun) return report;
  if (notes.length > 0 && !options.isForced)
    throw new StateError(`${notes.join(' ')} To delete them nevertheless, add --force.`);

  const ids = new Map(
    (await target.listTopics({ signal: context.signal })).map(({ name, topicId }) => [name, topicId]),
  );
  const { incomplete } = state;
  const replaced = {
    ...Object.fromEntries([...byRemote.keys()].map((name) => [name, ids.get(name) ?? null])),
    ...begun,
  };
  await writeFlowState(context, target, { phase: 'recopying', timestamp: context.clock.nowMs(), incomplete, replaced });
  await sleep(context.clock, QUIET_MS, context.signal);
  for (const [name, formerId] of Object.entries(replaced))
    await replace(clients, name, formerId, snapshot.partitions.filter(({ remote }) => remote.topic === name).length);
  await writeFlowState(context, target, { phase: 'running', timestamp: context.clock.nowMs(), incomplete });
  return report;
}
