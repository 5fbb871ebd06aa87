/** Compares tools with the JVM's: each runs the same calls, in order, against a cluster of its own. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { describeQuorum } from '@skarab/client/admin';
import { type Outcome, runProgram } from '@skarab/command-line/testing';
import { KAFKA_TOOLS } from '@skarab/kafka-tools';
import { connectAdminClient } from '@skarab/kafka-tools/admin-client';
import { toolScript } from '@skarab/kafka-tools/kafka-tool';
import { type StartBrokerOptions, startBroker, type TestBroker, type TestCluster } from '@skarab/testing';
import type { ToolServer } from '../../../../../tests/harness/kafka-jvm/tool-server.ts';
import { jvmTools } from './jvm-tools.ts';

export type Cluster = TestBroker | TestCluster;

export interface Comparison {
  /** Name of the script, such as `kafka-topics`; without it, the first word of each call. */
  readonly script?: string;
  /**
   * Arguments, separated by spaces. BROKER and CONTROLLER stand for addresses; without either, the tool gets
   * `--bootstrap-server BROKER` after its other arguments. Text after ` < ` is standard input. A function changes both
   * clusters before the next call.
   */
  readonly calls: readonly (string | ((cluster: Cluster) => unknown))[];
  readonly options?: StartBrokerOptions;
  /** Replaces the broker that `options` describes. */
  readonly start?: () => Promise<Cluster>;
  /** A properties file for connections, if the brokers need authentication. */
  readonly clientConfig?: string;
  /** Makes topics, records and groups. */
  readonly prepare?: (cluster: Cluster) => Promise<void>;
  /** Removes expected differences from an output. */
  readonly essence?: (text: string) => string;
}

export async function compareTool(t: TestContext, comparison: Comparison) {
  const { calls, options, start = () => startBroker(options), prepare, clientConfig } = comparison;
  const tools = await jvmTools(t);
  if (tools === undefined) return;

  const clusters = await Promise.all([start(), start()]);
  for (const cluster of clusters) await prepare?.(cluster);
  // After the clients that `prepare` has started, because these hooks run in order.
  t.after(() => Promise.all(clusters.map((cluster) => cluster.close())));

  const needsController = calls.some((call) => typeof call === 'string' && call.includes('CONTROLLER'));
  const addresses = await Promise.all(
    clusters.map(async ({ bootstrapServers }) => ({
      BROKER: bootstrapServers,
      CONTROLLER: needsController ? await controllerAt(bootstrapServers, clientConfig) : '',
    })),
  );

  for (const call of calls) {
    if (typeof call !== 'string') {
      for (const cluster of clusters) await call(cluster);
      continue;
    }
    await compareCall(t, tools, call, addresses, comparison);
  }
}

/** Makes a call with the JVM's tool at the first addresses and with ours at the second. */
export async function compareCall(
  t: TestContext,
  tools: ToolServer,
  call: string,
  addresses: readonly Record<'BROKER' | 'CONTROLLER', string>[],
  { script, essence = (text) => text }: Pick<Comparison, 'script' | 'essence'>,
): Promise<void> {
  const [line = '', input] = call.split(' < ');
  const [name = '', ...given] = [...(script === undefined ? [] : [script]), ...line.split(' ').filter(Boolean)];
  const isComplete = given.length === 0 || given.some((word) => /^(?:--help|BROKER|CONTROLLER)$/.test(word));
  const all = isComplete ? given : [...given, '--bootstrap-server', 'BROKER'];
  const [theirs, ours] = addresses.map((address) =>
    all.map((word) => (word === 'BROKER' || word === 'CONTROLLER' ? address[word] : word)),
  );
  const expected = await tools.tool(name, theirs!, { input: input ?? '' });
  const actual = await runProgram(toolScript(await KAFKA_TOOLS[name]!()), ours!, { input: input?.split('\n') ?? [] });

  const shape = ({ code, stdout, stderr }: Outcome) => ({
    code,
    stdout: essence(common(stdout)),
    stderr: essence(common(stderr)),
  });
  await t.test(call === '' ? 'no arguments' : call, () => assert.deepEqual(shape(actual), shape(expected)));
}

async function controllerAt(brokers: string, configFile: string | undefined): Promise<string> {
  const client = connectAdminClient({ brokers, controllers: undefined, configFile, stderr: { write: () => {} } });
  const { nodes } = await describeQuorum(client);
  client.close();
  const { host, port } = nodes[0]!.endpoints[0]!;
  return `${host}:${port}`;
}

/**
 * Removes log lines, also those of clients that earlier calls have left. A logged stack is followed by the name of the
 * logger.
 */
export function withoutLog(text: string): string {
  return text.replace(/^(?:\[\d{4}-[^\]]*\] (?:ERROR|WARN) .*| ?\([\w.]+\))\n?/gm, '');
}

/** Removes stacks, log lines, the table of options, and random IDs. */
function common(text: string): string {
  return withoutLog(text)
    .replace(/^ *Option(?: \(\* = required\))? {2,}Description *\n[\s\S]*/m, '')
    .replace(/^Exception in thread "main" \S+: /gm, '')
    .replace(
      /^(?:\tat .*|\tSuppressed: .*|\t\.\.\. \d+ more|Caused by: .*|(?:java|org|com|net|joptsimple)\.\S+: .*)\n/gm,
      '',
    )
    .replace(/(?<![\w-])[\w-]{22}(?![\w-])/g, 'ID')
    .trim();
}
