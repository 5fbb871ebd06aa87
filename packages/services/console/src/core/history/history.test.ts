import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { seeds } from '../../../../../../tests/harness/seeds.ts';
import { groupFindings } from '../health/group-rules.ts';
import { Unknown } from '../reading.ts';
import { advanceGroup, type GroupTrack } from './group-track.ts';
import { OffsetHistory } from './offset-history.ts';
import { advance, ageOf, isPrecise, type Position, type PositionTrack } from './position-track.ts';
import { MAX_SAMPLES, PERIOD_MS, TimeTable } from './time-table.ts';
import { narrow, nextLookup } from './timestamp-search.ts';

const START_MS = 1_800_000_000_000;
const WARNING_MS = 60_000;
const TOPIC = { name: 'orders', topicId: 'a' };

const positionOf = (seconds: number, committed: number | undefined, endOffset: number, topicId = 'a'): Position => {
  const timeMs = START_MS + 1000 * seconds;
  return { topic: 'orders', partition: 0, topicId, committed, offset: committed ?? 0, endOffset, timeMs };
};

/** Samples a group every ten seconds, without ever looking at a record. `null` stands for a failed measurement. */
function watch(seconds: number, at: (seconds: number) => Position | null, state = 'Stable') {
  const history = new OffsetHistory(WARNING_MS);
  let group: GroupTrack | undefined;
  for (let now = 0; now <= seconds; now += 10) {
    const [position, timeMs] = [at(now), START_MS + 1000 * now];
    const positions = position === null ? [] : [advance(group?.remembered[0], position)];
    const gap = position === null ? new Unknown('timed out') : undefined;
    group = advanceGroup(group, { groupId: 'g', state, timeMs, positions, gap });
    history.add(timeMs, [{ ...TOPIC, appended: position?.endOffset, isInternal: false }], [group]);
  }
  return { ...history.statusOf(group!), throughput: history.throughputOf(TOPIC, group!.timeMs) };
}

test('offsets alone show the rates, the trend of a lag, and the time to catch up', () => {
  const catching = watch(120, (s) => positionOf(s, 150 * s, 100_000 + 100 * s));
  assert.deepEqual(
    [
      catching.progress,
      catching.recordsPerSecond,
      catching.lag,
      catching.catchUpMs,
      catching.throughput.recordsPerSecond,
    ],
    ['catching-up', 150, 94_000, 1_880_000, 100],
  );

  const progressAt = (rate: number, lag: number) => watch(120, (s) => positionOf(s, rate * s, lag + 100 * s)).progress;
  assert.deepEqual(
    [progressAt(50, 1e5), progressAt(100, 1e5), progressAt(100, 500), progressAt(100, 0)],
    ['falling-behind', 'behind', 'keeping-up', 'up-to-date'],
  );
  const trendOf = (endAt: (s: number) => number) => watch(600, (s) => positionOf(s, 0, endAt(s))).throughput.trend;
  assert.deepEqual(
    [trendOf((s) => s), trendOf((s) => s ** 3), trendOf((s) => Math.min(s, 300))],
    ['steady', 'rising', 'falling'],
  );
});

test('a group is stuck once it has not moved for the warning time, also across a failed sample', () => {
  const stuck = (s: number) => (s === 30 ? null : positionOf(s, 5, 100));
  assert.equal(watch(60, stuck).progress, 'unknown');
  assert.deepEqual([watch(70, stuck).progress, watch(70, stuck).stuckMs], ['stuck', 70_000]);
  assert.equal(watch(70, stuck, 'Empty').progress, 'stopped');
  assert.equal(watch(70, (s) => positionOf(s, undefined, 100 + s)).progress, 'falling-behind');
  assert.equal(watch(80, (s) => positionOf(s, undefined, 100 + s)).progress, 'stuck');
});

test('a group is not stuck after a quiet time, before a possible marker, or in a topic that was created again', () => {
  assert.equal(watch(600, (s) => positionOf(s, 100, s < 590 ? 100 : 200)).progress, 'keeping-up');
  assert.equal(watch(600, (s) => positionOf(s, 99, 100)).progress, 'unknown');
  assert.equal(watch(600, (s) => positionOf(s, 5, 100, s < 590 ? 'a' : 'b')).progress, 'unknown');
});

test('only the time with members counts as stuck, for a batch job and for a consumer that keeps crashing', () => {
  const stuckMs = (seconds: number, isEmpty: (seconds: number) => boolean) =>
    watch(seconds, (s) => ({ ...positionOf(s, 5, 100), isEmpty: isEmpty(s) })).stuckMs;
  assert.deepEqual(
    [stuckMs(660, (s) => s < 600), stuckMs(670, (s) => s < 600), stuckMs(290, (s) => s % 30 === 0)],
    [undefined, 70_000, 100_000],
  );
});

test('a partition that stands still is stuck, unless its consumer is busy with an old backlog in another one', () => {
  const progressWith = (otherOwner: string, otherLag: number) => {
    let group: GroupTrack | undefined;
    for (let s = 0; s <= 120; s += 10) {
      const still = { ...positionOf(s, 5, 100), owner: 'a' };
      const other = { ...positionOf(s, s, s + otherLag), partition: 1, owner: otherOwner };
      const positions = [still, other].map((one, index) => advance(group?.positions[index], one));
      group = advanceGroup(group, { groupId: 'g', state: 'Stable', timeMs: still.timeMs, positions, gap: undefined });
    }
    return new OffsetHistory(WARNING_MS).statusOf(group!).progress;
  };
  assert.deepEqual(
    [progressWith('a', 1000), progressWith('b', 1000), progressWith('a', 5)],
    ['behind', 'stuck', 'stuck'],
  );
});

test('a group keeps rebalancing if no sample has seen it stable for longer than one session timeout', () => {
  const findingsAfter = (seconds: number, stateAt: (seconds: number) => string, step = 10) => {
    let group: GroupTrack | undefined;
    for (let s = 0; s <= seconds; s += step) {
      const positions = [advance(group?.positions[0], positionOf(s, 5, 100))];
      const { timeMs } = positions[0]!;
      group = advanceGroup(group, { groupId: 'g', state: stateAt(s), timeMs, positions, gap: undefined });
    }
    return groupFindings(group!, new OffsetHistory(1000).judge(group!));
  };
  const [rebalance, lag] = findingsAfter(70, (s) => (s % 20 === 0 ? 'PreparingRebalance' : 'CompletingRebalance'));
  assert.match(rebalance!.text, /^The group g has been rebalancing for /);
  assert.ok(lag!.causes!.includes(rebalance!.ids![0]!));
  assert.match(lag!.nextStep, /needs the READ permission/);

  for (const findings of [
    findingsAfter(50, () => 'Reconciling'),
    findingsAfter(90, (s) => (s === 40 ? 'Stable' : 'Reconciling')),
    findingsAfter(600, () => 'Reconciling', 600),
  ])
    assert.deepEqual(
      findings.map(({ plural }) => plural),
      ['groups are stuck'],
    );
});

test('a group without members is only a notice if nothing shows that it has been running lately', () => {
  const severityOf = (ageMs: number, epochs: readonly (number | undefined)[]) => {
    const timestamp = START_MS - ageMs;
    const head = { emptyUntil: 5, isFetched: true, minTimestamp: timestamp, maxTimestamp: timestamp, triedMs: 0 };
    const positions = [advance(undefined, positionOf(0, 5, 100), head)];
    const sample = { groupId: 'g', state: 'Empty', timeMs: START_MS, positions, gap: undefined };
    let group: GroupTrack | undefined;
    for (const epoch of epochs) group = advanceGroup(group, { ...sample, epoch });
    return groupFindings(group!, new OffsetHistory(WARNING_MS).judge(group!))[0]!.severity;
  };
  assert.deepEqual(
    [severityOf(1e8, [undefined, 4, undefined, 4]), severityOf(1e8, [4, 6]), severityOf(120_000, [undefined])],
    ['notice', 'warning', 'warning'],
  );
});

test('a failed sample makes the lag and the rates unknown, and not zero', () => {
  const { progress, lag, lagMs, recordsPerSecond, lagHistory, throughput } = watch(30, (s) =>
    s === 30 ? null : positionOf(s, s, s),
  );
  assert.deepEqual(
    [progress, lag, lagMs, recordsPerSecond, lagHistory.at(-1)![1], throughput.recordsPerSecond],
    ['unknown', undefined, undefined, undefined, null, undefined],
  );
});

for (const seed of seeds(20))
  test(`the true age of a lag always lies within its bounds, seed ${seed}`, () => {
    const random = seededRandom(seed);
    const arrivals: number[] = [];
    let [seconds, committed, track] = [0, 0, undefined as PositionTrack | undefined];
    for (let step = 0; step < 300; step++) {
      for (let count = random.int(3) * random.int(5); count > 0; count--) arrivals.push(++seconds);
      seconds += random.int(30);
      if (random.int(3) === 0) committed += random.int(arrivals.length - committed + 1);
      if (random.int(50) === 0) [committed, track] = [random.int(committed + 1), undefined];

      track = advance(track, positionOf(seconds, committed, arrivals.length));
      const [{ minMs, maxMs }, trueMs] = [ageOf(track), 1000 * (seconds - (arrivals[committed] ?? seconds))];
      assert.ok(minMs <= trueMs && trueMs <= maxMs, `${minMs} <= ${trueMs} <= ${maxMs} in step ${step}`);
    }
  });

for (const seed of seeds(20))
  test(`ten lookups by time find the age of a record, even after retention has deleted it, seed ${seed}`, () => {
    const random = seededRandom(seed);
    const timestamps = Array.from({ length: 200 }, () => START_MS - Math.round(10 ** (2 + 8 * random.next())));
    timestamps.sort((a, b) => a - b);
    const [start, committed] = [random.int(100), random.int(198)];
    const position = positionOf(0, committed, timestamps.length);

    let track = advance(undefined, position);
    for (
      let round = 0, time = nextLookup(track, WARNING_MS);
      time !== undefined;
      time = nextLookup(track, WARNING_MS)
    ) {
      assert.ok(++round <= 10);
      const offset = timestamps.findIndex((one, index) => index >= start && one >= time!);
      track = advance(undefined, position, narrow(track, time, { offset, timestamp: timestamps[offset] ?? -1 }));
    }
    const [age, trueMs] = [ageOf(track), START_MS - timestamps[Math.max(start, committed)]!];
    assert.ok(isPrecise(age) && age.minMs <= trueMs && trueMs <= age.maxMs, JSON.stringify({ age, trueMs }));
  });

test('a table stays bounded, covers its period evenly, and forgets what is gone', () => {
  const table = new TimeTable();
  for (let step = 0; step < 2000; step++)
    table.add(2000 * step, [
      ['counter', 10 * step],
      [`short-lived ${Math.floor(step / 10)}`, 1],
    ]);
  assert.ok(table.size <= MAX_SAMPLES + 10);

  const times = table.values('counter').map(([timeMs]) => timeMs);
  assert.ok(times.at(-1)! - times[0]! > 0.9 * PERIOD_MS && times.at(-1)! - times[0]! <= PERIOD_MS);
  assert.ok(times.slice(1).every((timeMs, index) => timeMs - times[index]! < (3 * PERIOD_MS) / MAX_SAMPLES));
  assert.deepEqual(new Set(table.rates('counter').map(([, rate]) => rate)), new Set([5]));
  assert.deepEqual([table.slope('counter', 4e6), table.slope('counter', 5e6)], [5, undefined]);

  table.add(0, [['counter', 1]]);
  assert.deepEqual(table.values('counter'), [[0, 1]], 'the clock was set back');
});
