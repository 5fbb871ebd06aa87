/**
 * One node of a server under test. It can be formatted, started, stopped, killed and restarted, and has a connection
 * for requests.
 */
import { existsSync, readdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import type { ClientConnection } from '@skarab/connections';
import { connect, FatalError } from '@skarab/load';
import { ServerProcess } from '../process/server-process.ts';
import { connectWhenReady } from '../wire/readiness.ts';
import type { NodeFiles } from './node-files.ts';
import { runCommand } from './program.ts';
import type { SystemUnderTest } from './system.ts';

const START_TIMEOUT_MS = 300_000;

export class ServerNode {
  readonly system: SystemUnderTest;
  readonly #files: NodeFiles;
  #process: ServerProcess | undefined;
  #client: ClientConnection | undefined;

  constructor(system: SystemUnderTest, files: NodeFiles) {
    this.system = system;
    this.#files = files;
  }

  get id(): number {
    return this.#files.id;
  }

  get address(): string {
    return `${this.#files.address.host}:${this.#files.address.port}`;
  }

  get dataDir(): string {
    return this.#files.dataDir;
  }

  get pid(): number {
    return this.#started.pid;
  }

  /** Time at which the process was spawned, as returned by `now()`. */
  get spawnedAtMs(): number {
    return this.#started.spawnedAtMs;
  }

  /** A connection for requests outside the measured load. Opened by `start`. */
  get client(): ClientConnection {
    if (this.#client === undefined) throw new Error(`${this.system.name} is not started`);
    return this.#client;
  }

  /** Returns true if the data directory has a partition of the topic, even one that is being deleted. */
  hasFilesOf(topic: string): boolean {
    const partition = new RegExp(`^${topic}-\\d+($|\\.)`);
    return existsSync(this.dataDir) && readdirSync(this.dataDir).some((name) => partition.test(name));
  }

  /** Opens another connection, which the caller must close. */
  connect(): Promise<ClientConnection> {
    return connect(this.#files.address);
  }

  async format(): Promise<void> {
    const command = this.system.formatCommand(this.#files);
    if (command !== undefined) await runCommand(command);
  }

  /**
   * Starts the node and resolves when it serves requests and its metadata has all `brokers`.
   *
   * @throws Error with the end of the node's log.
   */
  async start(brokers: number): Promise<void> {
    const server = new ServerProcess(this.system.startCommand(this.#files), this.#files.logFile);
    this.#process = server;
    const checkAlive = (): void => {
      if (server.hasEnded) throw new FatalError(`${this.system.name} exited during startup:\n${server.logTail()}`);
    };
    this.#client = await connectWhenReady(this.#files.address, { brokers, timeoutMs: START_TIMEOUT_MS, checkAlive });
  }

  /** Shuts the node down cleanly. Resolves with the elapsed milliseconds. */
  async stop(): Promise<number> {
    this.#client?.close();
    return (await this.#process?.stop()) ?? 0;
  }

  /** Sends SIGKILL. */
  async kill(): Promise<void> {
    await this.#process?.kill();
    this.#client?.close();
  }

  /** Kills the node and removes its directory. */
  async discard(): Promise<void> {
    await this.kill();
    await rm(this.#files.directory, { recursive: true, force: true, maxRetries: 3 });
  }

  get #started(): ServerProcess {
    if (this.#process === undefined) throw new Error(`${this.system.name} is not started`);
    return this.#process;
  }
}
