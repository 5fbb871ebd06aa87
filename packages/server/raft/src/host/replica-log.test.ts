import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CorruptDataError, seededRandom } from '@skarab/base';
import { buildBatch } from '@skarab/records';
import { MemoryStorage } from '@skarab/storage';
import { ControlHistory } from '../core/control-history.ts';
import { VoterSet } from '../core/voter-set.ts';
import { MemoryRaftLog } from '../testing/memory-raft-log.ts';
import { ReplicaLog } from './replica-log.ts';
import { SnapshotFiles } from './snapshot-files.ts';

test('appendFetched rejects all batches if one does not continue the log', () => {
  const log = new MemoryRaftLog();
  const snapshots = new SnapshotFiles(new MemoryStorage(), '/m', seededRandom(1));
  const replica = new ReplicaLog(log, snapshots, new ControlHistory(new VoterSet()));
  const batch = (baseOffset: number): Uint8Array =>
    buildBatch({
      baseOffset,
      partitionLeaderEpoch: 1,
      records: [{ timestamp: 0, key: null, value: Buffer.from('x') }],
    });
  assert.equal(replica.appendFetched(batch(0), 1), true);
  for (const wrong of [0, 2]) assert.throws(() => replica.appendFetched(batch(wrong), 1), CorruptDataError);
  assert.throws(() => replica.appendFetched(Buffer.concat([batch(1), batch(3)]), 1), CorruptDataError);
  assert.equal(log.endOffset, 1);
});

test('keeps the log if a later snapshot is damaged', async () => {
  const [log, storage] = [new MemoryRaftLog(), new MemoryStorage()];
  storage.makeDirectory('/m');
  storage.replaceFile('/m/00000000000000000009-0000000002.checkpoint', Buffer.alloc(100, 1));
  const snapshots = new SnapshotFiles(storage, '/m', seededRandom(1));
  snapshots.recover(0);
  const replica = new ReplicaLog(log, snapshots, new ControlHistory(new VoterSet()));
  replica.appendFetched(
    buildBatch({ partitionLeaderEpoch: 1, records: [{ timestamp: 0, key: null, value: null }] }),
    1,
  );
  await assert.rejects(
    replica.load(async () => {}),
    CorruptDataError,
  );
  assert.deepEqual([log.startOffset, log.endOffset], [0, 1]);
});

test('keeps the snapshots before the log if it has none of its own', () => {
  const storage = new MemoryStorage();
  storage.makeDirectory('/m');
  storage.replaceFile('/m/00000000000000000009-0000000002.checkpoint', Buffer.alloc(100, 1));
  assert.throws(() => new SnapshotFiles(storage, '/m', seededRandom(1)).recover(20), CorruptDataError);
  assert.equal(storage.list('/m').length, 1);
});
