/**
 * Runs a single Kafka node, both broker and controller, as a child process that is started with its distribution's own
 * scripts.
 *
 * The node uses free ports. Another process may take one of them before the node binds it; the start is then retried
 * with other ports. The exit of the parent process kills the node.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { createWriteStream } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { keepOutput } from '../logs.ts';
import { freePorts } from '../ports.ts';
import { runProgram, writeProperties } from './program.ts';

export interface StartBrokerOptions {
  /** Overrides the default configuration of a small single node. */
  readonly properties?: Readonly<Record<string, string>>;
  /** More listeners on free ports of 127.0.0.1, by name. `properties` must map them to their security protocols. */
  readonly listeners?: Readonly<Record<string, { readonly advertisedHost: string }>>;
  /** Log directory, which is kept after the stop. Default: a temporary directory. */
  readonly dataDir?: string;
  /** Additional environment variables. */
  readonly env?: Readonly<Record<string, string>>;
  /** Whether to format the log directory first, or the arguments for `kafka-storage format`. Default: true. */
  readonly format?: boolean | readonly string[];
}

/** The scripts of Kafka or of Skarab. */
export interface Distribution {
  /** Returns the path of a script, such as `bin('kafka-storage')`. */
  bin(name: string): string;
}

export interface BrokerProcess {
  readonly bootstrapServers: string;
  readonly port: number;
  readonly controllerPort: number;
  /** The ports of the option `listeners`, by name. */
  readonly listenerPorts: Readonly<Record<string, number>>;
  readonly pid: number;
  readonly dataDir: string;
  /** The server.properties file of the node. */
  readonly propertiesFile: string;
  readonly logFile: string;
  /** Shuts the broker down cleanly (SIGTERM) and removes temporary files. */
  stop(): Promise<void>;
  /** Kills the broker (SIGKILL) and removes temporary files. */
  kill(): Promise<void>;
}

const STARTED = '] Kafka Server started';
const START_TIMEOUT_MS = 60_000;
const STOP_TIMEOUT_MS = 120_000;

/**
 * Starts a broker and resolves once it accepts requests.
 *
 * @throws Error with the end of its log if the start fails.
 */
export async function startBrokerProcess(
  distribution: Distribution,
  options: StartBrokerOptions,
): Promise<BrokerProcess> {
  const workDir = await mkdtemp(join(tmpdir(), 'kafka-jvm-'));
  const dataDir = options.dataDir ?? join(workDir, 'data');

  try {
    let formatted = options.format === false;

    for (let attempt = 1; ; attempt++) {
      const listeners = Object.entries(options.listeners ?? {});
      const [port, controllerPort, ...more] = (await freePorts(2 + listeners.length)) as [number, number, ...number[]];
      const listenerPorts = Object.fromEntries(listeners.map(([name], i) => [name, more[i]!]));
      const defaults = singleNode(port, controllerPort, dataDir);
      for (const [name, { advertisedHost }] of listeners) {
        defaults['listeners'] += `,${name}://127.0.0.1:${listenerPorts[name]}`;
        defaults['advertised.listeners'] += `,${name}://${advertisedHost}:${listenerPorts[name]}`;
      }

      const properties = { ...defaults, ...options.properties };
      const propertiesFile = await writeProperties(join(workDir, 'server.properties'), properties);
      if (!formatted) await format(distribution, propertiesFile, options.format);
      formatted = true;
      const logFile = join(workDir, `server-${attempt}.log`);
      const child = await startProcess(distribution, propertiesFile, logFile, options.env);
      if (child !== undefined)
        return handle(child, { port, controllerPort, listenerPorts, dataDir, propertiesFile, logFile, workDir });

      const log = await readFile(logFile, 'utf8');
      if (attempt === 3 || !log.includes('Address already in use'))
        throw new Error(`the broker did not start:\n${log.slice(-4000)}`);
    }
  } catch (error) {
    await rm(workDir, { recursive: true, force: true });
    throw error;
  }
}

function singleNode(port: number, controllerPort: number, dataDir: string): Record<string, string> {
  return {
    'process.roles': 'broker,controller',
    'node.id': '1',
    'controller.quorum.bootstrap.servers': `127.0.0.1:${controllerPort}`,
    listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
    'advertised.listeners': `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
    'controller.listener.names': 'CONTROLLER',
    'inter.broker.listener.name': 'PLAINTEXT',
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
    'log.dirs': dataDir,
    'offsets.topic.replication.factor': '1',
    'offsets.topic.num.partitions': '4',
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
    'transaction.state.log.num.partitions': '4',
    'share.coordinator.state.topic.replication.factor': '1',
    'share.coordinator.state.topic.min.isr': '1',
    'share.coordinator.state.topic.num.partitions': '4',
    'group.initial.rebalance.delay.ms': '0',
    'log.cleaner.dedupe.buffer.size': '4194304',
  };
}

async function format(
  distribution: Distribution,
  propertiesFile: string,
  wanted: StartBrokerOptions['format'],
): Promise<void> {
  const args = Array.isArray(wanted) ? (wanted as readonly string[]) : ['-t', '5L6g3nShT-eMCtK--X86sw', '--standalone'];
  const { code, stdout, stderr } = await runProgram(
    distribution.bin('kafka-storage'),
    ['format', '-c', propertiesFile, ...args],
    {},
  );
  if (code !== 0) throw new Error(`kafka-storage format failed:\n${stdout}${stderr}`);
}

/** Resolves with the process once the broker accepts requests, or with undefined if it exits before that. */
function startProcess(
  distribution: Distribution,
  propertiesFile: string,
  logFile: string,
  env: StartBrokerOptions['env'],
): Promise<ChildProcess | undefined> {
  const child = spawn(distribution.bin('kafka-server-start'), [propertiesFile], {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: {
      KAFKA_HEAP_OPTS: '-Xmx384M -Xms128M',
      KAFKA_JVM_PERFORMANCE_OPTS: '-XX:+UseSerialGC -XX:TieredStopAtLevel=1',
      ...process.env,
      ...env,
    },
  });
  keepOutput('broker', child);
  const log = createWriteStream(logFile);

  return new Promise((resolve, reject) => {
    let seen = '';
    const timer = setTimeout(() => {
      child.kill('SIGKILL');
      reject(new Error(`the broker did not start in ${START_TIMEOUT_MS} ms:\n${seen.slice(-4000)}`));
    }, START_TIMEOUT_MS);

    const settle = (result: ChildProcess | undefined): void => {
      clearTimeout(timer);
      resolve(result);
    };

    const onData = (chunk: Buffer): void => {
      log.write(chunk);
      if (child.exitCode !== null || seen.includes(STARTED)) return;
      seen += chunk.toString();
      if (seen.includes(STARTED)) settle(child);
    };

    child.stdout.on('data', onData);
    child.stderr.on('data', onData);
    child.on('error', reject);
    child.on('close', () => log.end(() => settle(undefined)));
  });
}

interface BrokerFiles {
  readonly port: number;
  readonly controllerPort: number;
  readonly listenerPorts: Readonly<Record<string, number>>;
  readonly dataDir: string;
  readonly propertiesFile: string;
  readonly logFile: string;
  readonly workDir: string;
}

function handle(child: ChildProcess, files: BrokerFiles): BrokerProcess {
  const { workDir, ...shown } = files;
  const ended = new Promise<void>((resolve) => {
    if (child.exitCode !== null || child.signalCode !== null) resolve();
    else child.once('close', () => resolve());
  });

  const killNow = (): void => {
    child.kill('SIGKILL');
  };
  process.once('exit', killNow);

  const end = async (signal: NodeJS.Signals): Promise<void> => {
    child.kill(signal);
    let hasHung = false;
    const timer = setTimeout(() => {
      hasHung = true;
      killNow();
    }, STOP_TIMEOUT_MS);
    await ended;
    clearTimeout(timer);
    process.off('exit', killNow);
    if (hasHung) throw new Error(`the broker did not stop in ${STOP_TIMEOUT_MS} ms; its log is ${files.logFile}`);
    await rm(workDir, { recursive: true, force: true });
  };

  return {
    ...shown,
    bootstrapServers: `127.0.0.1:${files.port}`,
    pid: child.pid ?? -1,
    stop: () => end('SIGTERM'),
    kill: () => end('SIGKILL'),
  };
}
