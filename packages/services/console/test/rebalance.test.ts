/** The rebalance routes, against a server that plays the rebalancer. tests/long/console has a real one. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { after, test } from 'node:test';
import { eventually } from '../../../../tests/harness/eventually.ts';
import type { RebalanceProgress, RebalanceProposal } from '../src/api/services.ts';
import { startFixture } from './fixture.ts';

const BROKERS = ['ALIVE', 'DEAD', 'BAD_DISKS'].map((state, id) => ({ Broker: id, BrokerState: state }));
const OPTIMIZATION = {
  proposalId: 'p1',
  summary: { numReplicaMovements: 3, numLeaderMovements: 0, dataToMoveMB: 1 },
  goalSummary: [],
  warnings: ['solo-0 cannot move.'],
  proposals: ['clicks', 'orders', 'orders'].map((topic, partition) => ({ topicPartition: { topic, partition } })),
  loadBeforeOptimization: { brokers: BROKERS },
  loadAfterOptimization: { brokers: BROKERS },
};
const EXECUTION = {
  id: 'e1',
  operation: 'change-replication-factor',
  origin: { client: 'bob', reason: 'Ticket 7' },
  startedMs: 1000,
  progress: { moves: 8, done: 1, failed: 2, bytes: 46, copiedBytes: 31 },
  notes: ['Its throttles stay.'],
};

let executorState: object;
let clusterId: string | undefined;
const posted: URL[] = [];
const rebalancer = createServer(({ method, url = '' }, response) => {
  if (method === 'POST') posted.push(new URL(url, 'http://rebalancer'));
  response.end(
    JSON.stringify(
      url.includes('/state?') ? { ExecutorState: executorState, MonitorState: { clusterId } } : OPTIMIZATION,
    ),
  );
}).listen(0, '127.0.0.1');
await once(rebalancer, 'listening');
const { visitor, readAuditLog } = await startFixture({
  'rebalancer.url': `http://127.0.0.1:${(rebalancer.address() as AddressInfo).port}`,
});
after(() => void rebalancer.close());

test('an execution that has ended shows its outcome, its origin and its warnings', async () => {
  executorState = { state: 'NO_TASK_IN_PROGRESS', latestExecution: { ...EXECUTION, state: 'failed' } };
  assert.deepEqual(await visitor.get<RebalanceProgress>('rebalance'), {
    isRunning: false,
    moves: 8,
    finishedMoves: 1,
    bytes: 46,
    movedBytes: 31,
    execution: {
      id: 'e1',
      state: 'failed',
      operation: 'change-replication-factor',
      origin: 'Ticket 7 (Client: bob)',
      startedMs: 1000,
      failedMoves: 2,
      notes: ['Its throttles stay.'],
    },
  });
});

test('a proposal names its topics, and its start names the user and is audited with its moves', async () => {
  assert.deepEqual((await visitor.get<RebalanceProposal>('rebalance/proposal')).topics, ['orders', 'clicks']);
  await visitor.call('POST', 'rebalance?proposal=p1');
  assert.equal(posted.pop()!.searchParams.get('reason'), 'Requested by ANONYMOUS in the console');
  assert.match(readAuditLog(), /"Starts a rebalance".*"proposal":"p1","replicaMoves":3.*"succeeded"/);
});

test('a stop hits only the execution that the user has seen, which the audit log names', async () => {
  executorState = { state: 'LEADER_MOVEMENT_TASK_IN_PROGRESS', latestExecution: { ...EXECUTION, state: 'running' } };
  assert.match(await visitor.outcome('DELETE', 'rebalance?execution=e0'), /^409/);
  assert.equal(posted.length, 0);
  await visitor.call('DELETE', 'rebalance?execution=e1');
  assert.match(posted.pop()!.pathname, /stop_proposal_execution/);
  assert.match(readAuditLog(), /"Stops a rebalance".*"e1".*"change-replication-factor".*"succeeded"/);

  // Cruise Control has no latestExecution.
  executorState = { state: 'STOPPING_EXECUTION', triggeredUserTaskId: 'c1', triggeredTaskReason: 'Why (Client: x)' };
  assert.deepEqual((await visitor.get<RebalanceProgress>('rebalance')).execution, {
    id: 'c1',
    state: 'stopping',
    origin: 'Why (Client: x)',
    notes: [],
  });
});

test('a proposal has the warnings of the rebalancer, and names the brokers that are not healthy', async () => {
  const { warnings, brokers } = await visitor.get<RebalanceProposal>('rebalance/proposal');
  assert.deepEqual(
    [...warnings, ...brokers.map(({ fault }) => fault)],
    ['solo-0 cannot move.', undefined, 'is down', 'has a failed disk'],
  );
});

test('a rebalancer of another cluster is neither shown nor used', async () => {
  clusterId = 'other';
  await eventually(async () => assert.match(await visitor.outcome('GET', 'rebalance'), /^409.*the cluster other/));
  assert.match(await visitor.outcome('POST', 'rebalance'), /^409/);
  assert.equal(posted.length, 0);
});
