import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { FrameEnds } from './frame-ends.ts';

test('reports exactly the pieces in which a frame ends, however the stream is split', () => {
  const random = seededRandom(1);
  const ends: number[] = [];
  const frames = Array.from({ length: 500 }, () => {
    const frame = Buffer.from(random.bytes(4 + random.int(2 ** random.int(11))));
    frame.writeInt32BE(frame.length - 4);
    ends.push((ends.at(-1) ?? 0) + frame.length);
    return frame;
  });
  const stream = Buffer.concat(frames);

  const frameEnds = new FrameEnds();
  for (let start = 0; start < stream.length; ) {
    const end = start + 1 + random.int(2 ** random.int(9));
    const expected = ends.some((each) => each > start && each <= end);
    assert.equal(frameEnds.pass(stream.subarray(start, end)), expected, `bytes ${start} to ${end}`);
    start = end;
  }
});
