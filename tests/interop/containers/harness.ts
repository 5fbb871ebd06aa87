/** Starts podman with our images, and runs Compose files and a third-party client against it. */
import assert from 'node:assert/strict';
import { chmodSync, cpSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { builtImage, IMAGE_NAMES } from '../../harness/containers/image.ts';
import { outputOf, Podman } from '../../harness/containers/podman.ts';
import { eventually } from '../../harness/eventually.ts';
import { requireThirdParty, scratchDirectory } from '../harness.ts';

export const IMAGE = IMAGE_NAMES.default;
export const STARTED = /Kafka Server started/;

/** Returns a podman with the default image, which ends with the test. Returns undefined if the test is skipped. */
export async function startPodman(t: TestContext): Promise<Podman | undefined> {
  for (const what of ['podman', 'debian', 'kcat'] as const) if (!(await requireThirdParty(t, what))) return undefined;
  if (process.getuid?.() !== 0) {
    assert.notEqual(process.env['CI'], 'true', 'the tests of images need root');
    return void t.skip('the tests of images need root');
  }
  const podman = await Podman.start([await builtImage()]);
  t.after(() => podman[Symbol.asyncDispose]());
  return podman;
}

/** Returns a temporary directory that the user of a container can read. */
export async function sharedDirectory(t: TestContext): Promise<string> {
  const directory = await scratchDirectory(t);
  chmodSync(directory, 0o755);
  return directory;
}

/** kcat on the host, with the options that reach a cluster. */
export class HostClient {
  readonly #podman: Podman;
  readonly #options: readonly string[];

  constructor(podman: Podman, bootstrap: string, properties: Readonly<Record<string, string>> = {}) {
    this.#podman = podman;
    this.#options = ['-b', bootstrap, ...Object.entries(properties).flatMap((pair) => ['-X', pair.join('=')])];
  }

  /** Returns the description of brokers and topics. */
  async metadata(): Promise<string> {
    return outputOf(await this.#podman.onHost('kcat', [...this.#options, '-L']));
  }

  async untilBrokers(count: number): Promise<void> {
    await eventually(async () => assert.match(await this.metadata(), new RegExp(` ${count} brokers:`)));
  }

  async produce(topic: string, value: string): Promise<void> {
    outputOf(await this.#podman.onHost('kcat', [...this.#options, '-P', '-t', topic], { input: `${value}\n` }));
  }

  /** Returns the value of the topic's first record. */
  async first(topic: string): Promise<string> {
    return outputOf(await this.#podman.onHost('kcat', [...this.#options, '-C', '-t', topic, '-c', '1', '-q']));
  }

  async assertRoundTrip(topic = 'greetings'): Promise<void> {
    await this.produce(topic, 'hello');
    assert.equal(await this.first(topic), 'hello');
  }
}

export interface ComposeProject {
  /** A copy of the project's directory. */
  readonly directory: string;
  /** Runs a command of Docker Compose that must succeed, and returns its output. A failure includes the logs. */
  compose(...args: readonly string[]): Promise<string>;
}

/** Returns a project whose containers and volumes end with the test. Returns undefined if the test is skipped. */
export async function openProject(
  t: TestContext,
  podman: Podman,
  source: string,
  env: Readonly<Record<string, string>> = {},
): Promise<ComposeProject | undefined> {
  const software = await requireThirdParty(t, 'compose');
  if (software === undefined) return undefined;
  const attempt = (...args: readonly string[]) => podman.onHost(software.compose, args, { cwd: directory, env });

  // Hooks run in order, and this one needs the directory.
  t.after(async () => void outputOf(await attempt('down', '--volumes', '--timeout', '0')));
  const directory = await sharedDirectory(t);
  cpSync(source, directory, { recursive: true });

  const compose = async (...args: readonly string[]): Promise<string> => {
    const result = await attempt(...args);
    if (result.code !== 0) t.diagnostic((await attempt('logs', '--tail', '30')).stdout);
    return outputOf(result);
  };
  return { directory, compose };
}
