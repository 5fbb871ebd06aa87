/** Computes consumer group lag, both in offsets and in time. */
import { getOrInsert } from '@skarab/base';
import type { GroupListing, TopicPartition } from '@skarab/client';
import { nameOf } from '@skarab/client/internal';
import type { GroupKind } from '../api/groups.ts';
import { LogScanner } from '../records/log-scanner.ts';
import type { ClusterView } from './cluster-view.ts';
import { partialResults, unlessKafkaError } from './console-error.ts';

export interface Position extends TopicPartition {
  readonly offset: number;
  readonly endOffset?: number | undefined;
  lag: number | undefined;
  lagMs?: number | undefined;
}

const MAX_PROBES = 200;
const PROBING_MS = 1500;
const PROBE_OPTIONS = { isolationLevel: 'read_uncommitted', fetchMaxWaitMs: 1, maxPartitionFetchBytes: 4096 } as const;

export const kindOf = ({ type = 'Classic' }: GroupListing): GroupKind => type.toLowerCase() as GroupKind;

/**
 * Whether a group consumes topics. A classic group with another protocol type does not count, even if it commits
 * offsets. A schema registry's group is an example.
 */
export const isConsuming = (group: GroupListing): boolean =>
  kindOf(group) !== 'classic' || ['', 'consumer'].includes(group.protocolType);

/**
 * Resolves with the committed offsets of each group that the user may see. `lag` is only filled in for share groups,
 * for which Kafka reports it.
 */
export async function fetchCommittedOffsets(
  view: ClusterView,
  groups: readonly GroupListing[],
): Promise<Map<string, Position[]>> {
  const idsOf = (isShared: boolean) =>
    groups
      .filter((group) => isConsuming(group) && (kindOf(group) === 'share') === isShared)
      .map(({ groupId }) => groupId);

  const [plain, shared] = await Promise.all([
    partialResults(view.admin.listGroupOffsets(idsOf(false))),
    partialResults(view.admin.listShareGroupOffsets(idsOf(true))),
  ]);
  const all = new Map<string, Position[]>();
  for (const { groupId, offsets } of plain)
    all.set(
      groupId,
      offsets.map(({ topic, partition, offset }) => ({ topic, partition, offset, lag: undefined })),
    );

  for (const { groupId, offsets } of shared)
    all.set(
      groupId,
      offsets.map(({ topic, partition, startOffset, lag }) => ({
        topic,
        partition,
        offset: startOffset ?? -1,
        lag: lag ?? undefined,
      })),
    );

  return new Map([...all].map(([groupId, positions]) => [groupId, positions.filter(({ offset }) => offset >= 0)]));
}

/**
 * Adds the end offset and the lag to a position. `ends` must have been read after the position, or a fast consumer
 * would seem to be ahead of its topic.
 */
export function withEnd(position: Position, ends: ReadonlyMap<string, number>): Position {
  const endOffset = ends.get(nameOf(position));
  const lag = position.lag ?? (endOffset === undefined ? undefined : Math.max(0, endOffset - position.offset));
  return { ...position, endOffset, lag, lagMs: lag === 0 ? 0 : undefined };
}

/**
 * Sets `lagMs` of the lagging positions. For each position, it fetches the first unread record. At most `MAX_PROBES`
 * distinct offsets are fetched.
 *
 * - If no unread record exists, the lag becomes 0. This happens when only a transaction marker is left.
 * - If the user may not read the topic, or time runs out, the position is left unchanged.
 */
export async function probeTimeLag(view: ClusterView, positions: readonly Position[]): Promise<void> {
  const wanted = new Map<string, Map<number, Position[]>>();
  let count = 0;
  for (const position of positions.filter(({ lag = 0, endOffset }) => lag > 0 && endOffset !== undefined)) {
    const offsets = getOrInsert(wanted, nameOf(position), () => new Map<number, Position[]>());
    if (offsets.has(position.offset) || count++ < MAX_PROBES)
      getOrInsert(offsets, position.offset, () => []).push(position);
  }

  if (count === 0) return;
  const deadline = new AbortController();
  const timer = view.clock.after(PROBING_MS, () => deadline.abort());
  await using scanner = new LogScanner(view.kafka, PROBE_OPTIONS, view.clock, deadline.signal);

  const probeEach = async (offsets: ReadonlyMap<number, readonly Position[]>): Promise<void> => {
    for (const alike of offsets.values()) {
      const timestamp = await firstTimestamp(scanner, alike[0]!);
      for (const position of alike)
        if (timestamp === undefined) Object.assign(position, { lag: 0, lagMs: 0 });
        else if (timestamp >= 0) position.lagMs = Math.max(0, view.clock.nowMs() - timestamp);
    }
  };

  const ignoringTimeout = (error: unknown): void => {
    if (error !== deadline.signal.reason) throw error;
  };

  await Promise.all(
    [...wanted.values()].map((offsets) => unlessKafkaError(probeEach(offsets)).catch(ignoringTimeout)),
  ).finally(() => timer.cancel());
}

async function firstTimestamp(
  scanner: LogScanner,
  { topic, partition, offset, endOffset }: Position,
): Promise<number | undefined> {
  for await (const { records } of scanner.read(topic, { partition, from: offset, to: endOffset! }))
    if (records.length > 0) return records[0]!.timestamp;
  return undefined;
}

/** Returns a group's total lag and its largest time lag, from the positions whose lag is known. */
export function totalOf(positions: readonly Position[]): { lag: number | undefined; lagMs: number | undefined } {
  const known = positions.filter(({ lag }) => lag !== undefined);
  if (known.length === 0) return { lag: undefined, lagMs: undefined };
  const lag = known.reduce((sum, one) => sum + one.lag!, 0);
  const oldest = known.reduce((most, one) => (one.lag === 0 ? most : Math.max(most, one.lagMs ?? -1)), -1);
  return { lag, lagMs: lag === 0 ? 0 : oldest < 0 ? undefined : oldest };
}
