import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { startBroker } from '@skarab/testing';
import { simulateDelay } from '../../../../tests/harness/delays.ts';
import { LeaderElection } from '../src/host/leader-election.ts';

test('a leader stops if its coordinator only responds to heartbeats', async () => {
  await using broker = await startBroker({ topics: ['_schemas'] });
  const election = new LeaderElection({
    kafka: await broker.client(),
    groupId: 'schema-registry',
    topic: '_schemas',
    logger: silentLogger,
    identity: { scheme: 'http', host: 'localhost', port: 1, isEligible: true },
    onResign: async () => {},
  });

  try {
    assert.notEqual((await election.elected(120_000))?.writer, undefined);
    broker.faults.delay('OffsetCommit', 6000);
    // The lease ends after 5 s.
    await simulateDelay(5500);
    assert.equal(election.leader, undefined);
  } finally {
    await election.close();
  }
});
