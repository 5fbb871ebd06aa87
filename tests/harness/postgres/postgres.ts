/**
 * Runs a real PostgreSQL on a free port, with `wal_level=logical`. The user `postgres` needs no password. The exit of
 * the parent process ends it.
 */
import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { chown, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { promisify } from 'node:util';
import pg from 'pg';
import { requireThirdParty } from '../../interop/harness.ts';
import { until } from '../eventually.ts';
import { freePort } from '../ports.ts';

/** The PostgreSQL versions to test: that of Debian 12, and the newest one. */
export const POSTGRES_VERSIONS = ['15', 'newest'] as const;

export interface PostgresOptions {
  /** Default: 15. */
  readonly version?: (typeof POSTGRES_VERSIONS)[number];
  /** Parameters of the server, such as `{ wal_sender_timeout: '2s' }`. */
  readonly parameters?: Readonly<Record<string, string>>;
  /** Files for the data directory by their names, such as `server.key` or `pg_hba.conf`. */
  readonly files?: Readonly<Record<string, string>>;
  /** Starts a standby of that server instead of an empty one. It uses the physical slot `standby`. */
  readonly standbyOf?: Postgres;
}

const NOBODY = 65534;
const isRoot = process.getuid?.() === 0;
/**
 * PostgreSQL refuses to run as root. This runs it as `nobody` but keeps root's file access, because its programs may be
 * in root's home directory.
 */
const AS_NOBODY = [
  'setpriv',
  `--reuid=${NOBODY}`,
  `--regid=${NOBODY}`,
  '--clear-groups',
  '--inh-caps=+dac_override',
  '--ambient-caps=+dac_override',
  '--securebits=+no_setuid_fixup',
];

const DEFAULTS = {
  listen_addresses: '127.0.0.1',
  unix_socket_directories: '',
  wal_level: 'logical',
  fsync: 'off',
  autovacuum: 'off',
  shared_buffers: '32MB',
  max_replication_slots: '40',
  max_wal_senders: '40',
  max_connections: '200',
};

export class Postgres implements AsyncDisposable {
  readonly port: number;
  readonly #bin: string;
  readonly #directory: string;
  readonly #options: PostgresOptions;
  #child: ChildProcess | undefined;
  #ended: Promise<unknown> = Promise.resolve();

  private constructor(bin: string, directory: string, port: number, options: PostgresOptions) {
    this.#bin = bin;
    this.#directory = directory;
    this.port = port;
    this.#options = options;
  }

  /** Creates and starts a server with the programs in the directory `bin`. */
  static async create(bin: string, options: PostgresOptions = {}): Promise<Postgres> {
    const directory = await mkdtemp(join(tmpdir(), 'postgres-'));
    if (isRoot) await chown(directory, NOBODY, NOBODY);
    const server = new Postgres(bin, directory, await freePort(), options);
    const common = ['-D', server.#data, '-U', 'postgres', '--no-sync'];
    if (options.standbyOf === undefined)
      await server.#run('initdb', [...common, '-A', 'trust', '-E', 'UTF8', '--locale=C']);
    else {
      const primary = `host=127.0.0.1 port=${options.standbyOf.port} dbname=postgres`;
      await server.#run('pg_basebackup', [...common, '-d', primary, '-R', '-C', '-S', 'standby', '-c', 'fast']);
    }
    for (const [name, text] of Object.entries(options.files ?? {})) {
      await writeFile(join(server.#data, name), text, { mode: 0o600 });
      if (isRoot) await chown(join(server.#data, name), NOBODY, NOBODY);
    }
    await server.start();
    return server;
  }

  /**
   * Starts the server again, on the same port and with any `changed` parameters, and resolves once it accepts
   * connections.
   *
   * @throws Error with its log if it exits.
   */
  async start(changed: Readonly<Record<string, string>> = {}): Promise<void> {
    const parameters = Object.entries({ ...DEFAULTS, ...this.#options.parameters, ...changed, port: this.port });
    const [program, ...args] = this.#command('postgres', [
      ...['-D', this.#data],
      ...parameters.flatMap(([name, value]) => ['-c', `${name}=${value}`]),
    ]);
    const output = openSync(join(this.#directory, 'log'), 'a');
    const child = spawn(program!, args, { stdio: ['ignore', output, output], cwd: this.#directory });
    closeSync(output);

    const quit = (): void => void child.kill('SIGQUIT');
    process.once('exit', quit);
    this.#child = child;
    this.#ended = once(child, 'close').then(() => {
      process.off('exit', quit);
      this.#child = undefined;
    });

    await until(() => {
      if (this.#child === undefined) throw new Error(`PostgreSQL did not start:\n${this.log().slice(-4000)}`);
      return this.query('select 1').catch(() => undefined);
    }, 'PostgreSQL to accept connections');
  }

  /** Shuts the server down as `pg_ctl stop -m fast` does. */
  async stop(): Promise<void> {
    this.#child?.kill('SIGINT');
    await this.#ended;
  }

  /** Copies the data directory during a restart. Returns a function that restarts the server with that copy. */
  async takeDiskSnapshot(): Promise<() => Promise<void>> {
    const whileStopped = async (from: string, to: string): Promise<void> => {
      await this.stop();
      await rm(to, { recursive: true, force: true });
      execFileSync('cp', ['-a', from, to]);
      await this.start();
    };
    await whileStopped(this.#data, `${this.#data}.copy`);
    return () => whileStopped(`${this.#data}.copy`, this.#data);
  }

  /** Sends SIGKILL to all processes of the server, and resolves when they are gone. */
  async kill(): Promise<void> {
    const child = this.#child;
    if (child === undefined) return;
    // A stopped postmaster starts no more processes, and does not notice that the others end.
    child.kill('SIGSTOP');
    const { stdout } = await promisify(execFile)('pgrep', ['-P', String(child.pid)]);
    const pids = stdout.trim().split('\n');
    for (const pid of pids) process.kill(Number(pid), 'SIGKILL');
    await until(async () => !(await isAnyAlive(pids)));
    child.kill('SIGKILL');
    await this.#ended;
  }

  /** Opens a session, which the caller ends. */
  async connect(database = 'postgres'): Promise<pg.Client> {
    const client = new pg.Client({ host: '127.0.0.1', port: this.port, user: 'postgres', database });
    client.on('error', () => {});
    await client.connect();
    return client;
  }

  /**
   * Runs statements in a new session, and returns the rows of the last. Several statements in one string form one
   * transaction.
   */
  // biome-ignore lint/suspicious/noExplicitAny: tests read rows of every shape.
  async query(sql: string | readonly string[], database = 'postgres'): Promise<any[]> {
    const client = await this.connect(database);
    try {
      let rows: unknown[] = [];
      for (const text of [sql].flat()) rows = [await client.query(text)].flat().at(-1)!.rows;
      return rows;
    } finally {
      await client.end();
    }
  }

  /** Returns what the server has logged. */
  log(): string {
    return readFileSync(join(this.#directory, 'log'), 'utf8');
  }

  /** Ends the server and deletes its data. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#child?.kill('SIGQUIT');
    await this.#ended;
    await rm(this.#directory, { recursive: true, force: true, maxRetries: 5 });
  }

  get #data(): string {
    return join(this.#directory, 'data');
  }

  #command(program: string, args: readonly string[]): string[] {
    return [...(isRoot ? AS_NOBODY : []), join(this.#bin, program), ...args];
  }

  async #run(name: string, args: readonly string[]): Promise<void> {
    const [program, ...rest] = this.#command(name, args);
    await promisify(execFile)(program!, rest, { cwd: this.#directory });
  }
}

async function isAnyAlive(pids: readonly string[]): Promise<boolean> {
  const { stdout } = await promisify(execFile)('ps', ['-o', 'stat=', '-p', pids.join(',')]).catch(() => ({
    stdout: '',
  }));
  return /^\s*[^Z\s]/m.test(stdout);
}

/**
 * Starts a server that ends with the test. If PostgreSQL is not installed, skips the test and returns undefined.
 *
 * @throws Error if CI=true.
 */
export async function startPostgres(t: TestContext, options: PostgresOptions = {}): Promise<Postgres | undefined> {
  const isNewest = options.version === 'newest';
  const software = await requireThirdParty(t, isNewest ? 'postgres-newest' : 'postgres-15');
  if (software === undefined) return undefined;
  const server = await Postgres.create(isNewest ? software.postgresNewest : software.postgres15, options);
  t.after(() => server[Symbol.asyncDispose]());
  return server;
}
