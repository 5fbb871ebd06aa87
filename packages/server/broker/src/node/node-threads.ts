/**
 * The worker threads that offload TLS and compression from a broker's event loop: `num.network.threads` and
 * `num.io.threads`.
 *
 * Kafka's sample properties files set these two options to 3 and 8 regardless of the machine. So Skarab treats the
 * options as upper limits, and a machine with few cores gets no worker threads at all.
 */
import type { Clock, Logger, StateError } from '@skarab/base';
import type { DynamicBrokerConfig } from '@skarab/config';
import type { Dialer } from '@skarab/connections';
import { InspectorThreads } from '@skarab/log';
import {
  type Acceptor,
  type ClientTlsOptions,
  canMoveSockets,
  NetworkThreads,
  type SocketBuffers,
  TlsAcceptor,
  type TlsSettings,
} from '@skarab/network';
import type { MetricsRegistry } from '@skarab/telemetry';
import { addThreadMetrics } from '../metrics/thread-metrics.ts';

/** With fewer cores, threads would only compete with the kernel, the garbage collector and the writes to disk. */
export const MIN_CORES_FOR_THREADS = 4;

interface NodeThreadsOptions {
  /** How many cores the node may keep busy. */
  readonly cores: number;
  readonly config: DynamicBrokerConfig;
  /** Called if a worker thread exits unexpectedly. */
  readonly onFailed: (error: StateError) => void;
  readonly metrics: MetricsRegistry;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class NodeThreads {
  readonly inspectors: InspectorThreads;
  readonly #network: NetworkThreads;
  readonly #options: NodeThreadsOptions;

  constructor(options: NodeThreadsOptions) {
    const { config, onFailed, metrics, clock } = options;
    this.#options = options;
    this.#network = new NetworkThreads(onFailed);
    this.inspectors = new InspectorThreads(() => this.#limited(config.current.get('num.io.threads')), clock, onFailed);
    addThreadMetrics(metrics, () => [...this.#network.running, ...this.inspectors.running]);
  }

  /**
   * Returns the acceptor of a TLS listener. Controller listeners use no threads, because their requests are few and
   * small.
   */
  acceptor(listener: string, settings: TlsSettings): Acceptor {
    const { config, logger } = this.#options;
    if (!config.current.listeners.broker.some((each) => each.listener === listener)) return new TlsAcceptor(settings);
    if (!canMoveSockets()) {
      logger.info({ listener }, `TLS stays on one core, because Node.js ${process.versions.node} cannot move sockets`);
      return new TlsAcceptor(settings);
    }
    return this.#network.acceptor(listener, settings, () => this.#networkThreadsOf(listener));
  }

  /** Returns a dialer for a TLS listener of other nodes. It shares the threads of this node's listeners. */
  dialer(listener: string, tls: () => ClientTlsOptions, buffers: SocketBuffers): Dialer {
    return this.#network.dialer(tls, buffers, () => this.#networkThreadsOf(listener));
  }

  async stop(): Promise<void> {
    await Promise.all([this.#network.stop(), this.inspectors.stop()]);
  }

  #networkThreadsOf(listener: string): number {
    return this.#limited(this.#options.config.current.forListener(listener).get('num.network.threads'));
  }

  /** Limits a configured thread count, so that one core is left for the event loop. */
  #limited(threads: number): number {
    return Math.min(threads, this.#options.cores - 1);
  }
}
