/**
 * Simulated quorums with random faults. `SEED=7 SEEDS=1` runs one seed, `SEEDS=10000` the first 10,000 seeds; `TRACE=1`
 * prints the events.
 *
 * To show that the simulation detects errors, the last test plants classic mistakes and expects violations.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seeds } from '../../../../tests/harness/seeds.ts';
import { Connections } from '../src/core/connections.ts';
import { Quorum } from '../src/core/quorum.ts';
import { LeaderRole } from '../src/core/roles/leader.ts';
import { type SimulationResult, simulate } from '../src/testing/simulation/raft-simulation.ts';

const SEEDS = seeds(400);
/** Number of seeds within which each planted mistake must be detected. */
const MUTATION_SEED_COUNT = 400;

const onTrace = process.env['TRACE'] === '1' ? (line: string) => console.log(line) : () => {};

async function run(seed: number): Promise<SimulationResult> {
  try {
    return await simulate({ seed, onTrace });
  } catch (cause) {
    throw new Error(`seed ${seed} (repeat with SEED=${seed} SEEDS=1): ${cause}`, { cause });
  }
}

test('keeps the invariants during random faults and catches up afterwards', async (t) => {
  const total = { events: 0, epochs: 0, snapshotsLoaded: 0, voterChanges: 0 };
  for (const seed of SEEDS) {
    const result = await run(seed);
    total.events += result.eventCount;
    total.epochs += result.epochs;
    total.snapshotsLoaded += result.snapshotsLoaded;
    total.voterChanges += result.voterChanges;
  }
  t.diagnostic(`${SEEDS.length} seeds: ${JSON.stringify(total)}`);
  if (SEEDS.length < 100) return;
  assert.ok(total.epochs > 2 * SEEDS.length, 'there were elections');
  assert.ok(total.snapshotsLoaded > SEEDS.length, 'snapshots were fetched');
  assert.ok(total.voterChanges > SEEDS.length / 2, 'voters came and went');
});

test('runs with the same seed are identical', async () => {
  const [first, second, other] = [await run(11), await run(11), await run(12)];
  assert.deepEqual(second, first);
  assert.notEqual(other.traceHash, first.traceHash);
});

/** Replaces a property; returns a function that restores it. */
function patch<T extends object>(target: T, name: keyof T & string, replacement: PropertyDescriptor): () => void {
  const original = Object.getOwnPropertyDescriptor(target, name)!;
  Object.defineProperty(target, name, { ...replacement, configurable: true });
  return () => Object.defineProperty(target, name, original);
}

const MISTAKES: Readonly<Record<string, () => (() => void)[]>> = {
  'voting twice in an epoch': () => [patch(Quorum.prototype, 'vote', { value: () => {} })],
  'accepting messages of stale epochs': () => [
    patch(Quorum.prototype, 'isStaleEpoch', { value: () => false }),
    patch(Connections.prototype, 'isExpected', { value: () => true }),
  ],
  'committing records of earlier epochs': () => [patch(LeaderRole.prototype, 'commitFloor', { get: () => 0 })],
  'truncating the log to the high watermark': () => {
    const { becomeFollower } = Quorum.prototype;
    return [
      patch(Quorum.prototype, 'becomeFollower', {
        value(this: Quorum, ...leader: Parameters<Quorum['becomeFollower']>) {
          becomeFollower.apply(this, leader);
          const offset = this.highWatermark ?? this.log.endOffset;
          if (offset === this.log.endOffset) return;
          this.durableOffset = Math.min(this.durableOffset, offset);
          this.emit({ kind: 'truncate', offset });
        },
      }),
    ];
  },
  'fetching before the log is flushed': () => [patch(Quorum.prototype, 'mayFetch', { get: () => true })],
  'voting for a shorter log': () => [patch(Quorum.prototype, 'isUpToDate', { value: () => true })],
};

test('the simulation detects planted mistakes', async (t) => {
  for (const [name, make] of Object.entries(MISTAKES)) {
    await t.test(name, async (mutation) => {
      let isFound = false;
      const undo = make();
      try {
        for (let seed = 1; seed <= MUTATION_SEED_COUNT; seed++) {
          const violation = await simulate({ seed }).then(
            () => null,
            (error: Error) => error,
          );
          if (violation === null) continue;
          mutation.diagnostic(`seed ${seed}: ${violation.message}`);
          isFound = true;
          break;
        }
      } finally {
        for (const restore of undo) restore();
      }
      assert.ok(isFound, `not detected in ${MUTATION_SEED_COUNT} seeds`);
    });
  }
});
