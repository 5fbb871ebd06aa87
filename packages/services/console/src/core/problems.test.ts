import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Problem } from '../api/health.ts';
import {
  buildCheckResult,
  connectorProblems,
  diskProblems,
  groupProblems,
  quorumProblems,
  transactionProblems,
} from './problems.ts';

const said = (problems: readonly Problem[]): string[] => problems.map(({ severity, text }) => `${severity}: ${text}`);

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
  assert.deepEqual(said(quorumProblems(describeQuorum([0, 500, 900]))), []);
  assert.deepEqual(said(quorumProblems(describeQuorum([0, 0, 180_000]))), [
    'critical: Controller 2 is 3 minutes behind. The quorum would not survive the loss of another one.',
  ]);
  assert.deepEqual(said(quorumProblems(describeQuorum([0, 0, 0, 0, undefined]))), [
    'warning: Controller 4 has not caught up with the leader.',
  ]);
});

test('a disk is reported when it has failed or is nearly full, but not if its size is unknown', () => {
  const disk = { path: '/d', error: undefined, totalBytes: 100, size: 0, replicaCount: 0 };
  const disks = [50, 10, 0, undefined].map((usableBytes) => ({ ...disk, usableBytes }));
  assert.deepEqual(said(diskProblems({ id: 1, disks: [...disks, { ...disks[0]!, error: 'I/O' }] })), [
    'warning: The disk with /d of broker 1 is 90% full.',
    'critical: The disk with /d of broker 1 is 100% full.',
    'critical: The directory /d of broker 1 has failed.',
  ]);
});

test('the next step for a hanging transaction has its offset', () => {
  const open = { topic: 'orders', partition: 2, startOffset: 41 };
  assert.match(
    transactionProblems({ ...open, idleMs: 1e6 })[0]!.nextStep,
    /abort --topic orders --partition 2 --start-offset 41/,
  );
});

test('a group is judged by the age of its lag, however many records that has', () => {
  const group = { groupId: 'g', state: 'Stable' };
  assert.deepEqual(groupProblems({ ...group, lag: 1e6, lagMs: 500 }, 60_000), []);
  assert.deepEqual(said(groupProblems({ ...group, lag: 1, lagMs: 90_000 }, 60_000)), [
    'warning: The group g is 90 seconds behind, by about 1 record.',
  ]);
});

test('a failed task is reported with the first line of its trace, the worst come first, and the rest is counted', () => {
  const task = { id: 0, state: 'FAILED', workerId: 'w', trace: 'Error: no table\n  at x' };
  const failed = connectorProblems({
    name: 'c',
    type: 'sink',
    state: 'RUNNING',
    workerId: 'w',
    trace: undefined,
    tasks: [task],
  });

  const notices = Array<Problem>(20).fill({ severity: 'notice', text: '', nextStep: '' });
  const lines = said(buildCheckResult('', [...notices, ...failed]).problems);
  assert.deepEqual(
    [lines[0], lines.at(-1)],
    [
      'critical: The connector c has 1 failed task: Error: no table',
      'notice: The list leaves out 13 more problems of this kind.',
    ],
  );
});
