import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { buildBatch } from '@skarab/records';
import { MemoryStorage } from '@skarab/storage';
import { encodeSegmentEvent } from '../core/metadata-records.ts';
import { SegmentState } from '../core/remote-segment.ts';
import { sampleSegment } from '../objects/testing/sample-segment.ts';
import { MetadataPartition } from './metadata-partition.ts';

test('is ready only once it has read up to the high watermark, and no longer when the topic has lost records', async () => {
  const { segment } = sampleSegment(1);
  const options = {
    storage: new MemoryStorage(),
    logDir: '/',
    onChanged() {},
    clock: new ManualClock(0),
    logger: silentLogger,
  };

  const partition = new MetadataPartition(0, segment.topicId, options);
  const readiness = [partition.isReady];
  partition.onBounds(0, 2);
  for (const state of [SegmentState.COPY_STARTED, SegmentState.COPY_FINISHED]) {
    readiness.push(partition.isReady);
    const value = encodeSegmentEvent({ ...segment, state }, 1, 0);
    await partition.apply(buildBatch({ baseOffset: state, records: [{ timestamp: 0, key: null, value }] }));
  }

  readiness.push(partition.isReady);
  partition.onDiverged();
  assert.deepEqual([...readiness, partition.isReady], [false, false, false, true, false]);
});
