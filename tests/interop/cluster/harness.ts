/**
 * Provides clusters and Kafka's tools for tests. All tool calls of a test share one JVM.
 *
 * With SKARAB_INTEROP_BROKER=jvm, `ours` is JVM Kafka as well, which validates a test.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { type ClusterPlan, ProcessCluster } from '../../harness/cluster/process-cluster.ts';
import { until } from '../../harness/eventually.ts';
import {
  type Distribution,
  type KafkaJvm,
  requireKafkaJvm,
  runProgram,
  type ToolServer,
} from '../../harness/kafka-jvm/jvm.ts';
import { requireThirdParty, scratchDirectory, skarab, type ToolResult } from '../harness.ts';

/** The first consumer of a cluster of cold JVMs can take minutes on a busy machine. */
const TOOL_TIMEOUT_MS = 180_000;

export interface Tools {
  readonly jvm: KafkaJvm;
  readonly ours: Distribution;
  readonly server: ToolServer;
}

/** Returns undefined if the test is skipped. */
export async function requireTools(t: TestContext): Promise<Tools | undefined> {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return undefined;
  const server = jvm.toolServer();
  t.after(() => server.close());
  return { jvm, server, ours: process.env['SKARAB_INTEROP_BROKER'] === 'jvm' ? jvm : skarab };
}

/** Returns Kafka 3.9 with the two scripts that a cluster needs, or undefined if the test is skipped. */
export async function requireKafka3(t: TestContext): Promise<Distribution | undefined> {
  const software = await requireThirdParty(t, 'kafka-3');
  if (software === undefined) return undefined;
  const directory = await scratchDirectory(t);
  const java = `exec java -Xmx256M -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dorg.slf4j.simpleLogger.logFile=System.out -cp '${software.kafka3}'`;
  for (const [name, main] of Object.entries({
    'kafka-storage': 'kafka.tools.StorageTool',
    'kafka-server-start': 'kafka.Kafka',
  }))
    writeFileSync(join(directory, name), `#!/bin/sh\n${java} ${main} "$@"\n`, { mode: 0o755 });
  return { bin: (name) => join(directory, name) };
}

/** Starts a cluster that ends with the test. */
export async function startCluster(t: TestContext, plan: ClusterPlan): Promise<ProcessCluster> {
  const cluster = await ProcessCluster.start(plan);
  t.after(() => cluster.end());
  return cluster;
}

/**
 * Calls a tool and returns its standard output.
 *
 * @throws Error with the whole output if the tool fails.
 */
export async function mustRun({ server }: Tools, name: string, command: string, input?: string): Promise<string> {
  const result = await server.tool(name, command.split(' '), {
    timeoutMs: TOOL_TIMEOUT_MS,
    ...(input !== undefined && { input }),
  });
  assert.equal(result.code, 0, `${name} ${command}\n${result.stdout}${result.stderr}`);
  return result.stdout;
}

/** Calls a tool that may fail. */
export function tryRun({ server }: Tools, name: string, command: string): Promise<ToolResult> {
  return server.tool(name, command.split(' '), { timeoutMs: TOOL_TIMEOUT_MS });
}

/** Describes the SCRAM credentials of all users. */
export async function describeUsers({ ours }: Tools, bootstrapServers: string): Promise<string> {
  const args = ['--bootstrap-server', bootstrapServers, '--describe', '--entity-type', 'users'];
  const { code, stdout, stderr } = await runProgram(ours.bin('kafka-configs'), args, {});
  assert.equal(code, 0, stdout + stderr);
  return stdout;
}

/** Polls until the result meets the condition, which may be a falsy result. The error shows the last result. */
export async function pollUntil<T>(
  poll: () => Promise<T>,
  condition: (result: T) => boolean,
  what: string,
  minTimeoutMs = 0,
): Promise<T> {
  let result: T;
  const isMet = async (): Promise<boolean> => {
    result = await poll();
    return condition(result);
  };
  await until(isMet, {
    what: () => `${what}
${String(result)}`,
    timeoutMs: Math.max(minTimeoutMs, 120_000),
  });
  return result!;
}

/** Returns the IDs of the voters from kafka-metadata-quorum. */
export async function votersOf(tools: Tools, server: string): Promise<number[]> {
  const status = await mustRun(tools, 'metadata-quorum', `${server} describe --status`);
  const voters = /CurrentVoters:\s+(.*)/.exec(status)?.[1] ?? '';
  return [...voters.matchAll(/"id": (\d+)/g)].map(([, id]) => Number(id)).sort();
}

/** Returns the ID of the active controller from kafka-metadata-quorum; -1 if there is none. */
export async function leaderOf(tools: Tools, server: string): Promise<number> {
  const status = await mustRun(tools, 'metadata-quorum', `${server} describe --status`);
  return Number(/LeaderId:\s+(\d+)/.exec(status)?.[1] ?? -1);
}
