/**
 * Derives traffic rates from two snapshots. Skarab brokers report counters; for other brokers, the rates are estimated
 * from log sizes and offsets.
 */
import type { Steps } from '@skarab/base';
import {
  type ClusterSnapshot,
  logOn,
  NO_TRAFFIC,
  type PartitionState,
  type Peaks,
  sizeOf,
  type Traffic,
} from './snapshot.ts';

/** The seconds between the two snapshots, by broker ID, for each broker that has counters in both. */
type Intervals = ReadonlyMap<number, number>;

const PARTITIONS_PER_STEP = 1000;
/** A peak is the mean of at least this much time. A shorter interval would turn a single batch into a peak. */
const MIN_PEAK_MS = 10_000;

/**
 * Sets each broker's produce latency and utilization in `current`. A broker that has restarted between the snapshots is
 * skipped, because its counters were reset.
 */
function deriveBrokerRates(previous: ClusterSnapshot, current: ClusterSnapshot, weight: number): Intervals {
  const earlier = new Map(previous.brokers.map((broker) => [broker.id, broker]));
  const intervals = new Map<number, number>();
  for (const broker of current.brokers) {
    const { counters: before, utilization } = earlier.get(broker.id) ?? {};
    const now = broker.counters;
    if (before === undefined || now === undefined) continue;
    if (now.uptimeMs <= before.uptimeMs || now.busyMs < before.busyMs) continue;
    const elapsedMs = now.uptimeMs - before.uptimeMs;
    const requests = now.produceRequests - before.produceRequests;
    const busy = Math.min(1, (now.busyMs - before.busyMs) / elapsedMs);
    broker.utilization = blend(utilization ?? busy, busy, weight);
    if (requests > 0) broker.latencyMs = (now.produceMs - before.produceMs) / requests;
    intervals.set(broker.id, elapsedMs / 1000);
  }
  return intervals;
}

/**
 * Sets all broker and partition rates in `current`. At first, a rate is the mean since the first snapshot. Once
 * `windowMs` has passed, it is an exponential moving average. Peaks are remembered for at least `peakMs`, and not at
 * all with 0.
 */
export function* deriveRates(
  previous: ClusterSnapshot,
  current: ClusterSnapshot,
  windowMs: number,
  peakMs = 0,
): Steps<void> {
  const elapsedMs = Math.max(1, current.readMs - previous.readMs);
  current.observedMs = Math.min(previous.observedMs + elapsedMs, Math.max(windowMs, elapsedMs));
  const weight = elapsedMs / current.observedMs;
  const intervals = deriveBrokerRates(previous, current, weight);
  const earlier = new Map(previous.topics.map((topic) => [topic.id, topic.partitions]));
  let count = 0;
  for (const topic of current.topics) {
    const partitions = earlier.get(topic.id);
    for (const now of topic.partitions) {
      const before = partitions?.[now.partition];
      if (before === undefined) continue;
      const latest = estimateRates(before, now, elapsedMs / 1000) ?? measureRates(before, now, intervals);
      now.rates = latest === undefined ? before.rates : blendRates(before.rates, latest, weight);
      if (peakMs > 0) {
        const sustained = latest && blendRates(now.rates, latest, Math.min(1, elapsedMs / MIN_PEAK_MS));
        now.peaks = raisePeaks(before.peaks, sustained ?? NO_TRAFFIC, Math.floor(current.readMs / peakMs));
      }
      if (++count % PARTITIONS_PER_STEP === 0) yield;
    }
  }
}

/**
 * Computes a partition's rates from the brokers' counters. It sums over all replicas, because the leader may have
 * changed, and consumers may fetch from followers.
 */
function measureRates(before: PartitionState, now: PartitionState, intervals: Intervals): Traffic | undefined {
  // If the logs were not read before, all traffic since the broker's start would count as new.
  if (!intervals.has(now.leader) || before.logs.length === 0) return undefined;
  const sum = { ...NO_TRAFFIC };
  for (const { broker, counters, isFuture } of now.logs) {
    const seconds = intervals.get(broker);
    if (isFuture || counters === undefined || seconds === undefined) continue;
    const start = logOn(before, broker)?.counters ?? NO_TRAFFIC;
    for (const name of ['bytesIn', 'bytesOut', 'appends', 'records'] as const)
      sum[name] += Math.max(0, counters[name] - start[name]) / seconds;
  }
  return sum;
}

/**
 * Estimates a partition's rates from the growth of its log, assuming one consumer. If retention has deleted segments,
 * it multiplies the number of new offsets by the mean record size instead.
 */
function estimateRates(before: PartitionState, now: PartitionState, seconds: number): Traffic | undefined {
  if (before.offsets === undefined || now.offsets === undefined) return undefined;
  const records = Math.max(0, now.offsets.end - before.offsets.end);
  const growth = sizeOf(now) - sizeOf(before);
  const isWhole = growth > 0 && now.offsets.start === before.offsets.start;
  const bytes = isWhole ? growth : (records * sizeOf(now)) / Math.max(1, now.offsets.end - now.offsets.start);
  return { bytesIn: bytes / seconds, bytesOut: bytes / seconds, appends: 0, records: records / seconds };
}

function raisePeaks(peaks: Peaks | undefined, { bytesIn, bytesOut }: Traffic, period: number): Peaks | undefined {
  if (peaks?.period === period) {
    if (bytesIn <= peaks.bytesIn && bytesOut <= peaks.bytesOut) return peaks;
    return { ...peaks, bytesIn: Math.max(bytesIn, peaks.bytesIn), bytesOut: Math.max(bytesOut, peaks.bytesOut) };
  }
  const { bytesIn: earlierIn, bytesOut: earlierOut } = peaks?.period === period - 1 ? peaks : NO_TRAFFIC;
  return bytesIn + bytesOut + earlierIn + earlierOut === 0
    ? undefined
    : { period, bytesIn, bytesOut, earlierIn, earlierOut };
}

const blend = (old: number, latest: number, weight: number): number => old + (latest - old) * weight;

function blendRates(old: Traffic | undefined, latest: Traffic, weight: number): Traffic | undefined {
  if (old === undefined && latest.bytesIn + latest.bytesOut === 0) return undefined;
  const { bytesIn, bytesOut, appends, records } = old ?? NO_TRAFFIC;
  return {
    bytesIn: blend(bytesIn, latest.bytesIn, weight),
    bytesOut: blend(bytesOut, latest.bytesOut, weight),
    appends: blend(appends, latest.appends, weight),
    records: blend(records, latest.records, weight),
  };
}
