/**
 * Computes one proposal for a synthetic cluster, and prints its `ProposalResults` as JSON. It runs in its own process,
 * so that its peak memory can be measured.
 *
 * Usage: node proposal-process.ts BROKERS REPLICAS rebalance|add|remove
 */
import { type Steps, seededRandom, systemClock } from '@skarab/base';
import {
  type ClusterSnapshot,
  finishInSlices,
  type Operation,
  type Proposal,
  propose,
} from '@skarab/rebalancer/engine';
import { inputsFor, randomCluster } from '@skarab/rebalancer/testing';

export interface ProposalResults {
  readonly seconds: number;
  readonly cpuSeconds: number;
  readonly peakMiB: number;
  /** The CPU time of the longest step that cannot be interrupted, including garbage collection. */
  readonly longestStepMs: number;
  readonly moves: number;
  readonly problemsBefore: number;
  readonly problemsAfter: number;
  /** The number of bytes that the proposal copies, divided by the minimum that any proposal must copy. */
  readonly bytesRatio: number;
}

const [brokers, replicas] = process.argv.slice(2, 4).map(Number) as [number, number];
const kind = process.argv[4];
/** A tenth of the brokers is added or removed. */
const changed = Array.from({ length: brokers / 10 }, (_, index) => brokers - 1 - index);

const snapshot: ClusterSnapshot = randomCluster(seededRandom(1), {
  brokers,
  partitions: Math.round(replicas / 3),
  racks: 5,
  skew: kind === 'rebalance' ? 1 : 0,
  emptyBrokers: kind === 'add' ? changed.length : 0,
});
const operation: Operation =
  kind === 'rebalance' ? { kind } : { kind: kind === 'add' ? 'add-brokers' : 'remove-brokers', brokers: changed };

let longestStepMs = 0;

/**
 * Times the steps of a task. Reading the CPU time is a system call, so the CPU time is read only after a millisecond
 * has passed.
 */
function* timed<Result>(work: Steps<Result>): Steps<Result> {
  let wallMs = performance.now();
  let usage = process.threadCpuUsage();
  for (;;) {
    const step = work.next();
    if (step.done || performance.now() - wallMs >= 1) {
      const { user, system } = process.threadCpuUsage(usage);
      longestStepMs = Math.max(longestStepMs, (user + system) / 1000);
      [wallMs, usage] = [performance.now(), process.threadCpuUsage()];
    }
    if (step.done) return step.value;
    yield;
  }
}

/**
 * Returns the minimum number of bytes that any proposal must move, given what the operation requires:
 *
 * - Removed brokers must be emptied.
 * - Added brokers must come within 10% of the mean disk usage.
 * - In a rebalance, all brokers must come within 10% of the mean disk usage.
 */
function lowerBound({ brokers: reports }: Proposal): number {
  const bytes = reports.map(({ before }) => before.diskBytes);
  const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
  const mean = sum(bytes) / brokers;
  if (kind === 'remove') return sum(changed.map((id) => bytes[id]!));
  if (kind === 'add') return changed.length * 0.9 * mean;
  return Math.max(
    sum(bytes.map((one) => Math.max(0, 0.9 * mean - one))),
    sum(bytes.map((one) => Math.max(0, one - 1.1 * mean))),
  );
}

const startMs = performance.now();
const startUsage = process.cpuUsage();
const proposal = await finishInSlices(timed(propose(inputsFor(snapshot, operation))), systemClock);
const { user, system } = process.cpuUsage(startUsage);
const results: ProposalResults = {
  seconds: (performance.now() - startMs) / 1000,
  cpuSeconds: (user + system) / 1e6,
  peakMiB: process.resourceUsage().maxRSS / 1024,
  longestStepMs,
  moves: proposal.moves.length,
  problemsBefore: proposal.goals.reduce((sum, { before }) => sum + before.problems, 0),
  problemsAfter: proposal.goals.reduce((sum, { after }) => sum + after.problems, 0),
  bytesRatio: proposal.totals.replicaBytes / lowerBound(proposal),
};
console.log(JSON.stringify(results));
