/**
 * Runs a distributed worker of Kafka Connect as a child process, with the script of JVM Kafka or of Skarab. The exit of
 * the parent process kills it.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '../eventually.ts';
import { type Distribution, writeProperties } from '../kafka-jvm/jvm.ts';
import { keepLogFile } from '../logs.ts';
import { freePort } from '../ports.ts';
import { ConnectClient } from './connect-client.ts';

export interface WorkerProcess {
  readonly rest: ConnectClient;
  readonly pid: number;
  /** Returns what the worker has printed. */
  log(): string;
  /** Sends a signal, by default SIGTERM, and resolves when the process has ended. */
  stop(signal?: NodeJS.Signals): Promise<void>;
}

/** The properties of a worker in a cluster with one broker. Its three topics are named after its group. */
export function workerProperties(bootstrapServers: string, group = 'connect'): Record<string, string> {
  return {
    'bootstrap.servers': bootstrapServers,
    'group.id': group,
    'key.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'config.storage.topic': `${group}-configs`,
    'offset.storage.topic': `${group}-offsets`,
    'status.storage.topic': `${group}-status`,
    'config.storage.replication.factor': '1',
    'offset.storage.replication.factor': '1',
    'status.storage.replication.factor': '1',
    'offset.storage.partitions': '2',
    'status.storage.partitions': '2',
    'offset.flush.interval.ms': '500',
    // JVM workers ignore this property.
    'file.connectors.directory': tmpdir(),
    'plugin.discovery': 'service_load',
  };
}

/**
 * Starts a worker on a free port, and resolves once it is healthy.
 *
 * @throws Error with the end of its log if it exits.
 */
export async function startWorkerProcess(
  distribution: Distribution,
  properties: Readonly<Record<string, string>>,
  env: Readonly<Record<string, string>> = {},
): Promise<WorkerProcess> {
  const directory = await mkdtemp(join(tmpdir(), 'connect-worker-'));
  const all = { listeners: `http://127.0.0.1:${await freePort()}`, ...properties };
  const logFile = join(directory, 'worker.log');
  const output = openSync(logFile, 'w');
  const file = await writeProperties(join(directory, 'worker.properties'), all);

  const child = spawn(distribution.bin('connect-distributed'), [file], {
    stdio: ['ignore', output, output],
    env: {
      KAFKA_HEAP_OPTS: '-Xms128M -Xmx512M',
      KAFKA_JVM_PERFORMANCE_OPTS: '-XX:+UseSerialGC -XX:TieredStopAtLevel=1',
      ...process.env,
      ...env,
    },
  });
  closeSync(output);
  keepLogFile('worker', child, logFile);

  const kill = (): void => void child.kill('SIGKILL');
  process.once('exit', kill);
  let finalLog: string | undefined;
  const ended = once(child, 'close').then(async () => {
    process.off('exit', kill);
    finalLog = readFileSync(logFile, 'utf8');
    await rm(directory, { recursive: true, force: true });
  });
  const log = (): string => finalLog ?? readFileSync(logFile, 'utf8');
  const rest = new ConnectClient(all.listeners);

  const isHealthy = async (): Promise<boolean> => {
    if (finalLog !== undefined) throw new Error(`the worker did not start:\n${finalLog.slice(-4000)}`);
    return (await rest.request('GET', '/health').catch(() => undefined))?.status === 200;
  };
  await until(isHealthy, { what: () => `the worker to start:\n${log().slice(-4000)}`, timeoutMs: 600_000 });

  const stop = (signal: NodeJS.Signals = 'SIGTERM'): Promise<void> => {
    child.kill(signal);
    return ended;
  };
  return { rest, pid: child.pid!, log, stop };
}
