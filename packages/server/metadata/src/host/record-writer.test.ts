import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StateError, silentLogger, systemClock } from '@skarab/base';
import { newNoOpRecord } from '@skarab/protocol';
import type { MetadataBatch } from '../core/state-machine.ts';
import { RecordWriter, type RecordWriterDependencies } from './record-writer.ts';

const records = (count: number) =>
  Array.from({ length: count }, () => ({ type: 'NoOpRecord' as const, version: 0, data: newNoOpRecord() }));

/** Returns a writer whose log accepts `maxBatches`, and the sizes of the batches it has replayed. */
function writerOf(maxBatches: number): { writer: RecordWriter; sizes: number[] } {
  const sizes: number[] = [];
  let endOffset = 0;

  const raft = {
    append: (_epoch: number, values: readonly Uint8Array[], prepare: (batch: object) => void) => {
      if (sizes.length === maxBatches) throw new StateError('not the leader');
      const batch = {
        baseOffset: endOffset,
        lastOffset: endOffset + values.length - 1,
        timestampMs: 0,
        sizeInBytes: 1,
      };
      prepare(batch);
      endOffset += values.length;
      return batch;
    },
    resign: () => {},
  };

  const state = { apply: (batch: MetadataBatch) => void sizes.push(batch.records.length) };
  const deps = { state, raft, clock: systemClock, logger: silentLogger } as unknown as RecordWriterDependencies;
  return { writer: new RecordWriter(deps), sizes };
}

test('writes few records immediately and thousands in several event-loop turns, during which it is busy', async () => {
  const { writer, sizes } = writerOf(10);
  assert.equal(writer.appendAll(1, records(500)), 499);
  assert.equal(writer.busy, null);
  const appended = writer.appendAll(1, records(1200));
  assert.notEqual(writer.busy, null);
  assert.equal(await appended, 1699);
  await writer.busy;
  assert.equal(writer.busy, null);
  assert.deepEqual(sizes, [500, 500, 500, 200]);
});

test('appendAtomically writes one batch, however many records there are', async () => {
  const { writer, sizes } = writerOf(10);
  assert.equal(await writer.appendAtomically(1, records(1200)), 1199);
  assert.deepEqual(sizes, [1200]);
});

test('stops writing and is no longer busy after a loss of leadership', async () => {
  const { writer, sizes } = writerOf(2);
  await assert.rejects(async () => writer.appendAll(1, records(1200)), /not the leader/);
  await writer.busy;
  assert.equal(writer.busy, null);
  assert.deepEqual(sizes, [500, 500]);
});
