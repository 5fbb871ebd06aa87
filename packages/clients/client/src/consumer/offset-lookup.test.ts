import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock, systemRandom } from '@skarab/base';
import { type ListOffsetsRequest, newListOffsetsPartitionResponse } from '@skarab/protocol';
import type { ClientContext } from '../cluster/client-context.ts';
import { LATEST } from './consumer-config.ts';
import { OffsetLookup } from './offset-lookup.ts';

const OLD_RECORDS = 7;

/**
 * Returns where a recent time is found in a partition of old records, to which a new one is appended after this many
 * requests.
 */
async function offsetFound(appendedAfter: number): Promise<number | undefined> {
  let requests = 0;
  const sendUrgent = async (_nodeId: number, _api: unknown, { topics }: ListOffsetsRequest): Promise<object> => {
    const hasNew = requests++ >= appendedAfter;
    const isEnd = Number(topics[0]!.partitions[0]!.timestamp) === LATEST;
    const offset = BigInt(isEnd ? OLD_RECORDS + Number(hasNew) : hasNew ? OLD_RECORDS : -1);
    return { topics: [{ name: 't', partitions: [newListOffsetsPartitionResponse({ offset })] }] };
  };
  const cluster = {
    settings: { clock: systemClock, random: systemRandom, retry: { initialMs: 1, maxMs: 1 } },
    leaderOf: async () => ({ nodeId: 1, leaderEpoch: 0 }),
    sendUrgent,
  };
  const context = { cluster, clock: systemClock } as unknown as ClientContext;
  const lookup = new OffsetLookup(context, { isolationLevel: 'read_uncommitted', timeoutMs: 60_000 });
  const [position] = (await lookup.find([{ topic: 't', partition: 0 }], 1000)).values();
  return position?.offset;
}

test('a record that is written while a time is looked up is not skipped', async () => {
  for (const appendedAfter of [0, 1, 2]) assert.equal(await offsetFound(appendedAfter), OLD_RECORDS);
});
