/**
 * Scenarios that start their own server for each run: cold start, a thousand partitions, memory.
 */

import { append, awaitLeaders, createTopic, now, pause, retry, type TopicName } from '@skarab/load';
import { residentOf } from '../process/proc-stat.ts';
import type { Measurement } from '../report/metrics.ts';
import { Server } from '../systems/server.ts';
import type { LifecycleContext, LifecycleScenario } from './scenario.ts';

const TOPIC = 'lifecycle';
const APPEND_TIMEOUT_MS = 60_000;
const MANY_PARTITIONS = 1000;
/** Polling more often would load the broker: the metadata of 1,000 partitions is large. */
const POLL_MANY_MS = 20;
const SETTLE_MS = 2000;

/**
 * Runs `body` with a new server, which `body` starts. Removes the server's data afterwards, or when the program exits
 * if `keepsDirectory` is set.
 */
async function withServer(
  context: LifecycleContext,
  body: (server: Server) => Promise<Measurement>,
  { keepsDirectory = false } = {},
): Promise<Measurement> {
  const server = await Server.create(context.system, context.workDirectory);
  try {
    return await body(server);
  } finally {
    await (keepsDirectory ? server.kill() : server.discard());
  }
}

/** Resolves when every partition has acknowledged a record, with the milliseconds since `start`. */
async function timeUntilServed(server: Server, partitions: number, pollMs: number, start: number): Promise<number> {
  const topic: TopicName = await awaitLeaders(server.client, TOPIC, partitions, pollMs);
  const all = Array.from({ length: partitions }, (_, index) => index);
  await retry('acknowledgements', APPEND_TIMEOUT_MS, pollMs, async () => {
    return (await append(server.client, topic, all)).length === partitions ? true : undefined;
  });
  return now() - start;
}

const coldStart: LifecycleScenario = {
  kind: 'lifecycle',
  name: 'cold-start',
  about:
    'Time from the start of the process, with a newly formatted data directory, until a topic is created and a first record is acknowledged ' +
    `with acks=all; and resident memory ${SETTLE_MS / 1000} seconds later.`,
  metrics: ['firstAckMs', 'rssIdleMiB'],
  set: 'full',
  needsStorage: false,
  run: (context) =>
    withServer(context, async (server) => {
      await server.start();
      await retry('topic creation', APPEND_TIMEOUT_MS, 1, async () => {
        await createTopic(server.client, TOPIC, 1);
        return true;
      });
      const firstAckMs = await timeUntilServed(server, 1, 1, server.spawnedAtMs);
      await pause(SETTLE_MS);
      return { firstAckMs, rssIdleMiB: residentOf(server.pids[0]!)?.nowMiB ?? Number.NaN };
    }),
};

const thousandPartitions: LifecycleScenario = {
  kind: 'lifecycle',
  name: 'partitions-1000',
  about:
    'A topic of 1,000 partitions: time until every partition has acknowledged a record after creation, after a clean restart of the server, ' +
    'and after kill -9 and restart.',
  metrics: ['createMs', 'cleanStopMs', 'cleanRestartMs', 'killRestartMs', 'rssMiB'],
  set: 'full',
  needsStorage: true,
  run: (context) =>
    withServer(
      context,
      async (server) => {
        await server.start();
        const start = now();
        await createTopic(server.client, TOPIC, MANY_PARTITIONS);
        const createMs = await timeUntilServed(server, MANY_PARTITIONS, POLL_MANY_MS, start);
        const rssMiB = residentOf(server.pids[0]!)?.nowMiB;
        const cleanStopMs = await server.stop();
        await server.start();
        const cleanRestartMs = await timeUntilServed(server, MANY_PARTITIONS, POLL_MANY_MS, server.spawnedAtMs);
        await server.kill();
        await server.start();
        const killRestartMs = await timeUntilServed(server, MANY_PARTITIONS, POLL_MANY_MS, server.spawnedAtMs);
        return { createMs, cleanStopMs, cleanRestartMs, killRestartMs, ...(rssMiB !== undefined && { rssMiB }) };
      },
      // Keep the directory for now. Deleting thousands of files would slow down file creation in the next run.
      { keepsDirectory: true },
    ),
};

const memory: LifecycleScenario = {
  kind: 'lifecycle',
  name: 'memory',
  about:
    'Resident memory of a new server at rest, after a load of four producers and a consumer (records of 1 KiB, 12 partitions), ' +
    'and at its peak.',
  metrics: ['rssIdleMiB', 'rssMiB', 'rssPeakMiB'],
  set: 'full',
  needsStorage: true,
  run: (context) =>
    withServer(context, async (server) => {
      await server.start();
      await pause(SETTLE_MS);
      const idle = residentOf(server.pids[0]!);
      await createTopic(server.client, TOPIC, 12);
      await awaitLeaders(server.client, TOPIC, 12);
      const { seconds } = context.runSize;
      const options = { bootstrap: server.bootstrap, topic: TOPIC, partitions: 12, clients: 4, seconds: seconds * 2 };
      await context.loads.driver.run('tail', options, 600_000);
      await pause(SETTLE_MS);
      const after = residentOf(server.pids[0]!);
      if (idle === undefined || after === undefined) return {};
      return { rssIdleMiB: idle.nowMiB, rssMiB: after.nowMiB, rssPeakMiB: after.peakMiB };
    }),
};

export const lifecycleScenarios: readonly LifecycleScenario[] = [coldStart, thousandPartitions, memory];
