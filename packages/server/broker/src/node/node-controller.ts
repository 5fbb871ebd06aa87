/**
 * Gives the components of a node access to the active controller, on this node or another one.
 *
 * If the leadership moves during a request, the request is sent again to the new active controller.
 * Source: kafka.server.NodeToControllerChannelManager, ForwardingManager.
 */
import type { Clock, Logger } from '@skarab/base';
import type { BrokerConfig } from '@skarab/config';
import type { ControllerApi, MetadataNode, MetadataPublisher } from '@skarab/metadata';
import { ActiveControllerChannel } from '../controller/active-controller-channel.ts';
import { remoteCommittedOffset } from '../controller/remote-committed-offset.ts';
import { remoteController } from '../controller/remote-controller.ts';
import { withRepeatedHeartbeats } from '../controller/repeated-heartbeats.ts';
import { routedController } from '../controller/routed-controller.ts';
import type { InterNodeChannels } from './inter-node-channels.ts';

interface NodeControllerOptions {
  readonly metadata: MetadataNode;
  /** The controller of this node. */
  readonly own: ControllerApi;
  readonly interNodeChannels: InterNodeChannels;
  readonly config: () => BrokerConfig;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface ChannelSettings {
  readonly attemptTimeoutMs?: number;
  readonly onLost?: () => void;
}

const RETRY_BACKOFF_MS = 50;
/** How many times one request is attempted while the quorum leadership moves between nodes. */
const MAX_ATTEMPTS = 10;
const RECONNECT = { initialMs: 50, maxMs: 1000 };

export class NodeController implements MetadataPublisher {
  readonly name = 'controller-channels';
  readonly api: ControllerApi;
  /**
   * Resolves with the high watermark of the metadata log, according to the active controller.
   *
   * @throws ApiError if the request to the controller fails.
   */
  readonly committedOffset: () => Promise<number>;
  /**
   * Called when the heartbeat connection is lost. The controller then suspects that the broker has failed. May be set
   * after construction.
   */
  onHeartbeatConnectionLost: () => void = () => {};
  readonly #channels: readonly ActiveControllerChannel[];

  constructor(options: NodeControllerOptions) {
    const { metadata, own, config } = options;
    const { nodeId } = config();
    const sessionTimeoutMs = config().get('broker.session.timeout.ms');

    // An unresponsive connection must be replaced before the broker's session times out.
    const attemptTimeoutMs = Math.min(config().get('controller.socket.timeout.ms'), Math.ceil(sessionTimeoutMs / 3));
    const local = own && withRepeatedHeartbeats(own, options.clock, attemptTimeoutMs);
    const lifecycle = this.#channel(options, 'heartbeat', sessionTimeoutMs, {
      attemptTimeoutMs,
      onLost: () => this.onHeartbeatConnectionLost(),
    });
    const replicas = this.#channel(options, 'alter-partition', config().get('request.timeout.ms'));
    const forwarding = this.#channel(options, 'forwarding', config().get('request.timeout.ms'));
    this.#channels = [lifecycle, replicas, forwarding];

    const isActive = (): boolean => metadata.leader.leaderId === nodeId;
    this.committedOffset = async () =>
      isActive() ? metadata.highWatermark : remoteCommittedOffset(replicas, metadata.leader.epoch);
    this.api = routedController({
      own: () => (isActive() ? local : undefined),
      remote: remoteController({ lifecycle, replicas, forwarding }),
      maxAttempts: MAX_ATTEMPTS,
    });
  }

  onControllerChange(): void {
    for (const channel of this.#channels) channel.onControllerChange();
  }

  /** Closes all connections; pending requests fail. */
  close(): void {
    for (const channel of this.#channels) channel.close();
  }

  #channel(
    options: NodeControllerOptions,
    name: string,
    timeoutMs: number,
    { attemptTimeoutMs = options.config().get('controller.socket.timeout.ms'), onLost }: ChannelSettings = {},
  ): ActiveControllerChannel {
    const { metadata, interNodeChannels, config, clock, logger } = options;
    const { nodeId } = config();
    const purpose = {
      clientId: `${name}-${nodeId}`,
      maxInFlight: 1,
      requestTimeoutMs: attemptTimeoutMs,
      reconnect: RECONNECT,
      ...(onLost !== undefined && { onLost }),
    };

    return new ActiveControllerChannel({
      active: () => {
        const active = metadata.activeController;
        if (metadata.leader.leaderId === nodeId) return 'self';
        if (active === undefined) return undefined;
        return { nodeId: active.nodeId, address: { host: active.host, port: active.port } };
      },
      channelTo: (peerId, address) => interNodeChannels.channelTo(purpose, peerId, address),
      attemptTimeoutMs,
      timeoutMs,
      retryBackoffMs: RETRY_BACKOFF_MS,
      clock,
      logger,
    });
  }
}
