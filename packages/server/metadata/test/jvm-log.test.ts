/**
 * Replays the metadata log of a JVM node and compares the image with the JVM's own snapshot at the same offset.
 *
 * testdata/jvm-4.3.1 comes from a combined node of Kafka 4.3.1 that created, altered and deleted topics, changed
 * configurations, quotas and credentials, allocated producer IDs, and was restarted.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { finishNow } from '@skarab/base';
import { committedBatch, raftLogDirectory } from '@skarab/raft';
import { iterateBatches } from '@skarab/records';
import { MemoryStorage } from '@skarab/storage';
import { imageRecords, type MetadataImage } from '../src/core/image/metadata-image.ts';
import type { MetadataRecord } from '../src/core/record/metadata-record.ts';
import { decodeMetadataRecord, encodeMetadataRecord } from '../src/core/record/serde.ts';
import { MetadataStateMachine } from '../src/core/state-machine.ts';
import { readBootstrap } from '../src/host/bootstrap-file.ts';
import { startNode } from './test-node.ts';

const directory = join(import.meta.dirname, 'testdata', 'jvm-4.3.1');
const SNAPSHOT = '00000000000000000101-0000000002.checkpoint';
const LOG = '00000000000000000000.log';

const read = (name: string): Uint8Array => new Uint8Array(readFileSync(join(directory, name)));

function valuesOf(bytes: Uint8Array): Uint8Array[] {
  return [...iterateBatches(bytes)].flatMap((batch) => [...committedBatch(batch).values]);
}

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

/** Returns the metadata after the records before `endOffset`. */
function replayLog(endOffset: number): MetadataStateMachine {
  const machine = new MetadataStateMachine();
  for (const batch of iterateBatches(read(LOG))) {
    if (batch.baseOffset >= endOffset) break;
    const { values, ...rest } = committedBatch(batch);
    machine.apply({ ...rest, records: values.map(decodeMetadataRecord) });
  }
  return machine;
}

test('encodes every record exactly like the JVM', () => {
  for (const value of [
    ...valuesOf(read(LOG)),
    ...valuesOf(read(SNAPSHOT)),
    ...valuesOf(read('bootstrap.checkpoint')),
  ]) {
    assert.equal(hex(encodeMetadataRecord(decodeMetadataRecord(value))), hex(value));
  }
});

test('the replayed log results in the JVM’s snapshot', () => {
  assert.deepEqual(recordsOf(replayLog(101).tip), canonical(valuesOf(read(SNAPSHOT)).map(decodeMetadataRecord)));
});

test('a snapshot results in the same image as the log before it', () => {
  const machine = new MetadataStateMachine();
  const provenance = { ...replayLog(101).tip.provenance };
  finishNow(machine.loadSnapshot(valuesOf(read(SNAPSHOT)).map(decodeMetadataRecord), provenance));
  assert.deepEqual(recordsOf(machine.tip), recordsOf(replayLog(101).tip));
});

test('each delta leads from one image to the next', () => {
  const machine = replayLog(Number.MAX_SAFE_INTEGER);
  const { tip } = machine;
  const updates = machine.commitTo(tip.provenance.lastContainedOffset);
  for (const { delta, image } of updates) {
    if (image.features.metadataVersion === null) continue;
    assert.deepEqual(recordsOf(delta.apply(image.provenance)), recordsOf(image));
  }
  assert.equal(updates.at(-1)?.image, tip);
});

test('a node starts from the directory of a JVM node', async () => {
  const storage = new MemoryStorage();
  const logDirectory = raftLogDirectory('/data');
  storage.makeDirectory(logDirectory);
  for (const name of [LOG, SNAPSHOT]) storage.replaceFile(`${logDirectory}/${name}`, read(name));
  storage.replaceFile('/data/bootstrap.checkpoint', read('bootstrap.checkpoint'));
  assert.equal(readBootstrap(storage, '/data')?.metadataVersion, 30);
  const whole = replayLog(Number.MAX_SAFE_INTEGER).tip;
  const { node } = await startNode({
    storage,
    clusterId: 'MkU3OEVBNTcwNTJENDM2Qg',
    directoryId: directoryIdOf(SNAPSHOT),
  });
  assert.deepEqual(recordsOf(node.image), recordsOf(whole));
  assert.deepEqual(node.leader, { leaderId: 1, epoch: whole.provenance.lastContainedEpoch + 1 });
  assert.deepEqual([...node.image.topics.byName.keys()].sort(), ['plain', 'with.configs']);
  await node.close();
});

const recordsOf = (image: MetadataImage): string[] => canonical(imageRecords(image));

/** Formats records in sorted order, because the JVM's order depends on hash tables. */
function canonical(records: Iterable<MetadataRecord>): string[] {
  const sortNamed = (_key: string, value: unknown): unknown => {
    if (typeof value === 'bigint') return `${value}n`;
    if (value instanceof Uint8Array) return hex(value);
    if (!Array.isArray(value)) return value;
    return value.some((item) => item?.name !== undefined)
      ? [...value].sort((a, b) => (a.name < b.name ? -1 : 1))
      : value;
  };
  return [...records].map((record) => JSON.stringify(record, sortNamed)).sort();
}

/** Returns the directory ID of the only voter, from the third record of the snapshot. */
function directoryIdOf(name: string): string {
  const [first] = iterateBatches(read(name));
  const voters = [...(first?.records() ?? [])][2]?.value ?? new Uint8Array(0);
  // version, array length, voter id, directory id
  return Buffer.from(voters.buffer, voters.byteOffset + 7, 16).toString('base64url');
}
