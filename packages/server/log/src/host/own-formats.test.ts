import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { MemoryStorage } from '@skarab/storage';
import { assertFrozen, newerVersionOf, sampleOf } from '../../../../../tests/harness/formats.ts';
import { decodeSummaries, encodeSummaries, type LogSummary } from '../core/log-summary.ts';
import { decodeExpected, encodeExpected } from '../core/missing-records.ts';
import { LogDirectory } from './log-directory.ts';

const withoutUnused = (text: string): string => text.replace(/,\d+]/, ']');

test('the marker of missing records has its frozen format', () => {
  const expected = { startOffset: 10, endOffset: 45, durableOffset: 40 };
  const newer = newerVersionOf('missing-records');
  assertFrozen('missing-records', Buffer.from(encodeExpected(expected)).toString());
  assert.deepEqual(decodeExpected(Buffer.from(sampleOf('missing-records', 'v1')), 'marker'), expected);
  assert.throws(() => decodeExpected(Buffer.from(newer.json('{}')), 'marker'), newer.message);
});

test('the sizes of logs have their frozen format', () => {
  const logs = new Map<string, LogSummary>([['orders-0', { logBytes: 1_048_576, txnIndexBytes: 34 }]]);
  assertFrozen('log-sizes', Buffer.from(encodeSummaries(17, logs)).toString(), withoutUnused);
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
