/**
 * A podman of the test's own, with Docker's API. Its images, networks and containers end with it; see podman-service.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { get } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../eventually.ts';
import { type RunOptions, runProgram, type ToolResult } from '../kafka-jvm/program.ts';

/** This timeout only ends a test that hangs. */
const TIMEOUT_MS = 300_000;
const HEALTH_INTERVAL_MS = 1000;

/**
 * Returns the standard output of a program.
 *
 * @throws AssertionError with all its output if it has failed.
 */
export function outputOf({ code, stdout, stderr }: ToolResult): string {
  assert.equal(code, 0, `exit code ${code}\n${stdout}${stderr}`);
  return stdout.trim();
}

export class Podman implements AsyncDisposable {
  readonly #directory = mkdtempSync(join(tmpdir(), 'podman-'));
  readonly #socket = join(this.#directory, 'podman.sock');
  readonly #service: ChildProcess;
  readonly #exited: Promise<unknown>;
  #isStopping = false;

  private constructor(options: readonly string[]) {
    const program = join(import.meta.dirname, 'podman-service');
    this.#service = spawn(program, [this.#directory, ...options], { stdio: ['pipe', 'ignore', 'pipe'] });
    this.#exited = once(this.#service, 'exit');
  }

  /** Starts podman, and loads these OCI archives. */
  static async start(archives: readonly string[], { sharesNetwork = false } = {}): Promise<Podman> {
    await using cleanUp = new AsyncDisposableStack();
    const podman = cleanUp.use(new Podman(sharesNetwork ? ['--share-network'] : []));
    let errors = '';
    podman.#service.stderr?.on('data', (chunk: Buffer) => {
      errors = `${errors}${chunk}`.slice(-4000);
    });
    await eventually(async () => podman.#service.exitCode ?? podman.#get('/version'));
    assert.equal(podman.#service.exitCode, null, `podman has not started: ${errors}`);
    for (const archive of archives) await podman.run('load', '--quiet', '--input', archive);
    void podman.#runHealthChecks();
    cleanUp.move();
    return podman;
  }

  /** The value of DOCKER_HOST. */
  get url(): string {
    return `unix://${this.#socket}`;
  }

  /** Runs a command of podman. */
  attempt(...args: readonly string[]): Promise<ToolResult> {
    return runProgram('podman', ['--url', this.url, ...args], { timeoutMs: TIMEOUT_MS });
  }

  /** Runs a command of podman that must succeed, and returns its output. */
  async run(...args: readonly string[]): Promise<string> {
    return outputOf(await this.attempt(...args));
  }

  /** Runs a program of this machine with access to the published ports, and with DOCKER_HOST set to this podman. */
  onHost(program: string, args: readonly string[], options: RunOptions = {}): Promise<ToolResult> {
    const pid = readFileSync(join(this.#directory, 'unshare.pid'), 'utf8').trim();
    const env = { DOCKER_HOST: this.url, ...options.env };
    return runProgram('nsenter', ['--target', pid, '--net', program, ...args], {
      timeoutMs: TIMEOUT_MS,
      ...options,
      env,
    });
  }

  /**
   * Resolves with a container's log once it matches.
   *
   * @throws AssertionError with the log if the container ends first.
   */
  async untilLogged(container: string, pattern: RegExp): Promise<string> {
    const log = await eventually(async () => {
      const { State } = (await this.#get(`/containers/${container}/json`)) as { State: { Running: boolean } };
      const { stdout, stderr } = await this.attempt('logs', container);
      if (State.Running) assert.match(stdout + stderr, pattern);
      return stdout + stderr;
    });
    assert.match(log, pattern);
    return log;
  }

  /** Sends SIGTERM, and returns the exit code. */
  async stop(container: string): Promise<number> {
    await this.run('stop', '--time', String(TIMEOUT_MS / 2000), container);
    return Number(await this.run('inspect', '--format', '{{.State.ExitCode}}', container));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopping = true;
    this.#service.stdin?.end();
    await this.#exited;
    await rm(this.#directory, { recursive: true, force: true });
  }

  /** Checks each container until it is healthy once. */
  async #runHealthChecks(): Promise<void> {
    const filters = encodeURIComponent(JSON.stringify({ health: ['starting'] }));
    while (!this.#isStopping) {
      try {
        const containers = (await this.#get(`/containers/json?filters=${filters}`)) as { Id: string }[];
        await Promise.all(containers.map(({ Id }) => this.#get(`/v4.0.0/libpod/containers/${Id}/healthcheck`)));
      } catch {
        // A container or podman itself has ended meanwhile.
      }
      await sleep(HEALTH_INTERVAL_MS, undefined, { ref: false });
    }
  }

  #get(path: string): Promise<unknown> {
    return new Promise((resolve, reject) => {
      get({ socketPath: this.#socket, path, agent: false }, (response) => resolve(json(response))).on('error', reject);
    });
  }
}
