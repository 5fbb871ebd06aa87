import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CheckpointStore } from './checkpoint-plan.ts';
import { decodeCheckpoint, encodeCheckpoint } from './formats.ts';

const at = (upstreamOffset: number, downstreamOffset: number, targetId = 'b') => ({
  group: 'g',
  topic: 'A.t',
  partition: 0,
  upstreamOffset,
  downstreamOffset,
  metadata: 'ü',
  origin: { sourceId: 'a', targetId, startedMs: 0, isShareGroup: false },
});
const endingAt = (endOffset: number, topicId = 'b') => new Map([['A.t-0', { topicId, endOffset }]]);
const toCommit = (checkpoints: CheckpointStore, offset: number) =>
  checkpoints.toCommit('g', [{ topic: 'A.t', partition: 0, offset }], endingAt(100)).map((one) => one.downstreamOffset);

test('a checkpoint goes back only with its group, also after a restart', () => {
  const checkpoints = new CheckpointStore();
  checkpoints.restore(decodeCheckpoint(encodeCheckpoint(at(50, 40))));
  assert.deepEqual(
    [at(50, 40), at(60, 30), at(60, 45), at(10, 5)].map(
      (one) => checkpoints.advance(one, endingAt(100))?.downstreamOffset,
    ),
    [undefined, undefined, 45, 5],
  );
});

test('neither a checkpoint nor a commit passes the end of the remote partition', () => {
  const checkpoints = new CheckpointStore();
  assert.equal(checkpoints.advance(at(50, 40), endingAt(39)), undefined);
  assert.ok(checkpoints.advance(at(50, 40), endingAt(40)));
  assert.deepEqual(checkpoints.toCommit('g', [], endingAt(3)), []);
  assert.ok(checkpoints.advance(at(53, 3), endingAt(3)));
});

test('a checkpoint is never committed for another remote topic, and is then replaced', () => {
  const checkpoints = new CheckpointStore();
  checkpoints.restore(at(50, 40));
  assert.deepEqual(checkpoints.toCommit('g', [], endingAt(100, 'c')), []);
  assert.deepEqual(
    checkpoints.retire(endingAt(100, 'c')).map(({ downstreamOffset }) => downstreamOffset),
    [0],
  );
  assert.deepEqual(checkpoints.toCommit('g', [], endingAt(100, 'c')), []);
  assert.equal(checkpoints.advance(at(50, 10, 'c'), endingAt(100, 'c'))?.downstreamOffset, 10);
});

test("a commit keeps a group's own progress in the target, but follows a rewind in the source", () => {
  const checkpoints = new CheckpointStore();
  checkpoints.restore(at(50, 40));
  assert.deepEqual(
    [39, 40, 41].map((offset) => toCommit(checkpoints, offset)),
    [[40], [], []],
  );

  checkpoints.advance(at(10, 5), endingAt(100));
  checkpoints.restore(decodeCheckpoint(encodeCheckpoint(checkpoints.advance(at(12, 7), endingAt(100))!)));
  assert.deepEqual(
    [40, 41].map((offset) => toCommit(checkpoints, offset)),
    [[7], []],
  );
});
