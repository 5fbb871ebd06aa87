/** Compares the search with trying every assignment, on clusters of three or four brokers. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { seeds } from '../../../../tests/harness/seeds.ts';
import { RebalanceError } from '../src/core/rebalance-error.ts';
import { proposeNow } from '../src/testing/random-cluster.ts';
import { smallCluster } from '../src/testing/small-cluster.ts';

const GOALS = ['ReplicaDistributionGoal', 'DiskUsageDistributionGoal', 'LeaderReplicaDistributionGoal'];

type Pair = readonly [number, number];
interface Tiny {
  readonly racks: readonly number[];
  readonly sizes: readonly number[];
  readonly start: readonly Pair[];
  readonly diskBytes: number;
}

function tiny(seed: number): Tiny {
  const random = seededRandom(seed);
  const racks = [
    [0, 1, 2],
    [0, 0, 1, 1],
    [0, 1, 2, 3],
  ][seed % 3]!;
  const sizes = Array.from({ length: racks.length === 3 ? 5 : 4 }, () => 10 + random.int(90));
  const start = sizes.map((): Pair => {
    const first = random.int(2);
    return [first, (first + 1 + random.int(racks.length - 1)) % racks.length];
  });
  const mean = (2 * sizes.reduce((sum, size) => sum + size)) / racks.length;
  return { racks, sizes, start, diskBytes: Math.ceil(mean * (1.6 + random.next())) };
}

function unevenness(loads: readonly number[]): number {
  const mean = loads.reduce((sum, load) => sum + load) / loads.length;
  const gap = mean * (1.1 - 1);
  const [lower, upper] = [
    Math.min(Math.floor(mean), Math.ceil(mean - gap)),
    Math.max(Math.ceil(mean), Math.floor(mean + gap)),
  ];
  return loads.reduce((sum, load) => sum + Math.max(0, load - upper, lower - load), 0);
}

/** Returns the violations of the three goals and the copied bytes, or undefined if a hard goal is violated. */
function scoreOf({ racks, sizes, start, diskBytes }: Tiny, pairs: readonly Pair[]): number[] | undefined {
  const [replicas, bytes, leaders] = [racks.map(() => 0), racks.map(() => 0), racks.map(() => 0)];
  let copied = 0;
  for (const [partition, pair] of pairs.entries()) {
    if (racks[pair[0]] === racks[pair[1]]) return undefined;
    leaders[pair[0]]!++;
    for (const broker of pair) {
      replicas[broker]!++;
      bytes[broker]! += sizes[partition]!;
      if (!start[partition]!.includes(broker)) copied += sizes[partition]!;
    }
  }
  if (Math.max(...bytes) > Math.floor(diskBytes * 0.8)) return undefined;
  return [unevenness(replicas), unevenness(bytes), unevenness(leaders), copied];
}

const compare = (a: readonly number[], b: readonly number[]): number =>
  a.map((value, at) => value - b[at]!).find(Boolean) ?? 0;

function optimumOf(model: Tiny): number[] | undefined {
  const { racks, sizes } = model;
  const pairs = racks.flatMap((rack, a) => racks.flatMap((other, b): Pair[] => (rack === other ? [] : [[a, b]])));
  let best: number[] | undefined;
  for (let code = 0; code < pairs.length ** sizes.length; code++) {
    const score = scoreOf(
      model,
      sizes.map((_, at) => pairs[Math.floor(code / pairs.length ** at) % pairs.length]!),
    );
    if (score !== undefined && (best === undefined || compare(score, best) < 0)) best = score;
  }
  return best;
}

function searched(model: Tiny): number[] | undefined {
  const { racks, sizes, start, diskBytes } = model;
  const brokers = racks.map((rack) => ({ rack: String(rack), disks: [diskBytes] }));
  const snapshot = smallCluster(
    brokers,
    start.map((replicas, at) => ({ replicas, size: sizes[at]! })),
  );

  try {
    const { moves } = proposeNow(snapshot, { operation: { kind: 'rebalance' }, goals: GOALS }, { diskMinGap: 0 });
    const score = scoreOf(
      model,
      start.map((pair, at) => (moves.find((move) => move.partition === at)?.to as Pair) ?? pair),
    );
    assert.ok(score !== undefined, 'a hard goal is violated');
    return score;
  } catch (error) {
    if (error instanceof RebalanceError) return undefined;
    throw error;
  }
}

test('on tiny clusters, the search mostly meets the goals as well as the true optimum, with few more bytes', (t) => {
  const totals = { possible: 0, solved: 0, asEven: 0, copied: 0, least: 0 };
  for (const seed of seeds(99, [0])) {
    const [best, found] = [optimumOf(tiny(seed)), searched(tiny(seed))];
    if (best !== undefined) totals.possible++;
    if (found === undefined) continue;
    totals.solved++;
    assert.ok(compare(found, best!) >= 0);
    if (compare(found.slice(0, 3), best!) > 0) continue;
    totals.asEven++;
    totals.copied += found[3]!;
    totals.least += best![3]!;
  }
  t.diagnostic(JSON.stringify(totals));
  assert.ok(totals.solved >= 0.97 * totals.possible);
  assert.ok(totals.asEven >= 0.85 * totals.possible);
  assert.ok(totals.copied <= 1.3 * totals.least);
});
