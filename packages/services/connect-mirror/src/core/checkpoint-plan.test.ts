import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CheckpointStore } from './checkpoint-plan.ts';
import { decodeCheckpoint, encodeCheckpoint } from './formats.ts';

const at = (upstreamOffset: number, downstreamOffset: number) => ({
  group: 'g',
  topic: 'A.t',
  partition: 0,
  upstreamOffset,
  downstreamOffset,
  metadata: 'ü',
});
const endingAt = (offset: number) => new Map([['A.t-0', offset]]);

test('a checkpoint goes back only with its group, also after a restart', () => {
  const checkpoints = new CheckpointStore();
  checkpoints.restore(decodeCheckpoint(encodeCheckpoint(at(50, 40))));
  const given = [at(50, 40), at(60, 30), at(60, 45), at(10, 5)];
  assert.deepEqual(
    given.map((one) => checkpoints.advance(one, endingAt(100))),
    [false, false, true, true],
  );
});

test('neither a checkpoint nor a commit passes the end of the remote partition', () => {
  const checkpoints = new CheckpointStore();
  assert.equal(checkpoints.advance(at(50, 40), endingAt(39)), false);
  assert.equal(checkpoints.advance(at(50, 40), endingAt(40)), true);
  assert.deepEqual(checkpoints.ahead('g', [], endingAt(3)), []);
  assert.equal(checkpoints.advance(at(53, 3), endingAt(3)), true);
});

test('commits only offsets that are ahead of those in the target', () => {
  const checkpoints = new CheckpointStore();
  checkpoints.restore(at(50, 40));
  const aheadOf = (offset: number) => checkpoints.ahead('g', [{ topic: 'A.t', partition: 0, offset }], endingAt(100));
  assert.deepEqual([aheadOf(39), aheadOf(40), aheadOf(41)], [[at(50, 40)], [], []]);
});
