/** Installs the charts of the current sources. */
import type { TestContext } from 'node:test';
import { buildCharts } from '../../../tools/release/charts/charts.ts';
import { scratchDirectory } from '../../interop/harness.ts';
import { eventually } from '../eventually.ts';
import type { ToolResult } from '../kafka-jvm/jvm.ts';
import { type Kubernetes, PATIENCE_SECONDS } from './kubernetes.ts';

/** Each release has the name of its chart. */
export class Helm {
  readonly #kubernetes: Kubernetes;
  readonly #charts: ReadonlyMap<string, string>;

  private constructor(kubernetes: Kubernetes, charts: ReadonlyMap<string, string>) {
    this.#kubernetes = kubernetes;
    this.#charts = charts;
  }

  static async on(t: TestContext, kubernetes: Kubernetes): Promise<Helm> {
    return new Helm(kubernetes, await buildCharts(await scratchDirectory(t)));
  }

  /** The charts of a cluster and its services. */
  get chartNames(): string[] {
    return [...this.#charts.keys()].filter((name) => !name.startsWith('skarab-operator'));
  }

  /** Installs or upgrades a release, and waits until all its pods are new and ready. */
  async apply(chart: string, values: object = {}): Promise<void> {
    await this.#kubernetes.run(...this.#upgrade(chart, values));
    const workload = `${chart === 'skarab' ? 'statefulset' : 'deployment'}/${chart}`;
    await this.#kubernetes.kubectl('rollout', 'status', workload, `--timeout=${PATIENCE_SECONDS}s`);
  }

  /** Installs or upgrades the operator's CRDs, and waits until they are served. */
  async applyCrds(...options: readonly string[]): Promise<void> {
    const chart = 'skarab-operator-crds';
    await this.#kubernetes.run(['helm', 'upgrade', '--install', chart, this.#charts.get(chart)!, ...options]);
    // `kubectl wait` fails at once for a CRD that has no conditions yet.
    await eventually(() => this.#kubernetes.kubectl('wait', '--for=condition=Established', 'crd', '--all'));
  }

  /** Like `apply`, but does not wait, and resolves also if Helm refuses. */
  attempt(chart: string, values: object): Promise<ToolResult> {
    return this.#kubernetes.attempt(...this.#upgrade(chart, values));
  }

  /** Waits until the pods have gone too. */
  async uninstall(...charts: readonly string[]): Promise<void> {
    await this.#kubernetes.run(['helm', 'uninstall', ...charts]);
    const selector = `--selector=app.kubernetes.io/instance in (${charts})`;
    await this.#kubernetes.untilNo(async () => (await this.#kubernetes.kubectl('get', 'pods', selector)) || undefined);
  }

  #upgrade(chart: string, values: object): [string[], string] {
    const [, repository, tag] = /^(.+):([^:]+)$/.exec(this.#kubernetes.image)!;
    const { config = {} } = values as { config?: object };
    const login = chart === 'skarab-console' && { config: { 'allow.anonymous': true, ...config } };
    const all = { image: { repository, tag }, resources: { requests: { cpu: '10m' } }, ...values, ...login };
    return [['helm', 'upgrade', '--install', chart, this.#charts.get(chart)!, '--values=-'], JSON.stringify(all)];
  }
}
