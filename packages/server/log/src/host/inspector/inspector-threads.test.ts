import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { after, test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { seededRandom, systemClock, toBytes } from '@skarab/base';
import type { LogConfig } from '@skarab/config';
import { buildBatch, type CompressionType, compressionTypes, crc32c } from '@skarab/records';

import { LogFixture, START_MS } from '../../testing/log-fixture.ts';
import { BatchInspector } from './batch-inspector.ts';
import { InspectorThreads } from './inspector-threads.ts';

const threads = new InspectorThreads(() => 2, systemClock, assert.fail);
const inspector = new BatchInspector(systemClock, threads);
after(() => threads.stop());

function batchOf(compression: CompressionType, valueBytes: number, count = 1, hasKeys = true): Uint8Array {
  const records = Array.from({ length: count }, (_, index) => ({
    timestamp: START_MS - index,
    key: hasKeys ? Buffer.from([index]) : null,
    value: randomBytes(valueBytes),
  }));
  return buildBatch({ compression, records });
}

const fixture = new LogFixture();
let logs = 0;

function logWith(config: Partial<LogConfig>) {
  const log = fixture.open({}, `t-${logs++}`);
  log.updateConfig({ ...log.config, ...config });
  return log;
}

const withoutName = (result: object): string => JSON.stringify(result).replaceAll(/t-\d+/g, 't');

test('an append has the same result and writes the same bytes, whichever thread has validated the batch', async () => {
  const random = seededRandom(1);
  const configs: Partial<LogConfig>[] = [
    {},
    { compressionType: 'zstd' },
    { compressionType: 'uncompressed', maxMessageBytes: 20_000 },
    { compact: true },
    { messageTimestampType: 'LogAppendTime' },
    { messageTimestampBeforeMaxMs: 5 },
  ];
  const errorCodes = new Set<number>();

  for (const config of configs) {
    const [alone, helped] = [logWith(config), logWith(config)];
    for (let round = 0; round < 40; round++) {
      const bytes = Buffer.from(batchOf(compressionTypes[1 + (round % 4)]!, 5000, 1 + random.int(9), round % 3 > 0));
      // Damage that only the checksum shows, and damage behind a valid one.
      if (round % 5 < 2) bytes[21 + random.int(60)]! ^= 1 << random.int(8);
      if (round % 5 === 1) bytes.writeUInt32BE(crc32c(bytes.subarray(21)), 17);
      const expected = alone.appendAsLeader(Buffer.from(bytes), { leaderEpoch: 0 });
      const inspection = (await inspector.inspectAhead(helped, bytes)) ?? undefined;
      assert.deepEqual(
        withoutName(helped.appendAsLeader(bytes, { leaderEpoch: 0, ...(inspection && { inspection }) })),
        withoutName(expected),
      );
      if (inspection !== undefined) errorCodes.add(expected.errorCode);
    }

    const [expected, actual] = [alone, helped].map((log) => {
      fixture.endTurn();
      return Buffer.from(
        toBytes(log.read({ startOffset: 0, maxBytes: 1 << 24, minOneMessage: true, upperBound: 'logEnd' }).records),
      );
    });
    assert.ok(actual!.equals(expected!) && actual!.length > 0);
  }

  assert.deepEqual(
    [...errorCodes].sort((a, b) => a - b),
    [0, 2, 10, 32, 87],
  );
});

test('leaves uncompressed batches, the first small ones of a turn, and huge ones to the main thread', async () => {
  const log = logWith({});
  await nextTurn();
  assert.equal(inspector.inspectAhead(log, batchOf('none', 100_000)), undefined);
  const small = Array.from({ length: 5 }, () => inspector.inspectAhead(log, batchOf('lz4', 1000)));
  assert.deepEqual(
    small.map((each) => each !== undefined),
    [false, false, false, true, true],
  );
  const records = [{ timestamp: START_MS, key: randomBytes(5000), value: Buffer.alloc(3_000_000) }];
  assert.equal(await inspector.inspectAhead(log, buildBatch({ compression: 'zstd', records })), null);
  assert.equal(inspector.inspectAhead(log, batchOf('lz4', 1000)), undefined);
});

test('declines batches while its thread is far behind, and starts another one if that lasts', async (t) => {
  const own = new InspectorThreads(() => 2, systemClock, assert.fail);
  t.after(() => own.stop());
  const [log, bytes] = [logWith({ compressionType: 'gzip' }), batchOf('lz4', 100_000)];
  const inspect = () => new BatchInspector(systemClock, own).inspectAhead(log, bytes);
  const stopped = new InspectorThreads(() => 2, { ...systemClock, monotonicMs: () => 0 }, assert.fail);
  const burst = Array.from({ length: 100 }, () => new BatchInspector(systemClock, stopped).inspectAhead(log, bytes));
  assert.deepEqual([stopped.running.length, burst.filter((each) => each !== undefined).length], [1, 21]);
  await stopped.stop();
  await Promise.all(burst);
  const keepBusy = async (): Promise<void> => {
    while (own.running.length < 2) await inspect();
  };
  await Promise.all(Array.from({ length: 20 }, keepBusy));
});

test('leaves a batch to the main thread if it would grow much, because results wait in memory for their append', async () => {
  const records = [{ timestamp: START_MS, key: randomBytes(5000), value: Buffer.alloc(100_000) }];
  const log = logWith({ compressionType: 'uncompressed' });
  assert.ok((await inspector.inspectAhead(log, buildBatch({ compression: 'zstd', records }))) === null);
});

test('does not copy a batch of many megabytes to a thread', () => {
  assert.equal(inspector.inspectAhead(logWith({}), batchOf('lz4', 3_000_000)), undefined);
});

test('leaves a batch to the main thread if its validation throws, which then fails only its request', async () => {
  const log = logWith({ compressionType: 'gzip', compressionLevel: 99 });
  assert.equal(await inspector.inspectAhead(log, batchOf('lz4', 5000)), null);
  assert.throws(() => log.appendAsLeader(batchOf('lz4', 5000), { leaderEpoch: 0 }), /gzip has no level 99/);
});
