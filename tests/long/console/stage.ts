/** A cluster of real processes with Connect, a registry, a rebalancer and the console, and a user who watches it. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { Kafka } from '@skarab/client';
import { ConnectServer } from '@skarab/connect';
import { ConsoleServer } from '@skarab/console';
import { RebalancerServer } from '@skarab/rebalancer';
import { SchemaRegistryServer } from '@skarab/schema-registry';
import { chromium } from 'playwright-core';
import { buildPage } from '../../../tools/build/page.ts';
import { ProcessCluster } from '../../harness/cluster/process-cluster.ts';
import type { Distribution } from '../../harness/kafka-jvm/jvm.ts';
import { freePort, freePorts } from '../../harness/ports.ts';
import { Visitor, WIDE } from '../../interop/console/visitor.ts';
import { smallDisk } from '../../system/durability/limits.ts';

export const CONTROLLER = 9;
const DISK_MIB = 256;

/** A service that a test can stop, and start again at the same address. */
async function restartable(start: () => Promise<AsyncDisposable>) {
  let running: AsyncDisposable | undefined = await start();
  const stop = async (): Promise<void> => {
    await running?.[Symbol.asyncDispose]();
    running = undefined;
  };
  const startAgain = async (): Promise<void> => {
    running = await start();
  };
  return { stop, start: startAgain, [Symbol.asyncDispose]: stop };
}

/** The target of a sink. It responds with `status`. */
async function startEndpoint() {
  const state = { status: 204, url: `http://127.0.0.1:${await freePort()}/` };
  const listen = async (): Promise<AsyncDisposable> => {
    const server = createServer((request, response) => request.resume() && response.writeHead(state.status).end());
    await once(server.listen(Number(new URL(state.url).port), '127.0.0.1'), 'listening');
    return { [Symbol.asyncDispose]: async () => server.close().closeAllConnections() };
  };
  return Object.assign(state, await restartable(listen));
}

/** Resolves with undefined, and skips the test, if the brokers cannot get disks of their own. */
export async function openStage(t: TestContext, distribution: Distribution) {
  await using stack = new AsyncDisposableStack();
  const disks = [1, 2].flatMap(() => smallDisk(DISK_MIB) ?? []).map((disk) => stack.adopt(disk, () => disk.remove()));
  if (disks.length < 2) return void t.skip('only root can mount a small disk');

  const brokers = disks.map(({ directory }, index) => ({
    id: index + 1,
    roles: 'broker' as const,
    distribution,
    properties: { 'log.dirs': join(directory, 'data') },
  }));
  const cluster = stack.use(
    await ProcessCluster.start({
      nodes: [{ id: CONTROLLER, roles: 'controller', distribution }, ...brokers],
      // Without the verification, a test can leave a transaction hanging, as a late request once could.
      properties: { 'transaction.partition.verification.enable': 'false', 'default.replication.factor': '2' },
    }),
  );

  const { bootstrapServers } = cluster;
  const kafka = new Kafka({ bootstrapServers });
  const [connectPort, registryPort] = (await freePorts(2)) as [number, number];
  const connect = stack.use(
    await restartable(() => ConnectServer.start({ kafka, port: connectPort, commitIntervalMs: 500 })),
  );
  const registry = stack.use(await restartable(() => SchemaRegistryServer.start({ kafka, port: registryPort })));
  // The throttle makes a move last long enough to see its progress.
  const moves = { firstSampleMs: 0, minThrottle: 500_000, maxThrottle: 500_000 };
  const rebalancer = stack.use(await RebalancerServer.start({ kafka, port: 0, settings: moves }));
  const connectUrl = `http://127.0.0.1:${connectPort}`;

  await buildPage();
  const server = stack.use(
    await ConsoleServer.start({
      kafka: Kafka.fromProperties({ 'bootstrap.servers': bootstrapServers, 'default.api.timeout.ms': '10000' }),
      port: 0,
      settings: { isReadOnly: false, lagWarningMs: 8000 },
      cluster: {
        name: 'shop',
        connectUrl,
        registryUrl: `http://127.0.0.1:${registryPort}`,
        rebalancerUrl: rebalancer.url,
      },
    }),
  );
  const browser = stack.use(await chromium.launch({ executablePath: '/usr/bin/chromium', timeout: 0 }));
  const user = new Visitor(await browser.newPage({ viewport: WIDE, reducedMotion: 'reduce' }));
  await user.page.goto(server.url);

  const [admin, producer] = [stack.use(kafka.admin()), stack.use(kafka.producer())];
  const endpoint = stack.use(await startEndpoint());
  const parts = { cluster, disks, kafka, admin, producer, connect, connectUrl, registry, endpoint, user };
  return Object.assign(stack.move(), parts);
}

export type Stage = NonNullable<Awaited<ReturnType<typeof openStage>>>;
