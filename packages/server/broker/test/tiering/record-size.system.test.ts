/** `max.decompressed.message.bytes` in Produce, in replication, and in searches of both tiers. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode } from '@skarab/protocol';
import { MAX_TIMESTAMP, TieredCluster } from './tiered-cluster.ts';

const { NONE, INVALID_RECORD } = ErrorCode;
const LIMIT = 'max.decompressed.message.bytes';
/** Its record has 507 bytes. */
const LARGE = 'x'.repeat(500);

test('max.decompressed.message.bytes rejects a compressed record above it, but no batch of smaller ones', async (t) => {
  const tiered = await TieredCluster.start(t, { properties: { [LIMIT]: '507' } });
  await tiered.untilServing();
  const errorOf = async (values: string[], compression: 'none' | 'zstd') =>
    (await tiered.run(tiered.send(values, { compression }))).errorCode;
  assert.equal(await errorOf([LARGE, LARGE, LARGE], 'zstd'), NONE);
  assert.equal(await errorOf([LARGE, `${LARGE}x`], 'zstd'), INVALID_RECORD);
  assert.equal(await errorOf(['x'.repeat(3 << 20)], 'zstd'), INVALID_RECORD);
  assert.equal(await errorOf([`${LARGE}x`], 'none'), NONE);
  assert.equal(tiered.log().logEndOffset, 4);
});

test('a lowered max.decompressed.message.bytes fails searches by time in both tiers, but no follower', async (t) => {
  const configs = { 'local.retention.bytes': '-2' };
  const tiered = await TieredCluster.start(t, { brokers: 2, replicas: [[1]], configs });
  await tiered.untilServing();
  const timestamp = tiered.simulation.clock.nowMs();
  await tiered.run(tiered.send(['small', LARGE], { compression: 'lz4', timestamp }));
  await tiered.run(tiered.send([LARGE], { compression: 'lz4', timestamp: timestamp + 1 }));
  const searches = async (): Promise<number[]> => {
    await tiered.simulation.pass(100);
    const errorCodes: number[] = [];
    for (const time of [timestamp, timestamp + 1, MAX_TIMESTAMP])
      errorCodes.push((await tiered.listOffset(time)).errorCode);
    return errorCodes;
  };

  await tiered.alter({ [LIMIT]: '506' });
  assert.deepEqual(await searches(), [NONE, INVALID_RECORD, INVALID_RECORD]);
  await tiered.reassign([1, 2]);
  assert.equal(tiered.log(2).logEndOffset, 3);

  await tiered.alter({ 'local.retention.ms': '1' });
  await tiered.untilRemote(3);
  assert.deepEqual(await searches(), [NONE, INVALID_RECORD, INVALID_RECORD]);
  await tiered.alter({ [LIMIT]: '507' });
  assert.deepEqual(await searches(), [NONE, NONE, NONE]);
});
