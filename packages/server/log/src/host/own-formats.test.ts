import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { MemoryStorage } from '@skarab/storage';
import { assertFrozen, sampleOf } from '../../../../../tests/harness/formats.ts';
import { decodeSummaries, encodeSummaries, type LogSummary } from '../core/log-summary.ts';
import { LogDirectory } from './log-directory.ts';

test('the sizes of logs have their frozen format', () => {
  const logs = new Map<string, LogSummary>([
    ['orders-0', { logBytes: 1_048_576, txnIndexBytes: 34, lostEndOffset: 7 }],
  ]);
  assertFrozen('log-sizes', Buffer.from(encodeSummaries(17, logs)).toString());
  assert.deepEqual(decodeSummaries(Buffer.from(sampleOf('log-sizes', 'v0')), 17), logs);
});

test('the frozen opening time shows whether the machine has restarted since', () => {
  const lostPower = [1_798_631_992_332, 1_798_631_992_334].map((upSinceMs) => {
    const storage = Object.assign(new MemoryStorage(), { upSinceMs: () => upSinceMs });
    storage.makeDirectory('/data');
    storage.replaceFile('/data/.skarab_opened', Buffer.from(sampleOf('opening-time', 'v1')));
    const directory = new LogDirectory('/data', storage, silentLogger, () => null);
    directory.open();
    return directory.mayHaveLostPower;
  });
  assert.deepEqual(lostPower, [false, true]);
});
