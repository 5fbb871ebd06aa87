/** Runs one Kafka Connect worker for each replication flow in an `mm2.properties` file. */
import { hostname } from 'node:os';
import { randomUuid, silentLogger, systemClock, systemRandom, withDeadline } from '@skarab/base';
import { Kafka } from '@skarab/client';
import {
  ConnectError,
  ConnectWorker,
  type Herder,
  knownToClients,
  type LeaderPort,
  parseWorkerOptions,
  serviceCode,
} from '@skarab/connect';
import { clientProperties, sourceSettings } from '@skarab/connect-mirror/flow';
import { type Properties, readSettings } from '@skarab/connector';
import { KafkaHealth } from '@skarab/service';
import type { MetricsRegistry } from '@skarab/telemetry';
import { createHealthProbe, untilReachable } from './cluster-wait.ts';
import { providerProperties, withFileProvider, withPlaceholders } from './core/file-secrets.ts';
import {
  collectWarnings,
  connectorProperties,
  type Flow,
  ignoredProperties,
  isEnabled,
  nameOfFlow,
  workerProperties,
} from './core/flows.ts';
import { FlowConnectors } from './flow-connectors.ts';
import { guardedSource } from './guarded-source.ts';
import { clientsOf, type FileOptions, mapFlows, providersOf, withResolvedFile } from './replication-file.ts';

/** The options of `Replicator.start`. */
export interface ReplicatorOptions extends FileOptions {
  /**
   * How the processes of a multi-node deployment reach each other. Without it, only the leader of a flow can start
   * tasks.
   */
  readonly peers?: {
    /**
     * The URL at which other processes reach this one. Pass the requests that arrive there to
     * `herderOf(flow).onWorkerRequest`.
     */
    readonly url: string;
    leaderPortOf(flow: Flow): LeaderPort;
  };
  /** Receives the metrics of all flows, with the labels `source` and `target`. Default: no metrics. */
  readonly metrics?: MetricsRegistry | undefined;
}

/** Everything needed to start one flow. `config` is the configuration that its connectors share. */
interface FlowPlan {
  readonly flow: Flow;
  readonly config: Properties;
  /** The client properties for the source cluster, or undefined if the flow only emits heartbeats. */
  readonly source: Properties | undefined;
  readonly worker: ReturnType<typeof parseWorkerOptions>;
}

/**
 * How long startup keeps waiting for at least one target cluster to respond, after the first connection attempts have
 * failed.
 */
const STARTUP_TIMEOUT_MS = 55_000;

const withoutPeers: LeaderPort = async () => {
  const message =
    'Another process leads this flow. To run several, set dedicated.mode.enable.internal.rest=true in all of them.';
  throw new ConnectError(503, message, { retriable: true });
};

/**
 * Replicates topics and consumer group offsets between clusters, like MirrorMaker 2. It runs without an HTTP server.
 *
 * @example
 * const properties = { clusters: 'A, B', 'A.bootstrap.servers': 'a:9092', 'B.bootstrap.servers': 'b:9092', 'A->B.enabled': 'true' };
 * await using replicator = await Replicator.start({ properties });
 * await replicator.failed;
 */
export class Replicator implements AsyncDisposable {
  /** Rejects when a flow cannot continue. The replicator must then be closed. */
  readonly failed: Promise<never>;
  readonly #workers = new Map<string, ConnectWorker>();
  readonly #stop = new AbortController();
  readonly #fail: (error: unknown) => void;
  readonly #starts: Promise<unknown>[] = [];
  /** The readiness checks. Each returns the reason why a flow is not ready, or undefined. */
  readonly #checks: (() => Promise<string | undefined>)[] = [];

  private constructor() {
    const { promise, reject } = Promise.withResolvers<never>();
    promise.catch(() => {});
    this.failed = promise;
    this.#fail = reject;
  }

  /**
   * Starts all flows. Resolves when the workers have joined their groups and the leaders have configured the
   * connectors. A flow whose target cluster is unavailable starts later, and does not delay the others.
   *
   * @throws ConfigError
   * @throws ClientError if no target responds for a minute.
   * @throws the errors of `ConnectWorker.start`.
   */
  static async start(options: ReplicatorOptions): Promise<Replicator> {
    const replicator = new Replicator();
    for (const warning of withResolvedFile(options, collectWarnings)) options.logger?.warn({}, warning);
    withResolvedFile(options, (file) => {
      for (const name of ignoredProperties(file)) serviceCode.catalogue.checkIgnored(name, file[name]!);
    });

    const flows = mapFlows(options, (flow, file, unresolved) => {
      const resolved = connectorProperties(file, flow);
      const plugins = [guardedSource(readSettings(sourceSettings, resolved))];
      const properties = { ...workerProperties(file, flow), ...providerProperties(file) };
      return {
        flow,
        config: connectorProperties(withPlaceholders(unresolved), flow, file),
        source: isEnabled(file, flow) ? clientProperties(resolved, 'source', 'admin', 'start') : undefined,
        worker: { ...parseWorkerOptions(new Map(Object.entries(properties)), clientsOf(options)), plugins },
      };
    });

    try {
      await Promise.race([replicator.failed, replicator.#startFlows(flows, options)]);
      return replicator;
    } catch (error) {
      await replicator.close();
      throw error;
    }
  }

  /** Returns the herder that manages a flow's connectors, or undefined if this process does not run the flow. */
  herderOf(flow: Flow): Herder | undefined {
    return this.#workers.get(nameOfFlow(flow))?.herder;
  }

  /**
   * Returns the reason why a flow is not ready, such as an unavailable cluster, or undefined if all are ready. The
   * result may be five seconds old. Never rejects.
   */
  async reasonNotReady(): Promise<string | undefined> {
    return (await Promise.all(this.#checks.map((check) => check()))).find((reason) => reason !== undefined);
  }

  /** Stops all tasks, which store their offsets, and leaves the groups. */
  async close(): Promise<void> {
    this.#stop.abort();
    await Promise.allSettled(this.#starts);
    await Promise.all([...this.#workers.values()].map((worker) => worker.close()));
  }

  /** Calls `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #startFlows(plans: readonly FlowPlan[], options: ReplicatorOptions): Promise<void> {
    const { clock = systemClock } = options;
    const attempts = plans.map((plan) => {
      const { promise: unavailable, resolve: onUnavailable } = Promise.withResolvers<Error>();
      const start = this.#startFlow(plan, options, onUnavailable);
      start.catch((error: unknown) => this.#stop.signal.aborted || this.#fail(error));
      this.#starts.push(start);
      return Promise.race([start, unavailable]);
    });
    const [error] = await Promise.all(attempts);
    await withDeadline(clock, STARTUP_TIMEOUT_MS, Promise.race(this.#starts), () => {
      if (this.#workers.size === 0) throw error;
    });
  }

  async #startFlow(
    { flow, config, source, worker: given }: FlowPlan,
    options: ReplicatorOptions,
    onUnavailable: (error: Error) => void,
  ): Promise<void> {
    const { properties: file, peers, metrics, clock = systemClock, random = systemRandom } = options;
    const name = nameOfFlow(flow);
    const logger = (options.logger ?? silentLogger).child({ flow: name });
    const { signal } = this.#stop;
    const connectors = new FlowConnectors(config, { clock, logger, signal, fail: this.#fail });

    const waitFor = async (side: keyof Flow, kafkaOf: () => Kafka): Promise<void> => {
      const health = new KafkaHealth({ admin: () => createHealthProbe(kafkaOf), clock, logger });
      this.#checks.push(() => health.reasonNotReady().then((reason) => reason && `the ${side} of ${name}: ${reason}`));
      await untilReachable(kafkaOf(), {
        clock,
        signal,
        onUnavailable(error) {
          logger.warn({ error: error.message }, `the flow waits for its ${side}`);
          if (side === 'target') onUnavailable(error);
        },
      });
    };

    // Do not wait for the source cluster: the worker can start without it. Non-retriable errors are reported by the
    // connectors.
    if (source !== undefined)
      waitFor('source', () => Kafka.fromProperties(knownToClients(source), clientsOf(options))).catch(() => {});
    const reached = waitFor('target', () => given.kafka);
    this.#checks.push(async () =>
      this.#workers.has(name) ? undefined : `the worker of ${name} has not joined its group yet`,
    );
    await reached;
    const id = randomUuid((size) => random.bytes(size));

    const worker = await ConnectWorker.start({
      ...given,
      url: peers?.url ?? `NOTUSED/${id}`,
      workerId: peers === undefined ? `${hostname()}/${name}/${id}` : `${new URL(peers.url).host}/${name}`,
      leaderPort: peers?.leaderPortOf(flow) ?? withoutPeers,
      providers: withFileProvider(file, providersOf(options)),
      clients: clientsOf(options),
      onRebalanced: connectors.onRebalanced,
      metrics,
      metricLabels: { ...flow },
      signal,
      logger,
      clock,
      random,
    });

    this.#workers.set(name, worker);
    this.#checks.push(async () => failureOf(worker.herder, name));
    worker.failed.catch(this.#fail);
    await connectors.configured;
  }
}

/** Returns the first line of the trace of a failed connector or task, or undefined if there is none. */
function failureOf(herder: Herder, flow: string): string | undefined {
  try {
    const statuses = herder.connectors().map((name) => herder.status(name));
    const failed = statuses
      .flatMap(({ connector, tasks }) => [connector, ...tasks])
      .find(({ state }) => state === 'FAILED');
    return failed && `${flow}: ${failed.trace?.split('\n')[0]}`;
  } catch (error) {
    // A new connector has no status yet.
    if (error instanceof ConnectError) return undefined;
    throw error;
  }
}
