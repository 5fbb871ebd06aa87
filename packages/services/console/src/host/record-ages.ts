/**
 * Looks up the first unread records of groups, to learn their age. A fetch gives the exact timestamp, but needs the
 * READ permission. Where it fails, the timestamp is searched with ListOffsets. Both are limited in count and time; what
 * they leave open stays unknown until the next sample.
 */
import { getOrInsert, partitionName } from '@skarab/base';
import { type Head, nextOffset, type PositionTrack } from '../core/history/position-track.ts';
import { narrow, nextLookup } from '../core/history/timestamp-search.ts';
import { Unknown } from '../core/reading.ts';
import { LogScanner } from '../records/log-scanner.ts';
import type { ClusterView } from './cluster-view.ts';
import { readEach, unlessKafkaError } from './console-error.ts';

const MAX_FETCHES = 200;
const FETCHING_MS = 1500;
/** Aborted records are no lag. Many consumers never commit past them, and would seem to be stuck. */
const FETCH_OPTIONS = { isolationLevel: 'read_committed', fetchMaxWaitMs: 1, maxPartitionFetchBytes: 4096 } as const;
/** The number of positions for which ListOffsets at least decides whether they are late. */
const MAX_SEARCHES = 1000;
const MAX_ROUNDS = 10;
const SEARCHING_MS = 3000;

/** The first unread record of all groups that are at the same offset. */
type Target = Omit<PositionTrack, 'head'> & { head: Head };

/** Takes the tracks of each group, and resolves with the new heads of those that were looked up. */
export async function lookUpHeads(
  view: ClusterView,
  groups: readonly (readonly PositionTrack[])[],
): Promise<ReadonlyMap<PositionTrack, Head>> {
  // What has been tried longest ago comes first, so that every position gets its turn. Among these, each group's
  // largest lag comes before any group's second largest.
  const queue = groups
    .flatMap((tracks) => tracks.toSorted((a, b) => b.lag - a.lag).map((track, rank) => ({ track, rank })))
    .sort((a, b) => a.track.head.triedMs - b.track.head.triedMs || a.rank - b.rank || b.track.lag - a.track.lag);
  const byOffset = new Map<string, Target>();
  const targetOf = new Map<PositionTrack, Target>();
  for (const { track } of queue) {
    if (byOffset.size === MAX_SEARCHES) break;
    targetOf.set(
      track,
      getOrInsert(byOffset, `${partitionName(track)} ${track.offset}`, () => ({ ...track })),
    );
  }

  const targets = [...byOffset.values()];
  await fetchHeads(view, targets.slice(0, MAX_FETCHES));
  await searchHeads(view, targets);
  return new Map(targetOf.entries().map(([track, { head }]) => [track, head]));
}

async function fetchHeads({ kafka, clock }: ClusterView, targets: readonly Target[]): Promise<void> {
  if (targets.length === 0) return;
  const deadline = new AbortController();
  const timer = clock.after(FETCHING_MS, () => deadline.abort());
  await using scanner = new LogScanner(kafka, FETCH_OPTIONS, clock, deadline.signal);
  for (const target of targets) target.head = { ...target.head, triedMs: target.timeMs };

  const fetchEach = async (ofPartition: readonly Target[]): Promise<void> => {
    for (const target of ofPartition) target.head = await fetchHead(scanner, target);
  };
  const ignoringTimeout = (error: unknown): void => {
    if (error !== deadline.signal.reason) throw error;
  };
  await Promise.all(
    [...Map.groupBy(targets, partitionName).values()].map((those) =>
      unlessKafkaError(fetchEach(those)).catch(ignoringTimeout),
    ),
  ).finally(() => timer.cancel());
}

async function fetchHead(scanner: LogScanner, target: Target): Promise<Head> {
  const { topic, partition, endOffset, head } = target;
  const unbounded = { ...head, minTimestamp: Number.NEGATIVE_INFINITY, maxTimestamp: Number.POSITIVE_INFINITY };
  for await (const { records } of scanner.read(topic, { partition, from: nextOffset(target), to: endOffset })) {
    if (records.length === 0) continue;
    const { offset, timestamp } = records[0]!;
    const bounds = timestamp >= 0 && { minTimestamp: timestamp, maxTimestamp: timestamp };
    return { ...unbounded, ...bounds, emptyUntil: offset, isFetched: true };
  }
  return { ...unbounded, emptyUntil: endOffset };
}

/** Each round is one request to each leader, with one time for each partition. Its result serves all groups there. */
async function searchHeads({ admin, clock, history }: ClusterView, targets: readonly Target[]): Promise<void> {
  const endMs = clock.monotonicMs() + SEARCHING_MS;
  for (let round = 0; round < MAX_ROUNDS && clock.monotonicMs() < endMs; round++) {
    const partitions = Map.groupBy(round === 0 ? targets : targets.slice(0, MAX_FETCHES), partitionName);
    const lookups = [...partitions.values()].flatMap((those) => {
      const times = those.flatMap((target) => nextLookup(target, history.warningMs) ?? []);
      const { topic, partition } = those[0]!;
      return times.length === 0 ? [] : [{ topic, partition, at: new Date(times[round % times.length]!) }];
    });
    if (lookups.length === 0) return;

    const timeoutMs = Math.max(1, Math.ceil(endMs - clock.monotonicMs()));
    const results = await readEach(admin.listOffsets(lookups, { timeoutMs }), partitionName);
    for (const lookup of lookups) {
      const found = results(partitionName(lookup));
      if (found instanceof Unknown) continue;
      for (const target of partitions.get(partitionName(lookup))!)
        if (!target.head.isFetched) target.head = narrow(target, lookup.at.getTime(), found);
    }
  }
}
