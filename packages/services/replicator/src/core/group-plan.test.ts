import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Uuid } from '@skarab/base';
import { CheckpointStore, createRun, OffsetMap } from '@skarab/connect-mirror/flow';
import type { FlowSnapshot, GroupSnapshot, PartitionSnapshot } from './flow-snapshot.ts';
import { planGroups } from './group-plan.ts';

const PARTITION = { topic: 't', partition: 0 };
const A = { topicId: 'a' as Uuid, start: 0, end: 1000, stableEnd: 1000 };
const B = { topicId: 'b' as Uuid, start: 0, end: 1100, stableEnd: 1100 };

function replicated(source: typeof A, target: typeof A): PartitionSnapshot {
  const ids = { sourceId: source.topicId, targetId: target.topicId };
  const map = new OffsetMap(100).of(PARTITION);
  return { ...PARTITION, remote: PARTITION, source, target, ids, map, position: source.end, lag: 0, lagMs: 0 };
}

function groupAt(offset: number): GroupSnapshot {
  return { groupId: 'g', isShareGroup: false, isActive: false, offsets: [{ ...PARTITION, offset, metadata: '' }] };
}

/** Plans a failback from B. MirrorMaker has replicated the first 500 records, so only an offset sync describes them. */
function planFailback(offsetInA: number, offsetInB: number) {
  const forward = replicated(A, B);
  forward.map.addSync({ ...PARTITION, upstreamOffset: 99, downstreamOffset: 198 }, 1);
  forward.map.addRuns({ ...PARTITION, ...forward.ids!, runs: [createRun(500, 600, 500)] }, 2);

  const back: FlowSnapshot = {
    state: { phase: 'running', timestamp: 3 },
    sourceError: undefined,
    partitions: [replicated(B, A)],
    hiddenTopics: [],
    sourceGroups: [groupAt(offsetInB)],
    targetGroups: [groupAt(offsetInA)],
    checkpoints: new CheckpointStore(),
    gaps: [],
    isRunning: true,
    problems: [],
  };
  const [plan] = planGroups(back, [forward]);
  return [plan!.offsets[0]!.offset, plan!.state];
}

test('a group returns to its original offset if the offset map does not reach back that far', () => {
  assert.deepEqual(planFailback(100, 199), [100, 'ready']);
  assert.deepEqual(planFailback(100, 400), [100, 'ready']);
  assert.deepEqual(planFailback(100, 700), [600, 'ready']);
});

test('a group that was rewound after the failover does not return to its original offset', () => {
  assert.deepEqual(planFailback(100, 50), [0, 'untranslated']);
});
