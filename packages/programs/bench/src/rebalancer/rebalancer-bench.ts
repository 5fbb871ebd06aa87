/**
 * `npm run bench -- --rebalancer`: measures proposals for large synthetic clusters, and the time from the start of the
 * service to its first proposal.
 */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { Kafka } from '@skarab/client';
import type { Progress } from '@skarab/command-line';
import { retry } from '@skarab/load';
import { cpuSecondsOf, residentOf } from '../process/proc-stat.ts';
import { ServerProcess } from '../process/server-process.ts';
import { renderGrid } from '../report/grid.ts';
import { skarabSystem } from '../systems/catalogue.ts';
import { proposalProgram, skarabProgram } from '../systems/repository.ts';
import { Server } from '../systems/server.ts';
import type { ProposalResults } from './proposal-process.ts';

const SIZES = [
  [100, 100_000],
  [1000, 600_000],
] as const;
const ADDRESS = '127.0.0.1:19090';
const PARTITIONS = 1000;

/** Returns the report. With `isQuick`, it leaves out the largest cluster. */
export async function measureRebalancer(
  isQuick: boolean,
  progress: Progress,
  workDirectory: string,
): Promise<string[]> {
  const rows = [
    [
      'operation',
      'brokers',
      'replicas',
      's',
      'CPU s',
      'peak MiB',
      'longest step ms',
      'moves',
      'problems',
      'bytes / lower bound',
    ],
  ];

  for (const size of isQuick ? SIZES.slice(0, 1) : SIZES) {
    for (const kind of ['rebalance', 'add', 'remove']) {
      progress.print(`${kind} with ${size[0]} brokers`);
      const results: ProposalResults = JSON.parse(
        execFileSync(process.execPath, [proposalProgram, ...size.map(String), kind], { encoding: 'utf8' }),
      );
      const { seconds, cpuSeconds, peakMiB, longestStepMs, moves, problemsBefore, problemsAfter, bytesRatio } = results;

      rows.push([
        kind,
        ...size.map(String),
        ...[seconds, cpuSeconds].map((value) => value.toFixed(1)),
        ...[peakMiB, longestStepMs, moves].map((value) => value.toFixed(0)),
        `${problemsBefore} → ${problemsAfter}`,
        bytesRatio.toFixed(2),
      ]);
    }
  }

  progress.print('the first proposal of the service');
  return ['', ...renderGrid(rows), '', await firstProposal(workDirectory), ''];
}

async function firstProposal(workDirectory: string): Promise<string> {
  await using server = await Server.create(skarabSystem, workDirectory);
  await server.start();
  await using admin = new Kafka({ bootstrapServers: server.bootstrap }).admin();
  await admin.createTopics({ name: 'orders', partitions: PARTITIONS });
  const args = ['rebalancer', '--bootstrap-server', server.bootstrap, '--listen-addr', ADDRESS];
  const startMs = performance.now();
  const service = new ServerProcess({ program: skarabProgram, args }, join(workDirectory, 'rebalancer.log'));
  try {
    // Request only soft goals, because this machine's disk may be fuller than the capacity goal allows.
    const url = `http://${ADDRESS}/kafkacruisecontrol/proposals?goals=ReplicaDistributionGoal,DiskUsageDistributionGoal&skip_hard_goal_check=true`;
    await retry('the first proposal', 60_000, 50, async () => ((await fetch(url)).status === 200 ? true : undefined));
    const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
    const cost = `${cpuSecondsOf(service.pid)?.toFixed(1)} s of CPU, ${residentOf(service.pid)?.peakMiB.toFixed(0)} MiB`;
    return `From the start of the service to its first proposal, for one broker with ${PARTITIONS} partitions: ${seconds} s (${cost}).`;
  } finally {
    await service.kill();
  }
}
