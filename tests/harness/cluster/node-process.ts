/**
 * One node of a cluster, as a child process that is started with its distribution's own scripts.
 *
 * A restarted node keeps its ports, its directory and its log file. The exit of the parent process kills it.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { createWriteStream, readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { NODE_ID_STEP } from '@skarab/config';
import { type Distribution, KafkaJvm, runProgram, writeProperties } from '../kafka-jvm/jvm.ts';
import { keepOutput } from '../logs.ts';

/** The properties of a node that stay the same across restarts. */
export interface NodeIdentity {
  readonly id: number;
  readonly distribution: Distribution;
  /** Port of the broker's listener; undefined without this role. */
  readonly port: number | undefined;
  /** Port of the controller's listener; undefined without this role. */
  readonly controllerPort: number | undefined;
  /** Makes the process a host with two nodes (`--nodes 2`), the second of which listens on this higher port. */
  readonly secondPort?: number | undefined;
  /** Directory of all files of the node. */
  readonly directory: string;
  readonly properties: Readonly<Record<string, string>>;
  /** Additional environment variables. */
  readonly env?: Readonly<Record<string, string>>;
}

const STARTED = '] Kafka Server started';
const HOST_STARTED = 'nodes of this host have started';
/** A node with thousands of partitions needs minutes on a busy machine. */
const START_TIMEOUT_MS = 180_000;
/** Twice the default of `request.timeout.ms`, which limits a controlled shutdown. */
const STOP_TIMEOUT_MS = 60_000;
/** JVM Kafka waits five minutes for a quorum that is gone. */
const JVM_STOP_TIMEOUT_MS = 30_000;

export class NodeProcess {
  readonly id: number;
  readonly port: number | undefined;
  readonly controllerPort: number | undefined;
  readonly dataDir: string;
  readonly logFile: string;
  readonly propertiesFile: string;
  readonly #identity: NodeIdentity;
  #distribution: Distribution;
  #child: ChildProcess | undefined;
  #ended: Promise<void> = Promise.resolve();
  /** True from the end of the start until a `kill`. Only then must the node shut down cleanly. */
  #isServing = false;

  constructor(identity: NodeIdentity) {
    this.#identity = identity;
    this.#distribution = identity.distribution;
    this.id = identity.id;
    this.port = identity.port;
    this.controllerPort = identity.controllerPort;
    this.dataDir = join(identity.directory, 'data');
    this.logFile = join(identity.directory, 'server.log');
    this.propertiesFile = join(identity.directory, 'server.properties');
  }

  /** The ports of the brokers in this process, by ID. */
  get brokerPorts(): [number, number][] {
    const ports = [this.port, this.#identity.secondPort].filter((port) => port !== undefined);
    return ports.map((port, index) => [this.id + index * NODE_ID_STEP, port]);
  }

  /** Undefined if the node is not running. */
  get pid(): number | undefined {
    return this.#child?.pid;
  }

  get isRunning(): boolean {
    return this.#child !== undefined;
  }

  /**
   * Formats the data directory.
   *
   * @throws Error with the tool's output.
   */
  async format(args: readonly string[]): Promise<void> {
    const { properties } = this.#identity;
    await writeProperties(this.propertiesFile, { 'log.dirs': this.dataDir, ...properties });
    const command = ['format', '-c', this.propertiesFile, ...args];
    const { code, stdout, stderr } = await runProgram(this.#distribution.bin('kafka-storage'), command, {});
    if (code !== 0) throw new Error(`kafka-storage format failed:\n${stdout}${stderr}`);
  }

  /**
   * Starts the node and resolves once it accepts requests.
   *
   * @throws Error with the end of its log if the start fails.
   */
  async start(): Promise<void> {
    const { started } = this.launch();
    if (await started) return;
    const log = await readFile(this.logFile, 'utf8');
    throw new Error(`node ${this.id} did not start:\n${log.slice(-4000)}`);
  }

  /**
   * Starts the process without waiting. `started` resolves to false if the node exits or times out before it accepts
   * requests.
   */
  launch(): { readonly started: Promise<boolean> } {
    if (this.#child !== undefined) throw new Error(`node ${this.id} is already running`);
    const { secondPort } = this.#identity;
    const startedText = secondPort === undefined ? STARTED : HOST_STARTED;

    const child = spawn(this.#distribution.bin('kafka-server-start'), [this.propertiesFile], {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: {
        KAFKA_HEAP_OPTS: '-Xmx384M -Xms128M',
        KAFKA_JVM_PERFORMANCE_OPTS: '-XX:+UseSerialGC -XX:TieredStopAtLevel=1',
        ...process.env,
        ...this.#identity.env,
        ...(secondPort !== undefined && { SKARAB_NODES: '2', SKARAB_PORT_STEP: String(secondPort - this.port!) }),
      },
    });

    keepOutput(`node-${this.id}`, child);
    this.#child = child;
    this.#isServing = false;

    const killNow = (): void => {
      child.kill('SIGKILL');
    };

    process.once('exit', killNow);
    const log = createWriteStream(this.logFile, { flags: 'a' });
    const { promise: started, resolve } = Promise.withResolvers<boolean>();
    const timer = setTimeout(() => resolve(false), START_TIMEOUT_MS);
    let seen = '';

    const onData = (chunk: Buffer): void => {
      log.write(chunk);
      if (seen.includes(startedText)) return;
      seen = (seen + chunk.toString()).slice(-8192);
      if (!seen.includes(startedText)) return;
      this.#isServing = true;
      resolve(true);
    };

    child.stdout.on('data', onData);
    child.stderr.on('data', onData);
    this.#ended = new Promise((end) => {
      child.once('close', (code, signal) => {
        clearTimeout(timer);
        log.write(`[process ended: ${signal ?? `exit code ${code}`}]\n`);
        process.off('exit', killNow);
        this.#child = undefined;
        log.end(() => {
          resolve(false);
          end();
        });
      });
    });
    started.finally(() => clearTimeout(timer));
    return { started };
  }

  /** Kills the process with SIGKILL; resolves once it has exited. */
  kill(): Promise<void> {
    this.#isServing = false;
    this.#child?.kill('SIGKILL');
    return this.#ended;
  }

  /**
   * Shuts the node down cleanly, and resolves once the process has exited. A process that hangs is killed.
   *
   * @throws If a node of Skarab that had started does not exit with code 0.
   */
  async stop(timeoutMs = STOP_TIMEOUT_MS): Promise<void> {
    const child = this.#child;
    if (child === undefined) return this.#ended;
    const isJvm = this.#distribution instanceof KafkaJvm;
    const wasServing = this.#isServing;

    child.kill('SIGTERM');
    const timer = setTimeout(() => child.kill('SIGKILL'), isJvm ? JVM_STOP_TIMEOUT_MS : timeoutMs);
    await this.#ended;
    clearTimeout(timer);

    if (isJvm || !wasServing || !this.#isServing || child.exitCode === 0) return;
    const log = await readFile(this.logFile, 'utf8');
    throw new Error(`node ${this.id} did not shut down cleanly:\n${log.slice(-4000)}`);
  }

  /**
   * Shuts the node down cleanly and starts another distribution with the same configuration and files.
   *
   * @throws the same errors as `start`.
   */
  async replaceWith(distribution: Distribution): Promise<void> {
    await this.stop();
    this.#distribution = distribution;
    await this.start();
  }

  /** Suspends the process until `resume`; its connections stay open. */
  pause(): void {
    this.#signalAll('SIGSTOP');
  }

  resume(): void {
    this.#signalAll('SIGCONT');
  }

  /**
   * Signals the process and its children, because a host has a process for each node. Only Linux can list the children.
   */
  #signalAll(signal: NodeJS.Signals): void {
    const { pid } = this;
    this.#child?.kill(signal);
    if (pid === undefined || this.#identity.secondPort === undefined) return;
    for (const child of readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [])
      process.kill(Number(child), signal);
  }
}
