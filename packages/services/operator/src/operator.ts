/**
 * The operator process: it waits to be elected leader, and then reconciles resources until it is closed or loses the
 * Lease.
 */
import { type Clock, type Logger, type Random, silentLogger, systemClock, systemRandom } from '@skarab/base';
import { HttpServer, healthRoutes } from '@skarab/http';
import { HttpClient } from '@skarab/http-client';
import { MetricsRegistry } from '@skarab/telemetry';
import { CONTROLLERS } from './controllers/controllers.ts';
import type { Installation } from './core/installation.ts';
import type { KubeObject } from './core/objects.ts';
import { CachedClient } from './host/cached-client.ts';
import type { ClusterConnections } from './host/cluster-connection.ts';
import type { Controller } from './host/controller.ts';
import { ControllerManager } from './host/controller-manager.ts';
import { type ConnectionContext, TlsConnections } from './host/kafka/tls-connections.ts';
import type { KubernetesApi } from './host/kubernetes-api.ts';
import { LEASE_NAME, LeaderElector } from './host/leader-election.ts';
import { Pki } from './host/pki.ts';
import { countReconciliation, registerResourceMetrics } from './host/resource-metrics.ts';

export interface OperatorOptions {
  readonly api: KubernetesApi;
  readonly installation: Installation;
  /** The namespaces to watch. An empty list means all namespaces. */
  readonly namespaces: readonly string[];
  /**
   * This replica's name for leader election, such as its pod name. Without it, there is no election, and this must be
   * the only operator.
   */
  readonly name?: string | undefined;
  /** The address on which to serve /metrics, /healthz and /readyz. By default, no port is opened. */
  readonly address?: { readonly host: string; readonly port: number } | undefined;
  readonly logger?: Logger;
  /** This option and the following ones are for tests and the simulator. */
  readonly clock?: Clock;
  readonly random?: Random;
  readonly keyType?: 'rsa' | 'ec';
  readonly controllers?: readonly Controller[];
  readonly request?: HttpClient['request'];
  readonly connect?: (context: ConnectionContext) => ClusterConnections;
}

/** The labels by which the generated NetworkPolicies recognize the operator's pods. The Helm chart sets them. */
export const POD_LABELS = { 'app.kubernetes.io/name': 'skarab-operator' };

export class Operator implements AsyncDisposable {
  /** Rejects when the Lease is lost. The process must then exit, because another replica takes over. */
  readonly failed: Promise<never>;
  readonly metrics = new MetricsRegistry();
  readonly #stop = new AbortController();
  readonly #manager: ControllerManager;
  readonly #connections: ClusterConnections;
  readonly #lease: LeaderElector | undefined;
  readonly #http: HttpServer | undefined;
  readonly #running: Promise<void>;
  #state: 'waiting' | 'listing' | 'working' = 'waiting';

  private constructor(options: OperatorOptions) {
    const {
      api,
      installation,
      name,
      address,
      controllers = CONTROLLERS,
      connect = (context) => new TlsConnections(context),
    } = options;
    const { clock = systemClock, random = systemRandom, logger = silentLogger } = options;
    const { promise, reject } = Promise.withResolvers<never>();
    promise.catch(() => {});
    this.failed = promise;

    const base = { api, clock, logger, signal: this.#stop.signal };
    const context = {
      ...base,
      random,
      installation,
      objects: new CachedClient(base, options.namespaces),
      request: options.request ?? new HttpClient({ timeoutMs: 30_000, maxResponseBytes: 4 << 20 }).request,
      pki: new Pki(clock, random, options.keyType),
    };

    const { metrics } = this;
    metrics.gauge('skarab_operator_leader', 'Whether this replica is the leader, and reconciles resources.', () =>
      Number(this.#state === 'working'),
    );

    const onReconciled = (resource: KubeObject, hasFailed: boolean): void =>
      countReconciliation(metrics, resource, hasFailed);
    registerResourceMetrics(metrics, context.objects, () => (this.#state === 'working' ? this.#manager.served() : []));

    this.#connections = connect(context);
    this.#manager = new ControllerManager(controllers, { ...context, connections: this.#connections, onReconciled });
    const routes = healthRoutes(
      metrics,
      () => (this.#state === 'listing' ? 'the operator is listing its objects' : undefined),
      clock,
    );
    this.#http = address && new HttpServer({ ...address, routes, metrics, clock, logger });

    const work = (): void => {
      logger.info({}, 'Elected as leader; starting to reconcile resources');
      this.#state = 'listing';
      void this.#manager.start().then(() => {
        this.#state = 'working';
      });
    };

    const lose = (): void => {
      this.#stop.abort();
      reject(new Error('The leader election Lease could not be renewed, so another replica may have taken over'));
    };

    const identity = `${name}_${Buffer.from(random.bytes(4)).toString('hex')}`;
    this.#lease =
      name === undefined
        ? undefined
        : new LeaderElector({ namespace: installation.namespace, name: LEASE_NAME, identity }, base);
    this.#running = this.#lease?.run(work, lose) ?? Promise.resolve(work());
  }

  /** @throws TransportError LISTEN if the metrics port cannot be opened. */
  static async start(options: OperatorOptions): Promise<Operator> {
    const operator = new Operator(options);
    await operator.#http?.start();
    return operator;
  }

  /** Stops the running reconciliations at their next step, and releases the Lease. */
  async close(): Promise<void> {
    const hasWorked = this.#lease !== undefined && this.#state === 'working' && !this.#stop.signal.aborted;
    this.#stop.abort();
    await Promise.all([this.#connections.close(), this.#manager.close(), this.#running, this.#http?.stop(0)]);
    if (hasWorked) await this.#manager.leave();
    await this.#lease?.release();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
