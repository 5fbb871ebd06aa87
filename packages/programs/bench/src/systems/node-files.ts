/**
 * Creates a directory for each node of a server under test, and chooses free ports. The directory holds the node's
 * data, server.properties and log.
 *
 * Skarab and JVM Kafka use the same properties. These are Kafka's defaults, with two changes:
 *
 * - The settings that a small cluster needs.
 * - Topics are deleted immediately, so that leftovers of one run don't slow down the next.
 *
 * A single node uses a dynamic quorum. Several nodes use a static quorum.
 */
import { randomInt } from 'node:crypto';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import type { Address } from '@skarab/connections';

export interface NodeFiles {
  readonly id: number;
  readonly directory: string;
  readonly dataDir: string;
  readonly propertiesFile: string;
  readonly logFile: string;
  readonly address: Address;
  /** Options for formatting, in addition to the configuration and the cluster ID. */
  readonly formatOptions: readonly string[];
}

/** Entries of server.properties. */
export type Properties = Readonly<Record<string, string>>;

/**
 * Properties that override or extend each node's server.properties. The function form receives the node's `listeners`.
 */
export type AdditionalProperties = Properties | ((listeners: string) => Properties | Promise<Properties>);

interface Ports {
  readonly id: number;
  readonly port: number;
  readonly controllerPort: number;
}

export const HOST = '127.0.0.1';

/**
 * Creates a directory in `parent` for each of `size` nodes and writes server.properties. Does not format the data
 * directories.
 */
export async function createNodeFiles(
  parent: string,
  name: string,
  size: number,
  additional: AdditionalProperties = {},
): Promise<NodeFiles[]> {
  const all: Ports[] = [];
  for (let id = 1; id <= size; id++) all.push({ id, port: await freePort(), controllerPort: await freePort() });
  return Promise.all(all.map((own) => createFiles(parent, name, own, all, additional)));
}

async function createFiles(
  parent: string,
  name: string,
  own: Ports,
  all: readonly Ports[],
  additional: AdditionalProperties,
): Promise<NodeFiles> {
  const directory = await mkdtemp(join(parent, `${name}-`));
  const propertiesFile = join(directory, 'server.properties');
  const dataDir = join(directory, 'data');
  const common = properties(dataDir, own, all);
  const specific = typeof additional === 'function' ? await additional(common['listeners'] ?? '') : additional;
  const lines = Object.entries({ ...common, ...specific }).map(([k, v]) => `${k}=${v}\n`);
  await writeFile(propertiesFile, lines.join(''));

  return {
    id: own.id,
    directory,
    dataDir,
    propertiesFile,
    logFile: join(directory, 'server.log'),
    address: { host: HOST, port: own.port },
    formatOptions: all.length === 1 ? ['--standalone'] : [],
  };
}

function properties(
  dataDir: string,
  { id, port, controllerPort }: Ports,
  all: readonly Ports[],
): Record<string, string> {
  const replicas = String(all.length);
  const minIsr = String(Math.min(2, all.length));
  const voters = all.map((one) => `${one.id}@${HOST}:${one.controllerPort}`).join(',');

  return {
    'process.roles': 'broker,controller',
    'node.id': String(id),
    ...(all.length === 1
      ? { 'controller.quorum.bootstrap.servers': `${HOST}:${controllerPort}` }
      : { 'controller.quorum.voters': voters, 'min.insync.replicas': minIsr }),
    listeners: `PLAINTEXT://${HOST}:${port},CONTROLLER://${HOST}:${controllerPort}`,
    'advertised.listeners': `PLAINTEXT://${HOST}:${port},CONTROLLER://${HOST}:${controllerPort}`,
    'controller.listener.names': 'CONTROLLER',
    'inter.broker.listener.name': 'PLAINTEXT',
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
    'log.dirs': dataDir,
    'offsets.topic.replication.factor': replicas,
    'transaction.state.log.replication.factor': replicas,
    'transaction.state.log.min.isr': minIsr,
    'share.coordinator.state.topic.replication.factor': replicas,
    'share.coordinator.state.topic.min.isr': minIsr,
    'auto.create.topics.enable': 'false',
    'log.segment.delete.delay.ms': '100',
    'log.initial.task.delay.ms': '500',
  };
}

const FIRST_PORT = 30_000;
const PORT_COUNT = 2768;
/** Ports are tried in sequence, so that none is returned twice before its node listens on it. */
let nextPort = randomInt(PORT_COUNT);

/**
 * Returns a free port. The port is below the range that outgoing connections use, so it is still free when the node
 * restarts.
 */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = FIRST_PORT + (nextPort++ % PORT_COUNT);
    if (await isFree(port)) return port;
  }
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.on('error', () => resolve(false));
    server.listen(port, HOST, () => server.close(() => resolve(true)));
  });
}
