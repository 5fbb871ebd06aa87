/**
 * `npm run bench -- --gateway`: measures `skarab gateway` in front of one broker.
 */

import { join } from 'node:path';
import { Kafka } from '@skarab/client';
import type { Progress } from '@skarab/command-line';
import { retry } from '@skarab/load';
import type { BenchOptions } from '../options.ts';
import { ServerProcess } from '../process/server-process.ts';
import { renderGrid } from '../report/grid.ts';
import { skarabSystem } from '../systems/catalogue.ts';
import { skarabProgram } from '../systems/repository.ts';
import { Server } from '../systems/server.ts';
import { eventStreamsCase } from './event-streams-case.ts';
import type { GatewayCase } from './gateway-case.ts';
import { version2Loads } from './gateway-loads.ts';
import { measureLoads, writeCase } from './write-case.ts';

export const gatewayCases: readonly GatewayCase[] = [writeCase, eventStreamsCase];

const START_TIMEOUT_MS = 30_000;
const ADDRESS = '127.0.0.1:18082';
const PROXY_URL = new URL('http://127.0.0.1:18083');

/**
 * Runs each case with a gateway and a topic of its own, and returns the report. `workDirectory` is removed by the
 * caller.
 */
export async function measureGateway(
  cases: readonly GatewayCase[],
  { runSize, proxyCommand }: BenchOptions,
  progress: Progress,
  workDirectory: string,
): Promise<string[]> {
  await using server = await Server.create(skarabSystem, workDirectory);
  const { bootstrap } = server;
  const args = ['gateway', '--bootstrap-server', bootstrap, '--listen-addr', ADDRESS];
  const url = new URL(`http://${ADDRESS}`);
  await server.start();
  await using admin = new Kafka({ bootstrapServers: bootstrap }).admin();
  const { clusterId } = await admin.describeCluster();
  const report = [''];

  for (const { name, about, run } of cases) {
    progress.print(`${name}: ${about}`);
    await admin.createTopics({ name, partitions: 1 });
    const gateway = new ServerProcess({ program: skarabProgram, args }, join(workDirectory, 'gateway.log'));

    try {
      await retry('the gateway', START_TIMEOUT_MS, 100, async () =>
        (await fetch(new URL('/readyz', url))).ok ? true : undefined,
      );
      const rows = await run({ bootstrap, url, clusterId, topic: name }, gateway.pid, runSize, progress);
      report.push(...renderGrid(rows), '');
    } finally {
      await gateway.kill();
    }
  }

  if (proxyCommand === undefined) return report;
  progress.print(proxyCommand);
  const script = `export KAFKA_BOOTSTRAP_SERVERS=${bootstrap}; exec ${proxyCommand}`;
  const proxy = new ServerProcess({ program: 'bash', args: ['-c', script] }, join(workDirectory, 'proxy.log'));

  try {
    const topic = 'proxy';
    await admin.createTopics({ name: topic, partitions: 1 });
    await retry('the proxy', START_TIMEOUT_MS, 100, async () =>
      (await fetch(new URL('/topics', PROXY_URL))).ok ? true : undefined,
    );
    const target = { bootstrap, url: PROXY_URL, clusterId, topic };
    const rows = await measureLoads(version2Loads, target, proxy.pid, runSize, progress);
    return [...report, proxyCommand, '', ...renderGrid(rows), ''];
  } finally {
    await proxy.kill();
  }
}
