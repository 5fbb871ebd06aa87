import assert from 'node:assert/strict';
import { mkdirSync, mkdtempDisposableSync, readFileSync, renameSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { DiskStorage } from '@skarab/storage';
import type { PartitionLog } from '../core/partition-log.ts';
import { EpochCheckpoints } from './epoch-checkpoints.ts';

/** Fails if two writes of one path overlap, because they would use the same temporary file. */
class StrictStorage extends DiskStorage {
  readonly started = Promise.withResolvers<void>();
  readonly #inFlight = new Set<string>();

  override async replaceFileDurably(path: string, bytes: Uint8Array): Promise<void> {
    assert.ok(!this.#inFlight.has(path), 'two writes overlap');
    this.#inFlight.add(path);
    this.started.resolve();
    await super.replaceFileDurably(path, bytes).finally(() => this.#inFlight.delete(path));
  }
}

test('the write of a deleted log does not disturb that of a new log with the same name', async () => {
  using logDir = mkdtempDisposableSync(join(tmpdir(), 'epochs-'));
  const directory = join(logDir.path, 'orders-0');
  const storage = new StrictStorage();
  const checkpoints = new EpochCheckpoints({ storage, later: () => {} }, (_log, error) => assert.fail(error));

  const createLog = (epoch: number) => {
    mkdirSync(directory);
    const state = { directory, isClosed: false, epochs: { entries: [{ epoch, startOffset: 0 }] } };
    const log = { logDir: logDir.path, state } as unknown as PartitionLog;
    checkpoints.onChanged(log);
    return { state, written: checkpoints.settled(log) };
  };

  const deleted = createLog(7);
  await storage.started.promise;
  deleted.state.directory = `${directory}.delete`;
  renameSync(directory, deleted.state.directory);
  await Promise.all([deleted.written, createLog(0).written]);

  assert.equal(readFileSync(join(directory, 'leader-epoch-checkpoint'), 'utf8'), '0\n1\n0 0\n');
});
