/**
 * A real Kubernetes for tests, with the image of the current sources on its nodes.
 *
 * It is the cluster that KUBECONFIG names; without that variable, `local-cluster` starts one for the test. kind and k3d
 * get the image from an archive. For any other cluster, push the image yourself and name it in SKARAB_TEST_IMAGE.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { delimiter, join } from 'node:path';
import type { TestContext } from 'node:test';
import { requireThirdParty } from '../../interop/harness.ts';
import { builtImage, IMAGE_NAMES } from '../containers/image.ts';
import { until } from '../eventually.ts';
import { runProgram, type ToolResult } from '../kafka-jvm/jvm.ts';

const LOCAL_CLUSTER = join(import.meta.dirname, 'local-cluster');
/** This timeout only ends a test that hangs. */
export const PATIENCE_SECONDS = 600;

type Run = (command: readonly string[], input?: string) => Promise<ToolResult>;
type Local = (...args: readonly string[]) => Promise<string>;

function outputOf({ code, stdout, stderr }: ToolResult, command: readonly string[]): string {
  assert.equal(code, 0, `${command.join(' ')}\n${stdout}${stderr}`);
  return stdout;
}

/** A namespace for one test, which enforces the Pod Security level `restricted`. */
export class Kubernetes {
  readonly image = process.env['SKARAB_TEST_IMAGE'] ?? IMAGE_NAMES.default;
  readonly namespace = `test-${randomBytes(4).toString('hex')}`;
  /** Runs `local-cluster` with arguments such as `stop-node 2`; undefined for a cluster that KUBECONFIG names. */
  readonly local: Local | undefined;
  readonly #run: Run;

  private constructor({ run, local }: { run: Run; local?: Local }) {
    this.#run = run;
    this.local = local;
  }

  /**
   * Returns undefined if the test is skipped. A cluster that is started here has `nodeCount` nodes. All is removed when
   * the test ends.
   */
  static async start(t: TestContext, nodeCount = 1): Promise<Kubernetes | undefined> {
    const software = (await requireThirdParty(t, 'debian')) && (await requireThirdParty(t, 'kubernetes'));
    if (software === undefined) return undefined;
    const isGiven = process.env['KUBECONFIG'] !== undefined;
    const kubernetes = new Kubernetes(
      isGiven ? { run: await useGiven(software.kubernetes) } : await startLocal(t, software.kubernetes, nodeCount),
    );
    const { namespace } = kubernetes;
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
    await kubernetes.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace, labels } });
    if (isGiven) t.after(() => kubernetes.kubectl('delete', 'namespace', namespace, '--wait=false'));
    await kubernetes.untilNo(
      async () => (await kubernetes.attempt(['kubectl', 'get', 'serviceaccount/default'])).stderr || undefined,
    );
    return kubernetes;
  }

  /** Runs kubectl or helm in the namespace, and resolves also if that fails. */
  attempt([program, ...args]: readonly string[], input?: string): Promise<ToolResult> {
    return this.#run([program!, '--namespace', this.namespace, ...args], input);
  }

  /**
   * Like `attempt`, but returns the output.
   *
   * @throws after a failure, with the state and the logs of all pods.
   */
  async run(command: readonly string[], input?: string): Promise<string> {
    const result = await this.attempt(command, input);
    return outputOf(result.code === 0 ? result : { ...result, stderr: result.stderr + (await this.#state()) }, command);
  }

  kubectl(...args: readonly string[]): Promise<string> {
    return this.run(['kubectl', ...args]);
  }

  async apply(object: object): Promise<void> {
    await this.run(['kubectl', 'apply', '--filename=-'], JSON.stringify(object));
  }

  /** Starts the pod `client` from the image, with Secrets at /mnt/secrets/NAME. `shell` runs commands in it. */
  async startClient(secrets: readonly string[] = []): Promise<void> {
    const container = {
      name: 'client',
      image: this.image,
      command: ['sleep', '100000'],
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
      volumeMounts: secrets.map((name) => ({ name, mountPath: `/mnt/secrets/${name}` })),
    };
    const spec = {
      containers: [container],
      securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
      terminationGracePeriodSeconds: 1,
      volumes: secrets.map((name) => ({ name, secret: { secretName: name } })),
    };
    await this.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'client' }, spec });
    await this.kubectl('wait', '--for=condition=Ready', 'pod/client', `--timeout=${PATIENCE_SECONDS}s`);
  }

  shell(script: string): Promise<string> {
    return this.kubectl('exec', 'client', '--', 'bash', '-euo', 'pipefail', '-c', script);
  }

  /**
   * Waits until `problem` returns undefined.
   *
   * @throws the last problem, if that takes very long.
   */
  async untilNo(problem: () => Promise<string | undefined>): Promise<void> {
    let found: string | undefined;
    const isGone = async (): Promise<boolean> => {
      found = await problem();
      return found === undefined;
    };
    try {
      await until(isGone, { what: () => `the end of this problem: ${found}`, timeoutMs: PATIENCE_SECONDS * 1000 });
    } catch (cause) {
      throw new Error(`${cause}${await this.#state()}`, { cause });
    }
  }

  async #state(): Promise<string> {
    const pods = await this.attempt(['kubectl', 'get', 'pods']);
    const events = await this.attempt(['kubectl', 'get', 'events', '--field-selector=type=Warning']);
    const logs = await this.attempt(['kubectl', 'logs', '--selector=app.kubernetes.io/name', '--prefix', '--tail=20']);
    return `\n${pods.stdout}\n${events.stdout}\n${logs.stdout}`;
  }
}

function runner(prefix: readonly string[], env: Readonly<Record<string, string>>): Run {
  return (command, input = '') => {
    const [program, ...args] = [...prefix, ...command];
    return runProgram(program!, args, { env, input, timeoutMs: 2 * PATIENCE_SECONDS * 1000 });
  };
}

/**
 * Returns a function that runs commands with kubectl and helm on their PATH. `tools` is the field `kubernetes` of the
 * installed third-party software.
 */
export const withKubernetesTools = (tools: string): Run =>
  runner([], { PATH: `${process.env['PATH']}${delimiter}${join(tools, 'bin')}` });

async function useGiven(tools: string): Promise<Run> {
  const run = withKubernetesTools(tools);
  if (process.env['SKARAB_TEST_IMAGE'] !== undefined) return run;
  const output = async (...command: readonly string[]): Promise<string> => outputOf(await run(command), command);
  const context = (await output('kubectl', 'config', 'current-context')).trim();
  const [, kind, name] = /^(kind|k3d)-(.+)$/.exec(context) ?? [];
  assert.ok(name, `${context} is no cluster of kind or k3d; push the image, and name it in SKARAB_TEST_IMAGE`);
  if (kind === 'kind') await output('kind', 'load', 'image-archive', await builtImage(), '--name', name);
  else await output('k3d', 'image', 'import', await builtImage(), '--cluster', name);
  return run;
}

async function startLocal(t: TestContext, tools: string, nodeCount: number): Promise<{ run: Run; local: Local }> {
  // Use /var/tmp, because some file systems for /tmp cannot hold container layers.
  const env = { KUBE_TOOLS: tools, KUBE_STATE: `/var/tmp/skarab-kubernetes-${randomBytes(4).toString('hex')}` };
  const down = (): void => void spawnSync(LOCAL_CLUSTER, ['down'], { env: { ...process.env, ...env } });
  t.after(down);
  process.once('exit', down);
  const cluster = async (...args: readonly string[]) => outputOf(await runner([LOCAL_CLUSTER], env)(args), args);
  const archive = process.env['SKARAB_TEST_IMAGE'] === undefined ? await builtImage() : undefined;
  await cluster('up', String(nodeCount));
  if (archive !== undefined) await cluster('load', archive);
  return { run: runner([LOCAL_CLUSTER, 'run'], env), local: cluster };
}
