import assert from 'node:assert/strict';
import { after, type TestContext, test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { GroupWorker, type WorkerRole } from '@skarab/service';
import { startBroker } from '@skarab/testing';
import { until } from '../../../../tests/harness/eventually.ts';

const broker = await startBroker();
after(() => broker.close());
const kafka = await broker.client();

/** Starts a worker whose assignment is the sorted names of all members. */
function start(t: TestContext, name: string, role: Partial<WorkerRole> = {}) {
  const events: string[] = [];
  const timeouts = { sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 60_000, heartbeatIntervalMs: 20 };
  const worker = new GroupWorker(
    { ...timeouts, kafka, groupId: t.name, protocolType: 'names', logger: silentLogger },
    {
      protocols: () => [{ name: 'v0', metadata: Buffer.from(name) }],
      assign: async (members) => {
        const names = members.map(({ metadata }) => Buffer.from(metadata).toString());
        return members.map(({ memberId }) => ({ memberId, assignment: Buffer.from(names.sort().join('')) }));
      },
      onAssigned: async (assignment) => void events.push(Buffer.from(assignment).toString()),
      onHeartbeat: async () => {},
      onRevoked: async () => void events.push('revoked'),
      ...role,
    },
  );
  t.after(() => worker.close());

  const reached = async (count: number): Promise<string[]> => {
    await until(() => events.length >= count);
    return events;
  };
  return { worker, reached };
}

test('members give their assignments up before the group assigns again', async (t) => {
  const a = start(t, 'a');
  await a.reached(1);
  const b = start(t, 'b');
  assert.deepEqual(await b.reached(1), ['ab']);
  await a.reached(3);
  await b.worker.close();
  assert.deepEqual(await a.reached(5), ['a', 'revoked', 'ab', 'revoked', 'a']);
});

test('joins again after its role has failed', async (t) => {
  let heartbeats = 0;
  const a = start(t, 'a', { onHeartbeat: async () => assert.ok(heartbeats++ > 0) });
  assert.deepEqual(await a.reached(3), ['a', 'revoked', 'a']);
});

test('joins as a new member after a restart', async (t) => {
  const a = start(t, 'a');
  await a.reached(1);
  const { memberId } = a.worker.identity;
  a.worker.restart('a test');
  assert.deepEqual(await a.reached(3), ['a', 'revoked', 'a']);
  assert.notEqual(a.worker.identity.memberId, memberId);
});
