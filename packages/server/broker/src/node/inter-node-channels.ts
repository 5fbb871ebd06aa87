/**
 * Creates a node's channels to other nodes. The credentials, timeouts and backoffs come from the node's configuration.
 */
import type { Clock, Logger, Random } from '@skarab/base';
import type { BrokerConfig } from '@skarab/config';
import { type Address, type ChannelSettings, type Dialer, NodeChannel, NodeChannels } from '@skarab/connections';
import type { SaslClient } from '@skarab/security';
import { interNodeSasl, type Peers } from '../security/inter-node-sasl.ts';
import type { LoginContexts } from '../security/login-contexts.ts';

interface InterNodeChannelsOptions {
  readonly config: () => BrokerConfig;
  readonly logins: LoginContexts;
  readonly dialer: Dialer;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** The channel settings that depend on what the channel is used for. */
type ChannelPurpose = Pick<
  ChannelSettings,
  'clientId' | 'maxInFlight' | 'requestTimeoutMs' | 'reconnect' | 'onLost' | 'frameMemory'
> & {
  /** Replaces the dialer that all other channels use. */
  readonly dialer?: Dialer;
};

/**
 * When another node rejects this node's connections, the rejection is logged at most this often, because channels
 * reconnect several times a second.
 */
const REJECTION_LOG_INTERVAL_MS = 10_000;
/**
 * The size limit of responses from other nodes. `replica.fetch.response.max.bytes` cannot be used as the limit, because
 * a single batch may be larger.
 */
const MAX_RESPONSE_BYTES = 0x7fffffff;

export class InterNodeChannels {
  readonly #options: InterNodeChannelsOptions;
  readonly #sasl: SaslClient | undefined;
  /** For each node, the time before which its rejections are not logged again. */
  readonly #quietUntilMs = new Map<string, number>();

  /**
   * `peers` selects the kind of node that the channels connect to.
   *
   * @throws ConfigError if this node cannot authenticate to the listeners of those nodes.
   */
  constructor(peers: Peers, options: InterNodeChannelsOptions) {
    this.#options = options;
    this.#sasl = interNodeSasl(peers, { ...options, config: options.config() });
  }

  /** Creates a channel to one node. */
  channelTo(purpose: ChannelPurpose, nodeId: number, address: () => Address | undefined): NodeChannel {
    return new NodeChannel({ ...this.#settingsOf(purpose), node: `node ${nodeId}`, address });
  }

  /** Creates channels to any number of nodes. */
  channels(purpose: ChannelPurpose, addressOf: (nodeId: number) => Address | undefined): NodeChannels {
    return new NodeChannels(this.#settingsOf(purpose), addressOf);
  }

  #settingsOf(purpose: ChannelPurpose): ChannelSettings {
    const { config, dialer, clock, random } = this.#options;
    const current = config();
    return {
      dialer,
      ...purpose,
      maxResponseBytes: MAX_RESPONSE_BYTES,
      setupTimeout: {
        initialMs: current.get('socket.connection.setup.timeout.ms'),
        maxMs: current.get('socket.connection.setup.timeout.max.ms'),
      },
      ...(this.#sasl !== undefined && { sasl: this.#sasl }),
      onRejected: (node, { message }) => this.#logRejection(node, message),
      clock,
      random,
    };
  }

  #logRejection(node: string, reason: string): void {
    const { clock, logger } = this.#options;
    const nowMs = clock.monotonicMs();
    if (nowMs < (this.#quietUntilMs.get(node) ?? Number.NEGATIVE_INFINITY)) return;
    this.#quietUntilMs.set(node, nowMs + REJECTION_LOG_INTERVAL_MS);
    logger.error({ node, reason }, 'connection failed authentication');
  }
}
