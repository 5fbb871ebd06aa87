/**
 * A simulated network that delays, loses, duplicates and reorders messages. Links between nodes can be cut in one or
 * both directions.
 *
 * Receivers get copies of the message objects. A request to a stopped node fails immediately or gets no response.
 */
import { type Random, TransportError } from '@skarab/base';
import { ApiKey, newApiVersionsResponse } from '@skarab/protocol';
import type { NodeAddress, RaftRequest, RaftResponse } from '../../core/raft-messages.ts';
import type { RaftTransport } from '../../ports.ts';
import type { SimulatedTime } from './simulated-clock.ts';

/** A process that receives requests. */
export interface Reachable {
  readonly isAlive: boolean;
  receive(request: RaftRequest): Promise<RaftResponse>;
}

/** Port of a node's controller listener; it identifies the node. */
const portOf = (nodeId: number): number => 9000 + nodeId;

const LATENCY_MS = 8;
const SLOW_LATENCY_MS = 250;

export class SimulatedNetwork {
  readonly #time: SimulatedTime;
  readonly #random: Random;
  readonly #processes = new Map<number, Reachable>();
  /** Cut links as `from>to`. */
  readonly #cuts = new Set<string>();
  /** Probability that a message is lost, in thousandths. */
  lossPerMille = 0;
  /** Probability that a request is delivered twice, in thousandths. */
  duplicationPerMille = 0;
  /** Probability that a message is slow, in thousandths. */
  slowPerMille = 0;
  /** Called for every delivered message. */
  onDelivery: (text: string) => void = () => {};

  constructor(time: SimulatedTime, random: Random) {
    this.#time = time;
    this.#random = random;
  }

  plugIn(nodeId: number, process: Reachable): void {
    this.#processes.set(nodeId, process);
  }

  cut(from: number, to: number): void {
    this.#cuts.add(`${from}>${to}`);
  }

  /** Restores all links. */
  heal(): void {
    this.#cuts.clear();
  }

  transportOf(nodeId: number, process: { readonly isAlive: boolean }): RaftTransport {
    return {
      send: (destination, request) =>
        new Promise((resolve, reject) => {
          const to = destination.port - portOf(0);
          const deliver = (): void => this.#deliver(nodeId, to, request, process, resolve, reject);
          this.#pass(nodeId, to, deliver);
          if (this.#random.int(1000) < this.duplicationPerMille) this.#pass(nodeId, to, deliver);
        }),
    };
  }

  #deliver(
    from: number,
    to: number,
    request: RaftRequest,
    sender: { readonly isAlive: boolean },
    resolve: (response: RaftResponse) => void,
    reject: (error: Error) => void,
  ): void {
    const receiver = this.#processes.get(to);
    if (receiver?.isAlive !== true) {
      if (this.#random.int(2) === 0) reject(new TransportError('REFUSED', 'connection refused'));
      return;
    }

    this.onDelivery(`${from}>${to} ${request.apiKey}`);
    void receiver.receive(structuredClone(request)).then((response) => {
      this.#pass(to, from, () => {
        if (!sender.isAlive) return;
        this.onDelivery(`${to}>${from} ${response.apiKey}`);
        resolve(response);
      });
    });
  }

  #pass(from: number, to: number, deliver: () => void): void {
    if (this.#cuts.has(`${from}>${to}`) || this.#random.int(1000) < this.lossPerMille) return;
    const isSlow = this.#random.int(1000) < this.slowPerMille;
    this.#time.after(this.#random.next() * (isSlow ? SLOW_LATENCY_MS : LATENCY_MS), deliver);
  }
}

/** Returns the ApiVersions response that all simulated nodes send. It lists only the supported features. */
export function apiVersions(): RaftResponse {
  const message = newApiVersionsResponse({
    supportedFeatures: [{ name: 'kraft.version', minVersion: 0, maxVersion: 1 }],
  });
  return { apiKey: ApiKey.API_VERSIONS, message };
}

export function addressOfNode(nodeId: number): NodeAddress {
  return { nodeId, host: 'localhost', port: portOf(nodeId) };
}
