import assert from 'node:assert/strict';
import { test } from 'node:test';
import { randomUuid, seededRandom } from '@skarab/base';
import { encodeSegmentEvent } from './metadata-records.ts';
import { MetadataState } from './metadata-state.ts';
import { isValidTransition, type RemoteSegment, SegmentState } from './remote-segment.ts';

const random = seededRandom(1);
const [TOPIC_ID, METADATA_ID] = [randomUuid(random.bytes), randomUuid(random.bytes)];
const AT = { topic: 'orders', topicId: TOPIC_ID, partition: 3 };

function newSegment(startOffset: number, length: number): RemoteSegment {
  const later = random.next() < 0.2 ? [{ epoch: 9, startOffset: startOffset + 1 }] : [];
  return {
    ...AT,
    id: randomUuid(random.bytes),
    startOffset,
    nextOffset: startOffset + length,
    maxTimestamp: 1_700_000_000_000 + startOffset,
    size: 100 * length,
    state: SegmentState.COPY_STARTED,
    hasAborts: random.next() < 0.5,
    epochs: [{ epoch: 4, startOffset }, ...later],
    customMetadata: null,
  };
}

const apply = (state: MetadataState, segment: RemoteSegment) => state.apply(encodeSegmentEvent(segment, 1, 0));
const sorted = (segments: Iterable<RemoteSegment>) => [...segments].sort((a, b) => (a.id < b.id ? -1 : 1));

test('equals a plain map after random records, also repeated and late ones, and after snapshots', () => {
  let state = new MetadataState();
  const expected = new Map<string, RemoteSegment>();
  const seen: RemoteSegment[] = [];

  for (let step = 0; step < 3000; step++) {
    const isNew = seen.length === 0 || random.next() < 0.15;
    if (isNew) seen.push(newSegment(random.int(500), 2 + random.int(30)));
    const base = isNew ? seen.at(-1)! : seen[random.int(seen.length)]!;
    const next = (isNew ? 0 : random.int(4)) as SegmentState;
    const customMetadata = next > 0 && random.next() < 0.1 ? Uint8Array.of(step % 256) : null;
    apply(state, { ...base, state: next, customMetadata });

    const known = expected.get(base.id);
    if (known === undefined && next === SegmentState.COPY_STARTED) expected.set(base.id, base);
    else if (known !== undefined && isValidTransition(known.state, next)) {
      if (next === SegmentState.DELETE_FINISHED) expected.delete(base.id);
      else expected.set(base.id, { ...known, state: next, customMetadata: customMetadata ?? known.customMetadata });
    }

    if (step % 100 !== 0) continue;
    state = MetadataState.fromSnapshot(state.toSnapshot(METADATA_ID), METADATA_ID)!;
    const [table, offset] = [state.tableOf(AT), random.int(500)];
    const finished = [...expected.values()].filter((segment) => segment.state === SegmentState.COPY_FINISHED);
    assert.deepEqual(sorted(table.all()), sorted(expected.values()));
    assert.deepEqual(
      sorted(table.containing(offset)),
      sorted(finished.filter(({ startOffset, nextOffset }) => startOffset <= offset && offset < nextOffset)),
    );
  }
});

test('rejects a snapshot that is damaged, or belongs to an earlier topic of the same name', () => {
  const state = new MetadataState();
  apply(state, newSegment(0, 5));
  const bytes = state.toSnapshot(METADATA_ID);
  assert.equal(MetadataState.fromSnapshot(bytes, TOPIC_ID), undefined);
  assert.equal(MetadataState.fromSnapshot(bytes.subarray(0, -1), METADATA_ID), undefined);
  assert.equal(MetadataState.fromSnapshot(new Uint8Array(), METADATA_ID), undefined);
});
