/**
 * Compares what a `read_committed` consumer would read from the source topics of a flow and from their copies, and
 * where each group would continue. It writes nothing.
 */
import { ConcurrencyLimit, partitionName } from '@skarab/base';
import type { TopicPartition } from '@skarab/client';
import { hasCode } from '@skarab/connect-mirror/flow';
import type { PartitionReport } from './core/comparison.ts';
import type { FlowSnapshot, PartitionSnapshot } from './core/flow-snapshot.ts';
import { type FlowClients, type FlowOptions, selectFlows } from './flow-clients.ts';
import { FlowReader } from './flow-reader.ts';
import { type Compared, compareKeys, compareRecords, type Pair } from './partition-comparison.ts';

/** The options of `verify`. */
export interface VerifyOptions extends FlowOptions {
  /** Reports progress: the number of offsets read so far on both sides, and the total. */
  readonly onProgress?: ((done: number, total: number) => void) | undefined;
}

/** A group whose offset in the target is not safe to continue from. */
export interface GroupDifference {
  readonly groupId: string;
  /** `skips` means that it passes a record that the group has not read in the source. */
  readonly problem: 'skips' | 'missing';
  readonly sourceOffset: number;
  readonly targetOffset: number | null;
}

/** The result of verifying one source partition. */
export interface VerifiedPartition extends TopicPartition, PartitionReport {
  /** The name of the flow, such as `A->B`. */
  readonly flow: string;
  readonly remoteTopic: string;
  /** Why the verdict is `unknown`, or null. */
  readonly reason: string | null;
  readonly groups: readonly GroupDifference[];
  /** Whether the copy and the groups' offsets are as the flow promises. With exactly-once, duplicates are not. */
  readonly isRight: boolean;
}

const PARTITIONS_AT_ONCE = 4;
const NOTHING = { count: 0, checksum: '00000000' };
const NOT_COMPARED: Compared = {
  report: {
    verdict: 'unknown',
    source: NOTHING,
    target: NOTHING,
    firstMissingOffset: null,
    firstForeignOffset: null,
    olderCount: 0,
  },
  copyOffsets: new Map(),
};

/**
 * Reads both sides up to their current end offsets, and reports on each partition. Heartbeat topics are skipped,
 * because they change constantly.
 *
 * @throws ConfigError
 * @throws ClientError if a cluster does not respond.
 */
export async function verify(options: VerifyOptions): Promise<VerifiedPartition[]> {
  await using readers = new AsyncDisposableStack();
  const flows = selectFlows(options).map(({ open }) => readers.use(new FlowReader(open())));
  const snapshots = await Promise.all(flows.map(readBounded));
  const logs = snapshots.flatMap(({ partitions }) =>
    partitions.flatMap(({ source, target }) => [source ?? [], target ?? []].flat()),
  );
  const total = logs.reduce((sum, { start, stableEnd }) => sum + Math.max(0, stableEnd - start), 0);

  let done = 0;
  const onRead = (count: number): void => {
    done += count;
    options.onProgress?.(done, total);
  };
  const limit = new ConcurrencyLimit(PARTITIONS_AT_ONCE);
  return await Promise.all(
    snapshots.flatMap((snapshot, index) =>
      snapshot.partitions.map((partition) =>
        limit.run(() => verifyPartition(flows[index]!.clients, snapshot, partition, onRead)),
      ),
    ),
  );
}

/** Takes the target from an earlier snapshot than the source, so that no copy or offset is newer than its original. */
async function readBounded(reader: FlowReader): Promise<FlowSnapshot> {
  const earlier = await reader.read();
  const later = earlier.sourceError === undefined ? await reader.read() : earlier;
  if (later.sourceError !== undefined)
    throw new Error(`${reader.clients.flow.source} does not respond: ${later.sourceError}`);
  const targets = new Map(earlier.partitions.map((one) => [partitionName(one), one.target]));
  const partitions = later.partitions.map((one) => ({ ...one, target: targets.get(partitionName(one)) }));
  return { ...later, partitions, targetGroups: earlier.targetGroups };
}

/** Returns the groups that read a partition in the source, and have no members in the target. */
function groupsOf({ sourceGroups, targetGroups, state }: FlowSnapshot, partition: PartitionSnapshot) {
  if (state.phase === 'failedOver') return [];
  return sourceGroups.flatMap(({ groupId, offsets }) => {
    const inTarget = targetGroups.find((group) => group.groupId === groupId);
    const sourceOffset = offsets.find((one) => partitionName(one) === partitionName(partition))?.offset;
    const targetOffset =
      inTarget?.offsets.find((one) => partitionName(one) === partitionName(partition.remote))?.offset ?? null;
    return sourceOffset === undefined || inTarget?.isActive ? [] : [{ groupId, sourceOffset, targetOffset }];
  });
}

async function isCompacted(
  { source, target, context: { signal } }: FlowClients,
  { topic, remote }: PartitionSnapshot,
): Promise<boolean> {
  for (const [admin, name] of [
    [source, topic],
    [target, remote.topic],
  ] as const) {
    const { configs } = await admin
      .describeConfigs({ type: 'TOPIC', name, configs: ['cleanup.policy'] }, { signal })
      .catch((error: unknown) => {
        if (hasCode(error, 'TOPIC_AUTHORIZATION_FAILED')) return { configs: [] };
        throw error;
      });
    if (configs[0]?.value?.includes('compact')) return true;
  }
  return false;
}

async function compare(pair: Pair, partition: PartitionSnapshot, onRead: (count: number) => void): Promise<Compared> {
  const compared = await compareRecords(pair, onRead);
  const { verdict, olderCount, firstMissingOffset } = compared.report;
  if ((verdict !== 'equal' || olderCount > 0) && (await isCompacted(pair.clients, partition)))
    return compareKeys(pair, compared.report);

  // A copy that has lost a record to its own retention is not behind: the record will never arrive.
  const wasCopied = verdict === 'behind' && firstMissingOffset! < partition.position! && pair.target.start > 0;
  const copyOffset = wasCopied ? partition.map.translate(partition.ids!, firstMissingOffset!) : undefined;
  return copyOffset !== undefined && copyOffset < pair.target.start
    ? { ...compared, report: { ...compared.report, verdict: 'different' } }
    : compared;
}

async function verifyPartition(
  clients: FlowClients,
  snapshot: FlowSnapshot,
  partition: PartitionSnapshot,
  onRead: (count: number) => void,
): Promise<VerifiedPartition> {
  const { source, target, remote } = partition;
  const groups = groupsOf(snapshot, partition);
  let compared = NOT_COMPARED;
  let reason = source === undefined ? 'the source partition has no leader' : null;

  if (source !== undefined && target === undefined)
    compared = { ...compared, report: { ...compared.report, verdict: 'missing' } };
  else if (source !== undefined && target !== undefined) {
    const pair = {
      clients,
      source: { topic: partition.topic, partition: partition.partition, start: source.start, end: source.stableEnd },
      target: { ...remote, start: target.start, end: target.stableEnd },
      groupOffsets: groups.map(({ sourceOffset }) => sourceOffset),
    };
    compared = await compare(pair, partition, onRead).catch((error: Error) => {
      clients.context.signal.throwIfAborted();
      reason = error.message;
      return NOT_COMPARED;
    });
  }

  const isComplete = ['equal', 'extra', 'compacted'].includes(compared.report.verdict);
  if (isComplete && source!.stableEnd < source!.end)
    reason = `the source has an open transaction at offset ${source!.stableEnd}`;
  const verdict = reason === null ? compared.report.verdict : 'unknown';

  const differences = groups.flatMap((group): GroupDifference[] => {
    if (group.targetOffset === null)
      return clients.groupSettings['sync.group.offsets.enabled'] ? [{ ...group, problem: 'missing' }] : [];
    const limit = compared.copyOffsets.get(group.sourceOffset) ?? Number.POSITIVE_INFINITY;
    return group.targetOffset > limit ? [{ ...group, problem: 'skips' }] : [];
  });
  const isRight =
    isComplete && reason === null && differences.length === 0 && !(verdict === 'extra' && clients.isExactlyOnce);
  const names = {
    flow: clients.name,
    topic: partition.topic,
    partition: partition.partition,
    remoteTopic: remote.topic,
  };
  return { ...names, ...compared.report, verdict, reason, groups: differences, isRight };
}
