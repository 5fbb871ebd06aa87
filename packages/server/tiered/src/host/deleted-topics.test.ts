import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import { silentLogger } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { type RemoteSegment, SegmentState } from '../core/remote-segment.ts';
import type { TieringEnvironment } from '../ports.ts';
import { DeletedTopics } from './deleted-topics.ts';
import type { MetadataTopic } from './metadata-topic.ts';
import type { SegmentTransfers } from './segment-transfers.ts';

const INTERVAL_MS = 100;

/** Returns the states of the segments that are deleted after a topic has, or has not, been seen in the metadata. */
async function deletedStates(t: TestContext, wasKnown: boolean, returnsAtCatchUp = false) {
  const clock = new ManualClock(0);
  const warnings: string[] = [];
  let ids = new Set(wasKnown ? ['id'] : []);
  const catchUp = async () => void (returnsAtCatchUp && ids.add('id'));

  const environment = {
    config: () => ({ get: () => INTERVAL_MS }),
    cluster: { topicIds: () => ids, hasTopic: (id: string) => ids.has(id), catchUp },
    counts: { byTopic: new Map() },
    logger: { ...silentLogger, warn: (_: unknown, message: string) => warnings.push(message) },
    signal: t.signal,
    clock,
  } as unknown as TieringEnvironment;
  const segments = new Set([{ state: SegmentState.COPY_FINISHED }, { state: SegmentState.DELETE_STARTED }]);

  const table = { at: { topicId: 'id' }, all: () => segments.values() };
  const source = { isReady: true, state: { tables: () => [table], tableOf: () => table } };
  const metadata = { led: [source], ready: [source], partitionFor: () => source } as unknown as MetadataTopic;
  const states: SegmentState[] = [];
  const transfers = {
    async delete(deleted: readonly RemoteSegment[]) {
      for (const one of deleted) if (segments.delete(one as never)) states.push(one.state);
    },
  } as unknown as SegmentTransfers;

  const topics = new DeletedTopics(environment, metadata, transfers);
  topics.onClusterChanged();
  ids = new Set();
  topics.onClusterChanged();
  topics.start();
  for (let round = 0; round < 25; round++) {
    await settled();
    clock.advance(INTERVAL_MS);
  }
  return { states, warnings };
}

test('deletes all segments of a topic whose deletion it has seen', async (t) => {
  const states = [SegmentState.COPY_FINISHED, SegmentState.DELETE_STARTED];
  assert.deepEqual(await deletedStates(t, true), { states, warnings: [] });
});

test('reports the segments of a topic that it has never known, and only finishes deletions that have begun', async (t) => {
  const { states, warnings } = await deletedStates(t, false);
  assert.deepEqual(states, [SegmentState.DELETE_STARTED]);
  assert.match(warnings.join(), /^keeping the remote segments of an unknown topic/);
});

test('deletes nothing of a topic that the controller has again', async (t) => {
  assert.deepEqual((await deletedStates(t, true, true)).states, []);
});
