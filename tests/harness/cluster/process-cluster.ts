/**
 * A cluster of real processes on loopback. The nodes can have any role and run one or several distributions.
 *
 * A static quorum lists its voters in the configuration (`controller.quorum.voters`). A dynamic one starts with the
 * first controller as its only voter (kafka-storage format --standalone); the other controllers are observers until the
 * test adds them as voters.
 */
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Distribution } from '../kafka-jvm/jvm.ts';
import { freePort, freePorts } from '../ports.ts';
import { securePorts } from '../raw-client/raw-client.ts';
import { NodeProcess } from './node-process.ts';
import { THREADS_ENV, tlsProperties } from './threads.ts';

export interface NodePlan {
  readonly id: number;
  readonly roles: 'broker' | 'controller' | 'broker,controller';
  readonly distribution: Distribution;
  /** Runs a second broker on the host of this node (`--nodes 2`). */
  readonly hasSecondNode?: boolean;
  /** Configuration of this node alone. */
  readonly properties?: Readonly<Record<string, string>>;
  /** Additional environment variables. */
  readonly env?: Readonly<Record<string, string>>;
}

export interface ClusterPlan {
  readonly nodes: readonly NodePlan[];
  /**
   * Runs the nodes with worker threads, and their brokers with TLS. `RawClient` then uses TLS automatically. Default:
   * false.
   */
  readonly hasThreads?: boolean | undefined;
  readonly quorum?: 'static' | 'dynamic';
  /** Options of `kafka-storage format` for all nodes, such as --release-version. */
  readonly formatOptions?: readonly string[];
  /** Configuration of all nodes; overrides the defaults for a small cluster. */
  readonly properties?: Readonly<Record<string, string>>;
}

const CLUSTER_ID = '5L6g3nShT-eMCtK--X86sw';

interface Placed extends NodePlan {
  readonly port: number | undefined;
  readonly secondPort: number | undefined;
  readonly controllerPort: number | undefined;
}

export class ProcessCluster {
  readonly nodes: readonly NodeProcess[];
  readonly #directory: string;

  private constructor(nodes: readonly NodeProcess[], directory: string) {
    this.nodes = nodes;
    this.#directory = directory;
  }

  /**
   * Formats and starts all nodes; resolves once all accept requests.
   *
   * @throws Error if a node does not start; nothing is left running.
   */
  static async start(plan: ClusterPlan): Promise<ProcessCluster> {
    const cluster = await ProcessCluster.prepare(plan);
    try {
      await Promise.all(cluster.nodes.map((node) => node.start()));
    } catch (error) {
      await cluster.end();
      throw error;
    }
    return cluster;
  }

  /** Formats all nodes without starting them. */
  static async prepare(plan: ClusterPlan): Promise<ProcessCluster> {
    const { nodes: plans, hasThreads = false, quorum = 'static', formatOptions = [], properties = {} } = plan;
    const directory = await mkdtemp(join(tmpdir(), 'kafka-cluster-'));
    const placed: Placed[] = [];

    for (const node of plans) {
      const brokers = node.roles.includes('broker') ? (node.hasSecondNode === true ? 2 : 1) : 0;
      const [port, secondPort] = (await freePorts(brokers)).sort((a, b) => a - b);
      placed.push({
        ...node,
        port,
        secondPort,
        controllerPort: node.roles.includes('controller') ? await freePort() : undefined,
      });
    }

    const common = {
      ...smallCluster(placed),
      ...quorumProperties(placed, quorum),
      ...(hasThreads && tlsProperties()),
      ...properties,
    };
    const nodes: NodeProcess[] = [];
    const first = placed.find(({ controllerPort }) => controllerPort !== undefined)!;

    try {
      for (const { id, distribution, port, secondPort, controllerPort, roles, env, properties: ofNode } of placed) {
        const nodeDirectory = join(directory, `node-${id}`);
        await mkdir(nodeDirectory);
        const own = { ...common, ...nodeProperties(id, roles, port, controllerPort), ...ofNode };

        const node = new NodeProcess({
          id,
          distribution,
          port,
          secondPort,
          controllerPort,
          directory: nodeDirectory,
          properties: own,
          env: { ...(hasThreads && THREADS_ENV), ...env },
        });
        await node.format(['-t', CLUSTER_ID, ...quorumOptions(quorum, id === first.id, roles), ...formatOptions]);
        nodes.push(node);
      }
    } catch (error) {
      await rm(directory, { recursive: true, force: true });
      throw error;
    }

    const cluster = new ProcessCluster(nodes, directory);
    if (hasThreads) for (const port of cluster.brokerPorts.values()) securePorts.add(port);
    return cluster;
  }

  get brokers(): readonly NodeProcess[] {
    return this.nodes.filter(({ port }) => port !== undefined);
  }

  get controllers(): readonly NodeProcess[] {
    return this.nodes.filter(({ controllerPort }) => controllerPort !== undefined);
  }

  /** The ports of all brokers by ID, with the second nodes of hosts. */
  get brokerPorts(): Map<number, number> {
    return new Map(this.nodes.flatMap(({ brokerPorts }) => brokerPorts));
  }

  /** The addresses of all brokers, running or not. */
  get bootstrapServers(): string {
    return this.brokers.map(({ port }) => `127.0.0.1:${port}`).join(',');
  }

  /**
   * Returns the process of a node, or of its host.
   *
   * @throws Error for an unknown ID.
   */
  node(id: number): NodeProcess {
    const found = this.nodes.find((node) => node.id === id || node.brokerPorts.some(([broker]) => broker === id));
    if (found === undefined) throw new Error(`unknown node ${id}`);
    return found;
  }

  /** Kills all nodes and removes their files. */
  async end(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.kill()));
    for (const port of this.brokerPorts.values()) securePorts.delete(port);
    await rm(this.#directory, { recursive: true, force: true });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.end();
  }
}

function quorumProperties(placed: readonly Placed[], quorum: 'static' | 'dynamic'): Record<string, string> {
  const controllers = placed.filter(({ controllerPort }) => controllerPort !== undefined);
  const addressOf = ({ controllerPort }: Placed): string => `127.0.0.1:${controllerPort}`;
  return quorum === 'static'
    ? { 'controller.quorum.voters': controllers.map((plan) => `${plan.id}@${addressOf(plan)}`).join(',') }
    : { 'controller.quorum.bootstrap.servers': controllers.map(addressOf).join(',') };
}

function quorumOptions(quorum: 'static' | 'dynamic', isFirst: boolean, roles: NodePlan['roles']): string[] {
  if (quorum === 'static') return [];
  if (isFirst) return ['--standalone'];
  return roles.includes('controller') ? ['--no-initial-controllers'] : [];
}

function nodeProperties(
  id: number,
  roles: NodePlan['roles'],
  port: number | undefined,
  controllerPort: number | undefined,
): Record<string, string> {
  const listeners = [
    ...(port === undefined ? [] : [`PLAINTEXT://127.0.0.1:${port}`]),
    ...(controllerPort === undefined ? [] : [`CONTROLLER://127.0.0.1:${controllerPort}`]),
  ].join(',');
  return {
    'process.roles': roles,
    'node.id': String(id),
    listeners,
    'advertised.listeners': listeners,
    ...(port !== undefined && { 'inter.broker.listener.name': 'PLAINTEXT' }),
  };
}

function smallCluster(placed: readonly Placed[]): Record<string, string> {
  const replicas = String(Math.min(3, placed.filter(({ port }) => port !== undefined).length));
  return {
    'controller.listener.names': 'CONTROLLER',
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
    'offsets.topic.replication.factor': replicas,
    'offsets.topic.num.partitions': '4',
    'transaction.state.log.replication.factor': replicas,
    'transaction.state.log.min.isr': '1',
    'transaction.state.log.num.partitions': '4',
    'share.coordinator.state.topic.replication.factor': replicas,
    'share.coordinator.state.topic.min.isr': '1',
    'share.coordinator.state.topic.num.partitions': '4',
    'group.initial.rebalance.delay.ms': '0',
    'log.cleaner.dedupe.buffer.size': '4194304',
  };
}
