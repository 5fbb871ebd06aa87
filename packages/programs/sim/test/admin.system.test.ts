/**
 * The simulator administers its clusters with @skarab/client.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Admin } from '@skarab/client';
import { run, scenarioNamed } from '../src/index.ts';

test('topics, configurations, moves and deletions use the admin client', async (t) => {
  const names = ['createTopics', 'alterConfigs', 'alterReplicaLogDirs', 'deleteRecords'] as const;
  const spies = names.map((name) => t.mock.method(Admin.prototype, name));
  await run(scenarioNamed('directory-moves'), 5);
  for (const [i, { mock }] of spies.entries()) {
    const results = await Promise.allSettled(mock.calls.map(({ result }) => result));
    assert.ok(
      results.some(({ status }) => status === 'fulfilled'),
      `no call of ${names[i]} has succeeded`,
    );
  }
});
