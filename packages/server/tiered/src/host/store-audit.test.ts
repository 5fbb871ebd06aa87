/** The evidence that makes an object an orphan, which `skarab verify-storage --delete-orphans` deletes. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeSegmentEvent } from '../core/metadata-records.ts';
import { SegmentState } from '../core/remote-segment.ts';
import { sampleSegment, unpaced } from '../objects/testing/sample-segment.ts';
import { openTestStore } from '../objects/testing/test-store.ts';
import type { InspectedCluster } from './inspected-cluster.ts';
import { auditStore } from './store-audit.ts';

const { COPY_STARTED, COPY_FINISHED, DELETE_STARTED, DELETE_FINISHED } = SegmentState;
const { signal } = unpaced;

interface Situation {
  readonly isComplete?: boolean;
  /** Whether the segment in the metadata was rebuilt. */
  readonly isRebuilt?: boolean;
  /** The records about the suspect. */
  readonly states?: readonly SegmentState[];
  readonly cluster?: Partial<InspectedCluster>;
  readonly extent?: 'whole' | 'shortened';
  readonly localStartOffset?: number;
}

/** A cluster whose metadata has these events of one topic. */
function clusterWith(
  events: Parameters<typeof encodeSegmentEvent>[0][],
  extent: Situation['extent'] = 'whole',
): InspectedCluster {
  const { topic: name, topicId } = sampleSegment(10).segment;
  return {
    async readMetadata(apply) {
      for (const event of events.splice(0)) apply(encodeSegmentEvent(event, event.isRebuilt ? -1 : 1, 0));
      return extent;
    },
    topics: async () => [{ name, topicId }],
    isTiered: async () => true,
    offsets: async () => 'unknown',
  };
}

/** The metadata has a segment with the offsets 0 to 9. The store has a second copy of it, whose class is returned. */
async function classOf({
  isComplete = false,
  isRebuilt = false,
  states = [],
  extent = 'whole',
  localStartOffset = 10,
  ...rest
}: Situation) {
  const { store, bucket } = await openTestStore({});
  const { segment, files } = sampleSegment(10);
  const suspect = { ...segment, id: sampleSegment(10, 1).segment.id };
  for (const one of [segment, suspect]) await store.copy(one, files, unpaced);
  if (!isComplete) await bucket.delete(store.keysOf(suspect)[2]!, signal);

  const events = [
    ...[COPY_STARTED, COPY_FINISHED].map((state) => ({ ...segment, state, isRebuilt })),
    ...states.map((state) => ({ ...suspect, state })),
  ];
  const offsets = async () => [{ startOffset: 0, localStartOffset, endOffset: 30 }];
  const cluster = { ...clusterWith(events, extent), offsets, ...rest.cluster };
  const audit = await auditStore({ store, cluster, onListed() {}, signal });
  return (['orphaned', 'unlisted', 'foreign'] as const).filter((name) => audit[name].length > 0).join();
}

test('calls a complete segment orphaned only if the metadata has recorded its deletion', async () => {
  assert.equal(await classOf({ isComplete: true }), 'unlisted');
  assert.equal(
    await classOf({ isComplete: true, states: [COPY_STARTED, DELETE_STARTED, DELETE_FINISHED] }),
    'orphaned',
  );
});

test('calls the remains of a copy orphaned only if the whole metadata has all remote records of a known log', async () => {
  assert.equal(await classOf({}), 'orphaned');
  assert.equal(await classOf({ extent: 'shortened' }), 'unlisted');
  assert.equal(await classOf({ isRebuilt: true }), 'unlisted');
  assert.equal(await classOf({ localStartOffset: 20 }), 'unlisted');
  assert.equal(await classOf({ cluster: { offsets: async () => 'unknown' } }), 'unlisted');
  assert.equal(await classOf({ cluster: { topics: async () => [] } }), 'unlisted');
});

test('reports each object of a finished segment that has been truncated', async () => {
  for (const cut of [undefined, 0, 1, 2]) {
    const { store, bucket } = await openTestStore({});
    const { segment, files } = sampleSegment(10);
    await store.copy(segment, files, unpaced);
    const keys = cut === undefined ? [] : [store.keysOf(segment)[cut]!];
    for (const key of keys) await bucket.put(key, [new Uint8Array(1)], { signal });
    const events = [COPY_STARTED, COPY_FINISHED].map((state) => ({ ...segment, state }));
    const { damaged } = await auditStore({ store, cluster: clusterWith(events), onListed() {}, signal });
    assert.deepEqual(
      damaged.map(({ key }) => key),
      keys,
    );
  }
});

test('reports remote offsets that no segment has', async () => {
  const { store } = await openTestStore({});
  const { segment, files } = sampleSegment(10);
  await store.copy(segment, files, unpaced);
  const gapsUpTo = async (localStartOffset: number) => {
    const events = [COPY_STARTED, COPY_FINISHED].map((state) => ({ ...segment, state }));
    const log = { startOffset: 0, localStartOffset, endOffset: 30 };
    const logs = Array.from({ length: segment.partition + 1 }, (_, index) =>
      index === segment.partition ? log : { ...log, localStartOffset: 0 },
    );
    const cluster = { ...clusterWith(events), offsets: async () => logs };
    const { gaps } = await auditStore({ store, cluster, onListed() {}, signal });
    return gaps.map(({ startOffset, endOffset }) => [startOffset, endOffset]);
  };
  assert.deepEqual([await gapsUpTo(10), await gapsUpTo(20)], [[], [[10, 19]]]);
});
