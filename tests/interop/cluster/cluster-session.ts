/**
 * Runs a script of tool calls against three combined nodes of Skarab and of JVM Kafka, and compares the transcripts.
 *
 * The script chooses the node for each call, which often has to forward it.
 */
import type { TestContext } from 'node:test';
import type { NodeProcess } from '../../harness/cluster/node-process.ts';
import type { ClusterPlan, ProcessCluster } from '../../harness/cluster/process-cluster.ts';
import type { Distribution } from '../../harness/kafka-jvm/jvm.ts';
import { assertLikeJvm, type CallOptions, type Entry, Session } from '../jvm-tools/transcript.ts';
import { pollUntil, requireTools, startCluster, type Tools } from './harness.ts';

/** Replaces text that differs between any two clusters. */
export type Mask = readonly (readonly [RegExp, string])[];

export class ClusterSession {
  readonly cluster: ProcessCluster;
  readonly entries: Entry[] = [];
  readonly #sessions: readonly Session[];
  readonly #mask: Mask;

  constructor(cluster: ProcessCluster, { jvm, server }: Tools, mask: Mask) {
    this.cluster = cluster;
    this.#mask = [
      ...mask,
      ...cluster.nodes.flatMap(
        ({ id, port, controllerPort }): Mask => [
          [new RegExp(`\\b${port}\\b`, 'g'), `PORT_${id}`],
          [new RegExp(`\\b${controllerPort}\\b`, 'g'), `CONTROLLER_PORT_${id}`],
        ],
      ),
    ];
    this.#sessions = cluster.nodes.map((node) => new Session(asBroker(node), jvm, server));
  }

  async via(id: number, name: string, command: string, options: CallOptions = {}): Promise<string> {
    const { stdout, entries } = await this.#call(id, name, command, options);
    this.entries.push(...entries);
    return stdout;
  }

  async #call(id: number, name: string, command: string, options: CallOptions) {
    const session = this.#sessions[id - 1]!;
    const mask = [...(options.mask ?? []), ...this.#mask];
    const { stdout } = await session.tool(name, command, { ...options, mask });
    return { stdout, entries: session.entries.splice(0) };
  }

  /**
   * Repeats a call until three consecutive outputs meet the condition, because any node may respond. Nothing is
   * recorded.
   */
  async untilVia(id: number, name: string, command: string, condition: (output: string) => boolean): Promise<void> {
    let inARow = 0;
    const poll = async () => (await this.#sessions[id - 1]!.tool(name, command, { unrecorded: true })).stdout;
    const isSettled = (output: string): boolean => {
      inARow = condition(output) ? inARow + 1 : 0;
      return inARow === 3;
    };
    await pollUntil(poll, isSettled, `${name} ${command}`, 60_000);
  }

  /**
   * Repeats a call until its output meets the condition, and records only this call. Another one might reach a node
   * that lags behind.
   */
  async viaOnce(
    id: number,
    name: string,
    command: string,
    condition: (output: string) => boolean,
    options: CallOptions = {},
  ): Promise<void> {
    const poll = () => this.#call(id, name, command, options);
    const { entries } = await pollUntil(poll, ({ stdout }) => condition(stdout), `${name} ${command}`, 60_000);
    this.entries.push(...entries);
  }
}

function asBroker(node: NodeProcess) {
  const { port, controllerPort, dataDir, propertiesFile, logFile } = node;
  const ports = { port: port ?? -1, controllerPort: controllerPort ?? -1 };
  const ends = { stop: () => node.stop(), kill: () => node.kill() };
  return {
    ...ports,
    ...ends,
    listenerPorts: {},
    bootstrapServers: `127.0.0.1:${port}`,
    pid: -1,
    dataDir,
    propertiesFile,
    logFile,
  };
}

/**
 * Runs a script on a cluster of Skarab.
 *
 * @throws Error if its transcript differs from the recorded one of JVM Kafka.
 */
export async function compareClusters(
  t: TestContext,
  mask: Mask,
  script: (session: ClusterSession) => Promise<void>,
  plan: Omit<ClusterPlan, 'nodes'> = {},
): Promise<void> {
  const tools = await requireTools(t);
  if (tools === undefined) return;

  const transcriptOf = async (distribution: Distribution): Promise<Entry[]> => {
    const nodes = [1, 2, 3].map((id) => ({ id, roles: 'broker,controller' as const, distribution }));
    const properties = { 'broker.session.timeout.ms': '3000', ...plan.properties };
    const cluster = await startCluster(t, { ...plan, nodes, properties });
    const session = new ClusterSession(cluster, tools, mask);
    await script(session).catch((cause) => {
      throw new Error(`the script failed after ${JSON.stringify(session.entries.slice(-3), null, 2)}`, { cause });
    });
    await cluster.end();
    return session.entries;
  };

  const actual = await transcriptOf(tools.ours);
  await assertLikeJvm(t, actual, [script, plan], () => transcriptOf(tools.jvm));
}
