/** A node must not start on what it does not understand, and must leave every byte as it is. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { encodeSnapshot } from '@skarab/log';
import { buildBatch, buildControlBatch, type ControlRecordType, iterateBatches } from '@skarab/records';
import { MemoryStorage } from '@skarab/storage';
import { newerVersionOf } from '../../../../tests/harness/formats.ts';
import { startInMemoryNode } from '../../../../tests/harness/in-memory-node.ts';

const METADATA = '/data/a/__cluster_metadata-0';
const SEGMENT = `${METADATA}/00000000000000000000.log`;
const FIRST_SNAPSHOT = `${METADATA}/00000000000000000000-0000000000.checkpoint`;
const LATER_SNAPSHOT = `${METADATA}/00000000000000009000-0000000001.checkpoint`;

const start = (storage: MemoryStorage, properties: Record<string, string> = {}) =>
  startInMemoryNode('/data', { 'log.dirs': '/data/a,/data/b', ...properties }, { storage });

/** Returns the directories of a node that has run and stopped cleanly. */
async function usedStorage(): Promise<MemoryStorage> {
  const storage = new MemoryStorage();
  await (await start(storage)).stop();
  storage.makeDirectory('/data/b/orders-0');
  return storage;
}

/** Returns the checksum of every file below `directory`. */
function checksums(storage: MemoryStorage, directory = '/data'): string[] {
  return storage.list(directory).flatMap(({ name, isDirectory }) => {
    const path = `${directory}/${name}`;
    if (isDirectory) return [path, ...checksums(storage, path)];
    return `${path} ${createHash('sha256').update(storage.readFile(path)!).digest('hex')}`;
  });
}

async function assertRejectedUntouched(storage: MemoryStorage, ...parts: string[]): Promise<void> {
  const before = checksums(storage);
  const error = await start(storage).then(
    (node) => node.stop(),
    (cause: Error) => cause,
  );
  assert.ok(error, 'the node has started');
  for (const part of [...parts, 'Nothing has been changed']) assert.ok(error.message.includes(part), error.message);
  assert.deepEqual(checksums(storage), before);
}

type Batch = (baseOffset: number) => Uint8Array;

const record =
  (...value: number[]): Batch =>
  (baseOffset) =>
    buildBatch({
      baseOffset,
      partitionLeaderEpoch: 1,
      records: [{ timestamp: 1, key: null, value: Uint8Array.from(value) }],
    });

const feature = (name: string, level: number): Batch =>
  record(1, 12, 0, name.length + 1, ...Buffer.from(name), 0, level, 0);

const control =
  (type: number, ...value: number[]): Batch =>
  (baseOffset) =>
    buildControlBatch({ baseOffset, partitionLeaderEpoch: 1, timestamp: 1 }, [
      { type: type as ControlRecordType, value: Uint8Array.from(value) },
    ]);

function append(storage: MemoryStorage, path: string, batch: Batch): void {
  const bytes = storage.readFile(path) ?? new Uint8Array(0);
  const endOffset = [...iterateBatches(bytes)].at(-1)?.nextOffset ?? 0;
  storage.replaceFile(path, Buffer.concat([bytes, batch(endOffset)]));
}

const RECORDS: readonly (readonly [string, Batch])[] = [
  ['Unknown metadata record type 120', record(1, 120, 0, 0)],
  ['Unknown version 9 of TopicRecord', record(1, 2, 9, 0)],
  ['Metadata record has frame version 2', record(2, 2, 0, 0)],
  ['Unsupported level 99 of metadata.version', feature('metadata.version', 99)],
  ['Unsupported level 34 of metadata.version', feature('metadata.version', 34)],
  ['Unsupported level 9 of share.version', feature('share.version', 9)],
  ['Unknown feature mirror.version', feature('mirror.version', 1)],
  ['Unknown control record type', control(77, 0, 0, 0)],
  ['Unknown version 3 of a control record', control(6, 0, 3, 1, 0)],
  ['Unknown level 2 of kraft.version', control(5, 0, 0, 0, 2, 0)],
];

for (const [message, batch] of RECORDS) {
  test(`stops untouched with "${message}" in the log, a snapshot or the bootstrap records`, async () => {
    const storage = await usedStorage();
    const [segment, firstSnapshot] = [storage.readFile(SEGMENT)!, storage.readFile(FIRST_SNAPSHOT)!];
    append(storage, SEGMENT, batch);
    // Recovery would truncate this incomplete batch.
    append(storage, SEGMENT, (offset) => batch(offset).subarray(0, 30));
    await assertRejectedUntouched(storage, message, SEGMENT);

    storage.replaceFile(SEGMENT, segment);
    storage.replaceFile(LATER_SNAPSHOT, firstSnapshot);
    append(storage, LATER_SNAPSHOT, batch);
    await assertRejectedUntouched(storage, message, LATER_SNAPSHOT);

    for (const path of [FIRST_SNAPSHOT, '/data/a/bootstrap.checkpoint']) {
      // The control records of bootstrap.checkpoint have no effect.
      if (path !== FIRST_SNAPSHOT && /control|kraft/.test(message)) continue;
      storage.delete(METADATA);
      storage.makeDirectory(METADATA);
      storage.replaceFile(path, firstSnapshot);
      append(storage, path, batch);
      await assertRejectedUntouched(storage, message, path);
    }
  });
}

const FILES: Readonly<Record<string, string | Uint8Array>> = {
  '/data/a/meta.properties': 'version=2\nnode.id=1\n',
  '/data/b/meta.properties': 'version=2\nnode.id=1\n',
  '/data/b/recovery-point-offset-checkpoint': '2\n0\n',
  '/data/b/log-start-offset-checkpoint': '2\n0\n',
  '/data/b/replication-offset-checkpoint': '2\n0\n',
  '/data/b/cleaner-offset-checkpoint': '2\n0\n',
  '/data/b/orders-0/leader-epoch-checkpoint': '2\n0\n',
  '/data/b/orders-0/partition.metadata': 'version: 2\ntopic_id: 5L6g3nShT-eMCtK--X86sw',
  '/data/b/orders-0/00000000000000000000.snapshot': Buffer.concat([Buffer.of(0, 2), encodeSnapshot([]).subarray(2)]),
  [`${METADATA}/leader-epoch-checkpoint`]: '2\n0\n',
  [`${METADATA}/quorum-state`]: '{"data_version":2}',
};

for (const [path, content] of Object.entries(FILES)) {
  test(`stops untouched at version 2 of ${path}`, async () => {
    const storage = await usedStorage();
    storage.replaceFile(path, Buffer.from(content));
    await assertRejectedUntouched(storage, ' 2', path);
  });
}

const [SIZES, OPENED, COMMITTED] = [
  newerVersionOf('log-sizes'),
  newerVersionOf('opening-time'),
  newerVersionOf('committed-offset'),
];

for (const [path, content, { message }] of [
  ['/data/b/.skarab_logs', SIZES.json('{}'), SIZES],
  ['/data/b/.skarab_opened', OPENED.prefix, OPENED],
  [`${METADATA}/committed-offset`, COMMITTED.prefix, COMMITTED],
] as const) {
  test(`stops untouched at a newer version of ${path}`, async () => {
    const storage = await usedStorage();
    storage.replaceFile(path, Buffer.from(content));
    const before = checksums(storage);
    await assert.rejects(async () => (await start(storage)).stop(), message);
    assert.deepEqual(checksums(storage), before);
  });
}

test('starts if an unknown feature has been disabled again', async () => {
  const storage = await usedStorage();
  for (const level of [1, 0]) append(storage, SEGMENT, feature('mirror.version', level));
  await (await start(storage)).stop();
});

test('rejects an only controller without bootstrap records, instead of inventing them', async () => {
  const storage = await usedStorage();
  storage.delete(METADATA);
  const before = checksums(storage);
  const staticQuorum = { 'controller.quorum.voters': '1@127.0.0.1:1', 'controller.quorum.bootstrap.servers': '' };
  await assert.rejects(start(storage, staticQuorum), /this controller has no bootstrap records/);
  assert.deepEqual(checksums(storage), before);
});
