/**
 * Finds the replica of a leaderless partition that can lead without giving up a committed record.
 *
 * Suppose that `min.insync.replicas` is 2, all brokers have crashed, and the last leader has lost its first segment:
 *
 * ```
 *  broker 1, the last leader           10 ══════════════ 47
 *  broker 2                     0 ═════════════════════ 45
 *  broker 3                     0 ═══════════════ 38
 * ```
 * The controller would elect only broker 1. But a record is committed only once two replicas have it, so none after
 * offset 45 was, and broker 2 can lead. If broker 3 did not respond, its log could reach 47, so the choice would wait.
 * Source: the unclean recovery of KIP-966.
 */
import type { ReplicaReport } from './repair-report.ts';

type LogEnd = Pick<ReplicaReport, 'lastEpoch' | 'endOffset'>;

const UNKNOWN: LogEnd = { lastEpoch: Number.MAX_SAFE_INTEGER, endOffset: 0 };

const latestFirst = (a: LogEnd, b: LogEnd): number => b.lastEpoch - a.lastEpoch || b.endOffset - a.endOffset;

/**
 * Returns the replica to elect, or undefined if every choice could lose records. `reports` are those of the replicas
 * that have responded, all from the same leader epoch.
 */
export function chooseLeader(reports: readonly ReplicaReport[], replicaCount: number): ReplicaReport | undefined {
  const unknownCount = replicaCount - reports.filter(({ end }) => end !== 'unmounted').length;
  const bound = committedBound(reports, unknownCount, replicaCount);
  const committedOffset = Math.max(0, ...reports.map((one) => (one.isEligible ? one.committedOffset : 0)));
  // A sole replica with a gap is only offline if remote storage may fill it.
  const mayExist = ([from, to]: readonly [number, number]): boolean =>
    unknownCount > 0 || replicaCount === 1 || reports.some((other) => countWithin(other, from, to) > 0);

  return mostComplete(
    reports.filter(
      (one) => latestFirst(one, bound) <= 0 && one.endOffset >= committedOffset && !one.gaps.some(mayExist),
    ),
  );
}

/** Returns the replica with the latest records, and of those the one with the most. */
export function mostComplete(reports: readonly ReplicaReport[]): ReplicaReport | undefined {
  const countOf = (one: ReplicaReport): number => countWithin(one, 0, one.endOffset);
  return reports.toSorted(
    (a, b) => latestFirst(a, b) || countOf(b) - countOf(a) || Number(b.isEligible) - Number(a.isEligible),
  )[0];
}

/** Completes the sentence "The replica …". Returns undefined if the replica is intact. */
export function describeDamage({
  gaps,
  end,
  endOffset,
}: Pick<ReplicaReport, 'gaps' | 'end' | 'endOffset'>): string | undefined {
  if (end === 'unmounted') return 'is on a disk that the broker no longer has';
  if (end === 'lost' && endOffset === 0) return 'has lost its log';
  const ranges = gaps.slice(0, 3).map(([from, to]) => `${from} to ${to - 1}`);
  if (gaps.length > ranges.length) ranges.push('…');
  if (end === 'lost') ranges.push(`${endOffset} and later`);
  return ranges.length === 0 ? undefined : `has lost offsets ${ranges.join(', ')}`;
}

/** Returns a log end after which no replica can have a committed record. */
function committedBound(reports: readonly ReplicaReport[], unknownCount: number, replicaCount: number): LogEnd {
  const intact = reports.filter(({ end }) => end === 'intact');
  const ends = [...intact, ...Array<LogEnd>(unknownCount).fill(UNKNOWN)].sort(latestFirst);
  // Each replica that has lost its end may have had one of the copies.
  const copies = Math.min(replicaCount, ...reports.map((one) => one.minInsyncReplicas)) - (replicaCount - ends.length);
  const byCopies = (copies > 0 ? ends[copies - 1] : [...ends, ...reports].sort(latestFirst)[0])!;
  return [byCopies, ...intact.filter(({ isEligible }) => isEligible)].sort(latestFirst).at(-1)!;
}

/** Counts the offsets in [from, to) that a replica has. */
function countWithin({ startOffset, endOffset, gaps }: ReplicaReport, from: number, to: number): number {
  const overlap = (start: number, end: number): number =>
    Math.max(0, Math.min(end, to) - Math.max(start, from, startOffset));
  return gaps.reduce((count, [start, end]) => count - overlap(start, end), overlap(startOffset, endOffset));
}
