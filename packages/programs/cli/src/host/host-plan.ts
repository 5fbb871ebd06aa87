/**
 * Derives the nodes of a host from one configuration. This file does no I/O.
 *
 * The first node keeps its ID, roles, ports and directories, so that nodes can be added without moving anything. The
 * additional nodes are brokers.
 */
import { join } from 'node:path';
import { ConfigError, NODES_ON_HOST_VARIABLE, StateError } from '@skarab/base';
import type { Environment } from '@skarab/command-line';
import { BrokerConfig, FURTHER_NODES_DIRECTORY, NODE_ID_STEP } from '@skarab/config';
import type { Address, HostShape } from '../commands/node-options.ts';

export interface Host extends HostShape {
  readonly config: BrokerConfig;
  /** The host's name. It is used as `broker.rack` if the configuration sets no rack. */
  readonly name: string;
  /** Where the first node serves its metrics. */
  readonly observability?: Address | undefined;
}

export interface PlannedNode {
  readonly config: BrokerConfig;
  readonly observability: Address | undefined;
}

type Properties = Map<string, string>;

/**
 * The settings for amounts of memory, cache and threads. A configured value is for the whole host, and is divided among
 * its nodes.
 */
const BUDGETS = [
  'queued.max.request.bytes',
  'log.cleaner.dedupe.buffer.size',
  'log.cleaner.io.buffer.size',
  'remote.log.index.file.cache.total.size.bytes',
  'num.network.threads',
  'num.io.threads',
];
/** The tiered storage settings that are divided among the nodes, like `BUDGETS`. The names omit their common prefix. */
const STORE_BUDGETS = [
  'fetch.chunk.cache.size',
  'fetch.chunk.cache.memory.size',
  'fetch.chunk.cache.prefetch.max.size',
  'fetch.indexes.cache.size',
  'fetch.manifest.cache.size',
];
const MAX_PORT = 65_535;

/**
 * Returns the nodes, beginning with the first.
 *
 * @throws StateError
 */
export function planHost(host: Host): PlannedNode[] {
  checkFirst(host);
  const nodes = Array.from({ length: host.nodes }, (_, index) => planNode(host, index));
  checkPorts(nodes);
  return nodes;
}

/** Returns the environment of each of `nodes` processes. */
export function nodeEnvironment(env: Environment, nodes: number): Environment {
  const heapOption = /(--max[-_]old[-_]space[-_]size(?:[-_]percentage)?[= ])([\d.]+)/g;
  const options = env['NODE_OPTIONS']?.replace(heapOption, (_, name, size) => name + divided(size, nodes));
  return { ...env, NODE_OPTIONS: options, [NODES_ON_HOST_VARIABLE]: String(nodes) };
}

function checkFirst({ config, nodes }: Host): void {
  const refuse = (reason: string): StateError => new StateError(`cannot run ${nodes} nodes on this host: ${reason}`);
  if (!config.processRoles.has('broker'))
    throw refuse('the further nodes are brokers, so process.roles must contain broker');
  if (config.nodeId >= NODE_ID_STEP)
    throw refuse(
      `node.id must be below ${NODE_ID_STEP}, or the IDs of its further nodes could be those of another host`,
    );
  if (config.listeners.controller.some(({ port }) => port === 0))
    throw refuse('the brokers could not find a controller that listens on port 0; give it a fixed port');
}

function planNode({ config, name, nodes, portStep, observability }: Host, index: number): PlannedNode {
  const id = config.nodeId + index * NODE_ID_STEP;
  const shifted = (port: number): number => (port === 0 ? 0 : port + index * portStep);
  const properties = new Map(config.originals);
  properties.set('broker.rack', config.get('broker.rack') || name);
  divideBudgets(properties, config, nodes);

  if (index > 0) {
    properties.set('node.id', String(id)).set('broker.id', String(id)).set('process.roles', 'broker');
    properties.delete('controller.quorum.auto.join.enable');
    moveListeners(properties, config, shifted);
    moveDirectories(properties, config, id);
  }

  try {
    return {
      config: BrokerConfig.fromProperties(properties),
      observability: observability && { ...observability, port: shifted(observability.port) },
    };
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    throw new StateError(
      `the configuration of node ${id}, which is one of ${nodes} on this host, is invalid: ${error.message}`,
    );
  }
}

const storePrefix = (config: BrokerConfig): string => config.get('remote.log.storage.manager.impl.prefix');

function update(properties: Properties, name: string, change: (text: string) => string): void {
  const text = properties.get(name);
  if (text !== undefined) properties.set(name, change(text.trim()));
}

/** Divides an amount among the nodes. Other values, such as -1 for "no limit", stay unchanged. */
const divided = (text: string, nodes: number): string =>
  Number(text) > 0 ? String(Math.max(1, Math.floor(Math.min(Number(text), Number.MAX_SAFE_INTEGER) / nodes))) : text;

function divideBudgets(properties: Properties, config: BrokerConfig, nodes: number): void {
  const queuedBytes = config.get('queued.max.request.bytes');
  const requestBytes = config.get('socket.request.max.bytes');
  if (queuedBytes > 0 && queuedBytes < nodes * requestBytes) {
    throw new StateError(
      `${nodes} nodes share queued.max.request.bytes, and each needs room for a request of socket.request.max.bytes: ` +
        `raise the first to ${nodes * requestBytes}, or lower the second to ${Math.floor(queuedBytes / nodes)}`,
    );
  }
  for (const name of [...BUDGETS, ...STORE_BUDGETS.map((name) => storePrefix(config) + name)])
    update(properties, name, (text) => divided(text, nodes));
}

/** Removes the controller listeners, and shifts the ports of the remaining listeners. */
function moveListeners(properties: Properties, config: BrokerConfig, shifted: (port: number) => number): void {
  const controllerNames = config.listeners.controllerNames.map((name) => name.toUpperCase());
  for (const name of ['listeners', 'advertised.listeners', 'early.start.listeners'] as const) {
    const entries = (config.get(name) ?? [])
      .filter((entry) => !controllerNames.includes(entry.split('://')[0]!.toUpperCase()))
      .map((entry) => entry.replace(/(?<=:)\d+$/, (port) => String(shifted(Number(port)))));
    if (entries.length === 0) properties.delete(name);
    else properties.set(name, entries.join(','));
  }
}

/**
 * Puts an additional node's log directories inside those of the first node, because a log directory is often the root
 * of a disk or a volume.
 */
function moveDirectories(properties: Properties, config: BrokerConfig, id: number): void {
  const inside = (directory: string): string => join(directory, FURTHER_NODES_DIRECTORY, String(id));
  properties.delete('log.dir');
  properties.set('log.dirs', config.logDirs.map(inside).join(','));
  update(properties, 'metadata.log.dir', inside);
  update(properties, `${storePrefix(config)}fetch.chunk.cache.path`, inside);
  update(properties, 'cordoned.log.dirs', () => config.cordonedLogDirs.map(inside).join(','));
}

function checkPorts(nodes: readonly PlannedNode[]): void {
  const owners = new Map<number, number>();
  const advice = 'choose other ports, or another distance between them with --port-step or SKARAB_PORT_STEP';
  for (const { config, observability } of nodes) {
    const { nodeId, listeners } = config;
    const bound = [...listeners.all, ...(observability === undefined ? [] : [observability])];
    const beyond = [...bound, ...listeners.advertisedBroker].find(({ port }) => port > MAX_PORT);
    if (beyond !== undefined) throw new StateError(`node ${nodeId} would need port ${beyond.port}; ${advice}`);
    for (const { port } of bound.filter(({ port }) => port !== 0)) {
      const owner = owners.get(port) ?? nodeId;
      if (owner !== nodeId)
        throw new StateError(`nodes ${owner} and ${nodeId} would both listen on port ${port}; ${advice}`);
      owners.set(port, nodeId);
    }
  }
}
