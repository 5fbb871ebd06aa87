import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Logger, silentLogger } from '@skarab/base';
import { MemoryStorage } from '@skarab/storage';
import { ElectionFile } from './election-file.ts';

/** A directory whose quorum-state has this content. */
async function fileOf(text: string): Promise<ElectionFile> {
  const storage = new MemoryStorage({ nowMs: () => 0 });
  storage.makeDirectory('/m');
  await storage.replaceFileDurably('/m/quorum-state', Buffer.from(text));
  return new ElectionFile(storage, '/m');
}

for (const [text, reason] of [
  ['', 'the file is empty'],
  ['{"leaderId":1,"leaderEp', 'invalid JSON'],
  ['{"leaderId":1,"data_version":0}', 'missing votedId'],
]) {
  test(`rejects corrupt election state that may contain a vote: ${reason}`, async () => {
    const file = await fileOf(text!);
    assert.throws(() => file.read(false, silentLogger), {
      code: 'CORRUPT_DATA',
      message:
        `/m/quorum-state is corrupt (${reason}): restore it from a backup, or reformat this node; ` +
        'a voter must first be removed from the quorum, and added back afterwards',
    });
  });

  test(`ignores corrupt election state if no vote depends on it: ${reason}`, async () => {
    const warnings: unknown[] = [];
    const logger: Logger = { ...silentLogger, warn: (fields) => warnings.push(fields) };
    assert.equal((await fileOf(text!)).read(true, logger), null);
    assert.deepEqual(warnings, [{ file: '/m/quorum-state', reason }]);
  });
}
