import assert from 'node:assert/strict';
import { test } from 'node:test';
import { truncationPoint } from './truncation-point.ts';

/** A log with epochs 1 from 0, 3 from 10, 5 from 20, up to 30. */
const log = {
  stagedEndOffset: 30,
  endOffsetForEpoch: (epoch: number) => {
    if (epoch < 1 || epoch > 5) return null;
    const [own, endOffset] = epoch < 3 ? [1, 10] : epoch < 5 ? [3, 20] : [5, 30];
    return { epoch: own, endOffset };
  },
};

test('truncates to where the common epoch ends first', () => {
  assert.equal(truncationPoint(log, { epoch: 5, endOffset: 25 }), 25);
  assert.equal(truncationPoint(log, { epoch: 3, endOffset: 25 }), 20);
  assert.equal(truncationPoint(log, { epoch: 3, endOffset: 12 }), 12);
});

test("truncates to the end of the previous epoch if the follower does not know the leader's", () => {
  assert.equal(truncationPoint(log, { epoch: 4, endOffset: 28 }), 20);
  assert.equal(truncationPoint(log, { epoch: 2, endOffset: 5 }), 10);
  assert.equal(truncationPoint(log, { epoch: 0, endOffset: 4 }), 4);
  assert.equal(truncationPoint(log, { epoch: 7, endOffset: 99 }), 30);
});
