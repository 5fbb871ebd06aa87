import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import type { Uuid } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import type { SourceKey } from '@skarab/connector';
import { assertFrozen, sampleOf } from '../../../../tests/harness/formats.ts';
import {
  type CheckpointOrigin,
  decodeCheckpoint,
  decodeRuns,
  encodeCheckpoint,
  encodeRuns,
} from '../src/core/formats.ts';
import { createRun } from '../src/core/offset-runs.ts';
import { parsePosition } from '../src/core/start-plan.ts';
import { MirroredPartition, type WriteContext } from '../src/source/mirrored-partition.ts';
import { Rejections } from '../src/source/rejections.ts';
import type { TargetProbe } from '../src/source/target-probe.ts';

const [sourceId, targetId] = ['AAAAAAAAAAAAAAAAAAAABw', 'AAAAAAAAAAAAAAAAAAAACA'] as [Uuid, Uuid];
const AT = { topic: 't', partition: 1 };
const textOf = (bytes: Uint8Array | null): string => Buffer.from(bytes!).toString();

test('the offset map has its frozen format', () => {
  const entries = [
    { ...AT, sourceId, targetId, runs: [createRun(100, 40, 20)], truncated: undefined },
    { ...AT, sourceId, targetId, runs: [], truncated: [110, 120] as const },
  ];
  const records = entries.map((entry) => encodeRuns(entry));
  assertFrozen(
    'offset-map',
    records.map(({ key, value }) => [textOf(key), textOf(value)]),
  );
  const frozen = sampleOf<[string, string][]>('offset-map', 'v1');
  assert.deepEqual(
    frozen.map(([key, value]) => decodeRuns({ key: Buffer.from(key), value: Buffer.from(value) })),
    entries,
  );
});

test('the origin of a checkpoint has its frozen format', () => {
  const origin: Required<CheckpointOrigin> = { sourceId, targetId, startedMs: 5, isShareGroup: true, rewoundFrom: 9 };
  const record = encodeCheckpoint({ ...AT, group: 'g', upstreamOffset: 1, downstreamOffset: 2, metadata: '', origin });
  assertFrozen('checkpoint-origin', [record.headers![0]!.key, textOf(record.headers![0]!.value)]);
  const [key, value] = sampleOf<[string, string]>('checkpoint-origin', 'v1');
  assert.deepEqual(decodeCheckpoint({ ...record, headers: [{ key, value: Buffer.from(value) }] }).origin, origin);
});

test('positions and rejections have their frozen format', async () => {
  const lastRecord = { offset: 118, timestamp: 1000 };
  const state = { topicId: sourceId, targetTopicId: targetId, lastRecord, truncated: [120, 130], isExact: true };
  const partition = Object.assign(new MirroredPartition('A', AT, 'A.t', 10), state);
  const storedOffsets = async () => [sampleOf<{ sourceOffset: SourceKey }[]>('mirror-offset', 'v1')[1]!.sourceOffset];
  const target = { fingerprintOf: () => 77 } as unknown as TargetProbe;
  const rejections = new Rejections({ clock: new ManualClock(2000), storedOffsets }, target);
  const rejected = { partition, sourceId, ranges: [{ offset: 125 }] } as unknown as WriteContext;
  assertFrozen('mirror-offset', [partition.moveTo(120, 3), rejections.record(rejected, new Error('too large'))]);

  assert.deepEqual(parsePosition(sampleOf<{ sourceOffset: SourceKey }[]>('mirror-offset', 'v1')[0]!.sourceOffset), {
    offset: 120,
    topicId: sourceId,
    leaderEpoch: 3,
    lastRecord,
    targetTopicId: targetId,
    copyOffset: partition.withheldRuns.baseOffset,
    truncatedEnd: 130,
    isExact: true,
  });
  await rejections.restore([partition]);
  assert.equal(rejections.limitOf(partition), 125);
});
