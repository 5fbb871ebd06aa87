/**
 * A set of channels to the nodes of a cluster that all serve the same purpose. There is one channel per node, which is
 * created for the first request to that node.
 *
 * Source: org.apache.kafka.server.util.InterBrokerSendThread.
 */
import { getOrInsert, StateError } from '@skarab/base';
import type { Api } from '@skarab/protocol';
import type { Address, NodeIdentity } from '../ports.ts';
import { type ChannelSettings, NodeChannel } from './node-channel.ts';

/**
 * Callbacks that are shared by all channels. Each works like the `NodeChannel` callback of the same name, but also
 * receives the node ID.
 */
interface NodeCallbacks {
  readonly onLost?: (nodeId: number) => void;
  readonly onAttempt?: (nodeId: number) => () => Promise<boolean>;
  readonly expectedNode?: (nodeId: number) => NodeIdentity | undefined;
}

export class NodeChannels {
  readonly #settings: ChannelSettings;
  readonly #addressOf: (nodeId: number) => Address | undefined;
  readonly #callbacks: NodeCallbacks;
  readonly #channels = new Map<number, NodeChannel>();
  #isClosed = false;

  /** `addressOf` returns undefined while the address of a node is unknown. */
  constructor(
    settings: ChannelSettings,
    addressOf: (nodeId: number) => Address | undefined,
    callbacks: NodeCallbacks = {},
  ) {
    this.#settings = settings;
    this.#addressOf = addressOf;
    this.#callbacks = callbacks;
  }

  /**
   * Returns the channel to a node.
   *
   * @throws StateError once closed.
   */
  to(nodeId: number): NodeChannel {
    this.#checkOpen();
    return getOrInsert(this.#channels, nodeId, () => {
      const { onLost, onAttempt, expectedNode } = this.#callbacks;
      return new NodeChannel({
        ...this.#settings,
        node: `node ${nodeId}`,
        address: () => this.#addressOf(nodeId),
        ...(onLost && { onLost: () => onLost(nodeId) }),
        onAttempt: onAttempt && (() => onAttempt(nodeId)),
        expectedNode: expectedNode && (() => expectedNode(nodeId)),
      });
    });
  }

  /**
   * Returns a channel with a connection; undefined if there is none.
   *
   * @throws StateError once closed.
   */
  connected(): NodeChannel | undefined {
    this.#checkOpen();
    for (const channel of this.#channels.values()) if (channel.inFlight !== undefined) return channel;
    return undefined;
  }

  /**
   * Sends a request to a node.
   *
   * @throws the same errors as `NodeChannel.send`.
   */
  async send<Request, Response>(
    nodeId: number,
    api: Api<Request, Response>,
    request: NoInfer<Request>,
    timeoutMs?: number,
  ): Promise<Response> {
    return this.to(nodeId).send(api, request, timeoutMs);
  }

  /** Closes all connections. Requests in flight and all later ones fail. */
  close(): void {
    this.#isClosed = true;
    for (const channel of this.#channels.values()) channel.close();
    this.#channels.clear();
  }

  #checkOpen(): void {
    if (this.#isClosed) throw new StateError('the channels are closed');
  }
}
