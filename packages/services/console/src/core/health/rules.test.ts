import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Problem } from '../../api/health.ts';
import { type Reading, Unknown } from '../reading.ts';
import { connectorFindings, reasonIn } from './connector-rules.ts';
import { buildCheckResult } from './findings.ts';
import { brokerFindings, diskFindings, downDiskFindings, quorumFindings } from './node-rules.ts';
import { partitionFindings } from './partition-rules.ts';
import { type OldTransaction, transactionFindings } from './transaction-rules.ts';

const said = (problems: readonly Problem[]): string[] => problems.map(({ severity, text }) => `${severity}: ${text}`);

test('a broker is down if it is fenced, or has replicas without being listed', () => {
  const brokers = [1, 2].map((id) => ({ id, address: `b${id}:9092`, isFenced: id === 2 }));
  assert.deepEqual(said(brokerFindings(brokers, new Set([1, 2, 3]))), [
    'critical: Broker 2 at b2:9092 is down.',
    'critical: Broker 3 is down.',
  ]);
});

test('a controller that lags is critical if the quorum cannot lose another one, and an observer is no problem', () => {
  const describeQuorum = (lags: readonly (number | undefined)[]) => ({
    leaderId: 0,
    leaderEpoch: 1,
    highWatermark: 9,
    members: [
      ...lags.map((lagMs, id) => ({ id, role: id === 0 ? 'leader' : 'follower', lag: 0, lagMs }) as const),
      { id: 9, role: 'observer', lag: 9, lagMs: 1e9 } as const,
    ],
  });
  assert.deepEqual(said(quorumFindings(describeQuorum([0, 500, 900]))), []);
  assert.deepEqual(said(quorumFindings(describeQuorum([0, 0, 180_000]))), [
    'critical: Controller 2 is 3 minutes behind. The quorum would not survive the loss of another one.',
  ]);
  assert.deepEqual(said(quorumFindings(describeQuorum([0, 0, 0, 0, undefined]))), [
    'warning: Controller 4 has not caught up with the leader.',
  ]);
});

test('a disk is reported when it has failed, is nearly full, or has an unknown size', () => {
  const disk = { path: '/d', error: undefined, totalBytes: 100 * 2 ** 30, size: 0, replicaCount: 0 };
  const disks = [50, 10, 0, undefined].map((free) => ({ ...disk, usableBytes: free && free * 2 ** 30 }));
  assert.deepEqual(said(diskFindings(1, [...disks, { ...disks[0]!, error: 'I/O' }])), [
    'warning: The disk with /d of broker 1 is 90% full. It has 10 GiB free.',
    'critical: The disk with /d of broker 1 is 100% full. It has 0 GiB free.',
    'unknown: The console cannot tell the usage of disk /d of broker 1: the broker does not report it',
    'critical: The directory /d of broker 1 has failed.',
  ]);
  assert.deepEqual(said([...downDiskFindings(1, [disks[2]!]), ...downDiskFindings(2, [disks[0]!])]), [
    'critical: Before the broker went down: The disk with /d of broker 1 is 100% full. It has 0 GiB free.',
    'unknown: The console cannot tell the disk usage of broker 2: it is down',
  ]);
});

test('a missing replica is critical below min.insync.replicas, and only a notice while it is being added', () => {
  const judge = (replicas: number[], minIsr: Reading<number>, added?: number[]) => {
    const partitions = [{ partition: 0, leader: 1, replicas, inSyncReplicas: [1] }];
    const findings = partitionFindings({ name: 't', partitions, minIsr: () => minIsr, addedReplicas: () => added });
    return findings.map(({ severity }) => severity).join();
  };
  assert.deepEqual(
    [judge([1], 2), judge([1, 2], 1), judge([1, 2], 2), judge([1, 2], new Unknown('?')), judge([1, 2], 1, [2])],
    ['', 'warning', 'critical', 'warning,unknown', 'notice'],
  );
  assert.equal(judge([1], 1, []), 'notice', 'a reassignment whose replicas are all in sync');
});

test('an old transaction is fine only if its coordinator has begun it recently', () => {
  const judge = (details: OldTransaction['details']) =>
    transactionFindings({ topic: 'orders', partition: 2, startOffset: 41, details }, 60_000)[0];
  const open = (openMs: number) => ({ idleMs: 1e6, coordinated: { transactionalId: 'shop', openMs } });
  assert.deepEqual(
    [open(1000), open(61_000), new Unknown('?'), { idleMs: 1e6, coordinated: null }].map((one) => judge(one)?.severity),
    [undefined, 'warning', 'unknown', 'critical'],
  );
  assert.match(
    judge({ idleMs: 1e6, coordinated: null })!.nextStep,
    /abort --topic orders --partition 2 --start-offset 41/,
  );
});

test('a connector is healthy only if it and all its tasks run without a trace', () => {
  const judge = (state: string, ...tasks: [state: string, trace?: string][]) => {
    const rows = tasks.map(([state, trace], id) => ({ id, state, trace, workerId: 'w' }));
    return said(connectorFindings({ name: 'c', type: 'sink', state, workerId: 'w', trace: undefined, tasks: rows }))[0];
  };
  assert.deepEqual(
    [
      judge('RUNNING', ['RUNNING']),
      judge('RUNNING', ['RUNNING', 'down'], ['FAILED', 'Error: outer\n  at x\nCaused by: no table']),
      judge('RUNNING', ['RUNNING'], ['RUNNING', 'the endpoint is down\n  at x']),
      judge('RUNNING', ['UNASSIGNED']),
      judge('RUNNING', ['NOVEL']),
      judge('RUNNING'),
      judge('RESTARTING'),
      judge('PAUSED', ['PAUSED']),
    ],
    [
      undefined,
      'critical: The connector c has 1 failed task: no table',
      'warning: The connector c has 1 waiting task: the endpoint is down',
      'warning: The connector c has 1 unassigned task.',
      'warning: The connector c has 1 novel task.',
      'warning: The connector c has no tasks.',
      'warning: The connector c is restarting.',
      'notice: The connector c is paused.',
    ],
  );
});

test('the reason in a trace is its last cause, as Java and as Skarab write it', () => {
  for (const prefix of ['Caused by: ', 'caused by '])
    assert.equal(reasonIn(`Tolerance exceeded\n  at x\n${prefix}rejected\n${prefix}status 400\n  at y`), 'status 400');
});

test('10,000 findings with as many causes make a short result that hides no worse one', () => {
  const findingOf = (subject: string, severity: 'warning' | 'critical') =>
    ({ severity, subject, text: subject, plural: 'are bad', nextStep: '', causes: ['all', subject] }) as const;
  const findings = Array.from({ length: 10_000 }, (_, index) => findingOf(`t${index}`, 'warning'));
  const { problems } = buildCheckResult('', [...findings, findingOf('payments', 'critical')]);
  assert.deepEqual(said(problems), ['critical: payments', 'warning: 10,000 are bad: t0, t1, t2 and 9,997 more']);
  assert.deepEqual([problems[1]!.causes, problems[1]!.parts!.rows.length], [['all'], 100]);
});
