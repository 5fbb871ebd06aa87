import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { startBroker } from '@skarab/testing';
import { until } from '../../../../tests/harness/eventually.ts';
import { assertFrozen, newerVersionOf, sampleOf } from '../../../../tests/harness/formats.ts';
import { LeaderElection } from '../src/host/leader-election.ts';

test('a leader continues the frozen epoch, and does not replace one of a newer version', async () => {
  await using broker = await startBroker({ topics: ['_schemas'] });
  const kafka = await broker.client();
  await using admin = kafka.admin();
  const problems: unknown[] = [];
  const logger = { ...silentLogger, warn: ({ error }: { error?: unknown }) => problems.push(error) };
  const identity = { scheme: 'http', host: 'localhost', port: 1, isEligible: true };

  /** Takes part in an election after `metadata` was committed. Returns what is committed afterwards. */
  const electAfter = async (groupId: string, metadata: string): Promise<string> => {
    await admin.alterGroupOffsets(groupId, { topic: '_schemas', partition: 0, offset: 0, metadata });
    const election = new LeaderElection({
      kafka,
      groupId,
      topic: '_schemas',
      logger,
      identity,
      onResign: async () => {},
    });
    await until(() => election.leader !== undefined || problems.length > 0).finally(() => election.close());
    return (await admin.listGroupOffsets(groupId)).offsets[0]!.metadata;
  };

  assertFrozen('registry-epoch', await electAfter('new', ''));
  const frozen = sampleOf('registry-epoch', 'v1');
  assert.equal(await electAfter('frozen', frozen), frozen.replace('"epoch":0', '"epoch":1'));

  const { json, message } = newerVersionOf('registry-epoch');
  assert.equal(await electAfter('newer', json('{}')), json('{}'));
  assert.match(problems.join(), message);
});
