import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { needsPosix } from '../../../../../tests/harness/platforms.ts';
import { DiskStorage } from './disk-storage.ts';
import { fileModeOf } from './file-modes.ts';

test('only the owner can read cluster metadata', needsPosix, async (t) => {
  const root = mkdtempSync(join(tmpdir(), 'modes-'));
  t.after(() => rmSync(root, { recursive: true }));
  const storage = new DiskStorage();
  const directory = `${root}/__cluster_metadata-0`;
  // As JVM Kafka has left it.
  mkdirSync(directory, 0o755);
  storage.makeDirectory(directory);
  await storage.replaceFileDurably(`${root}/bootstrap.checkpoint`, Buffer.of(1));
  storage.replaceFile(`${directory}/0.checkpoint`, Buffer.of(1));
  for (const path of [directory, `${root}/bootstrap.checkpoint`, `${directory}/0.checkpoint`])
    assert.equal(statSync(path).mode & 0o077, 0, path);
  assert.deepEqual([`${directory}/0.log`, `${root}/orders-0/0.log`].map(fileModeOf), [0o600, 0o644]);
});
