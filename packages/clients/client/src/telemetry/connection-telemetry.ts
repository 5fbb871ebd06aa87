/**
 * Measures the connections and requests of a client.
 */
import { getOrInsert } from '@skarab/base';
import type { ConnectionObserver } from '@skarab/connections';
import type { ApiInfo } from '@skarab/protocol';
import type { Counter, Summary } from '@skarab/telemetry';
import { connected, responded } from './client-events.ts';
import type { ClientMetrics } from './client-metrics.ts';

export class ConnectionTelemetry implements ConnectionObserver {
  readonly #metrics: ClientMetrics;
  readonly #clientId: string;
  readonly #onConnected: () => void;
  readonly #connections: Counter;
  readonly #latencyMs: Summary;
  readonly #latencyByNode = new Map<string, Summary>();

  /** `onConnected` is called for each new connection. */
  constructor(metrics: ClientMetrics, clientId: string, onConnected: () => void) {
    this.#onConnected = onConnected;
    this.#metrics = metrics;
    this.#clientId = clientId;
    this.#connections = metrics.counter('connection.creation');
    this.#latencyMs = metrics.distribution('request.latency');
  }

  onConnected(node: string): void {
    this.#connections.add();
    this.#onConnected();
    if (connected.hasSubscribers) connected.publish({ clientId: this.#clientId, node });
  }

  onResponse(node: string, api: ApiInfo, latencyMs: number, sizeInBytes: number): void {
    this.#latencyMs.observe(latencyMs);
    // Java's clients name nodes with a hyphen, such as `node-1`.
    const create = (): Summary =>
      this.#metrics.distribution('node.request.latency', { node_id: node.replace(' ', '-') });
    getOrInsert(this.#latencyByNode, node, create).observe(latencyMs);
    if (responded.hasSubscribers)
      responded.publish({ clientId: this.#clientId, node, api: api.name, latencyMs, sizeInBytes });
  }
}
