import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeRuns, encodeRuns, type TopicIds } from './formats.ts';
import { PartitionMap } from './offset-map.ts';
import { createRun, FROM_START, type Run } from './offset-runs.ts';

const PLACE = { topic: 't', partition: 0 };
const IDS = { sourceId: 'a', targetId: 'b' };

function setUp() {
  const map = new PartitionMap(PLACE, 1024);
  let nowMs = 0;
  return {
    map,
    add: (ids: TopicIds, ...runs: Run[]) => map.addRuns(decodeRuns(encodeRuns({ ...PLACE, ...ids, runs })), ++nowMs),
    sync: (upstreamOffset: number, downstreamOffset: number) =>
      map.addSync({ ...PLACE, upstreamOffset, downstreamOffset }, ++nowMs),
  };
}

test('runs and older offset syncs do not apply to a topic with another ID', () => {
  const { map, add, sync } = setUp();
  sync(0, 0);
  add(IDS, createRun(0, 0, 2000));
  for (const ids of [
    { ...IDS, sourceId: 'c' },
    { ...IDS, targetId: 'c' },
  ])
    assert.equal(map.translate(ids, 800), undefined);

  add({ ...IDS, targetId: 'c' }, createRun(FROM_START, 0, 0), createRun(500, 0, 1500));
  // A superseded task is late with a run for the deleted topic.
  add(IDS, createRun(2000, 2000, 10));
  assert.equal(map.translate({ ...IDS, targetId: 'c' }, 800), 300);
});

test("MirrorMaker's offset syncs apply before and after the runs", () => {
  const { map, add, sync } = setUp();
  sync(0, 900);
  add(IDS, createRun(100, 1000, 100));
  sync(199, 1099);
  sync(300, 1200);
  assert.deepEqual(
    [0, 50, 150, 250, 300, 400].map((offset) => map.translate(IDS, offset)),
    [900, 901, 1050, 1100, 1200, 1201],
  );
});

test('after a truncation, no translation in either direction passes the records that replace the lost ones', () => {
  const { map, add } = setUp();
  add(IDS, createRun(0, 0, 100));
  map.addRuns(decodeRuns(encodeRuns({ ...PLACE, ...IDS, runs: [], truncated: [50, 100] })), 5);
  add(IDS, createRun(50, 100, 80));
  assert.deepEqual(
    [40, 80, 100, 101].map((offset) => map.translate(IDS, offset)),
    [40, 100, 100, 151],
  );
  assert.deepEqual(
    [40, 70, 110].map((offset) => map.runsOf(IDS)!.translateBack(offset)),
    [40, 50, 60],
  );
});

test('compaction leaves few records of the map, with an error that is a small share of the lag', () => {
  const compacted = new Map<string, ReturnType<typeof encodeRuns>>();
  const count = 30_000;
  for (let index = 0; index < count; index++) {
    const record = encodeRuns({ ...PLACE, ...IDS, runs: [createRun(10 * index, 11 * index, 10)] });
    compacted.delete(String(record.key));
    compacted.set(String(record.key), record);
  }
  assert.ok(compacted.size < 500, `${compacted.size} records`);

  const { map } = setUp();
  for (const record of compacted.values()) map.addRuns(decodeRuns(record), 1);
  for (let index = 0; index < count; index += 97) {
    const repeated = 11 * index - (map.translate(IDS, 10 * index) ?? 0);
    assert.ok(repeated >= 0 && repeated <= (11 * (count - index)) / 10, `${repeated} at ${index}`);
  }
});
