/**
 * Sends requests to the active controller. If the active controller changes, retries with the new one until the request
 * times out.
 *
 * Requests are sent one at a time, in order. When another controller becomes active, the request in flight is abandoned
 * and sent again to the new controller. A request whose response was lost may therefore be processed twice, as with any
 * request between nodes.
 * Source: kafka.server.NodeToControllerChannelManagerImpl, NodeToControllerRequestThread.
 */
import { type Clock, getOrInsert, KafkaError, type Logger, sleep } from '@skarab/base';
import type { Address, NodeChannel } from '@skarab/connections';
import { type Api, ApiError, ErrorCode } from '@skarab/protocol';
import type { ControllerChannel } from './controller-channel.ts';

export interface ActiveController {
  readonly nodeId: number;
  readonly address: Address;
}

type Channel = Pick<NodeChannel, 'send' | 'close'>;

interface ActiveControllerChannelOptions {
  /** Returns the active controller, 'self' if it is this node, or undefined if there is none or it is unknown. */
  readonly active: () => ActiveController | 'self' | undefined;
  /** Creates a channel to a node. */
  readonly channelTo: (nodeId: number, address: () => Address | undefined) => Channel;
  /** Timeout of a single attempt. */
  readonly attemptTimeoutMs: number;
  /** Timeout of a request, including all attempts. */
  readonly timeoutMs: number;
  /** The delay before a failed attempt is retried. */
  readonly retryBackoffMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * The maximum number of pending requests; further requests are rejected. Each client connection has at most one pending
 * request.
 */
const MAX_PENDING = 10_000;

export class ActiveControllerChannel implements ControllerChannel {
  readonly #options: ActiveControllerChannelOptions;
  readonly #channels = new Map<number, Channel>();
  /** Resolves when the most recently queued request has completed. */
  #lastRequest: Promise<unknown> = Promise.resolve();
  #pendingCount = 0;
  #isClosed = false;

  constructor(options: ActiveControllerChannelOptions) {
    this.#options = options;
  }

  call<Request, Response extends { readonly errorCode?: ErrorCode }>(
    api: Api<Request, Response>,
    request: NoInfer<Request>,
  ): Promise<Response> {
    if (this.#pendingCount >= MAX_PENDING) return Promise.reject(new ApiError(ErrorCode.REQUEST_TIMED_OUT));
    const deadlineMs = this.#options.clock.monotonicMs() + this.#options.timeoutMs;
    this.#pendingCount++;
    const response = this.#lastRequest
      .then(() => this.#send(api, request, deadlineMs))
      .finally(() => {
        this.#pendingCount--;
      });
    this.#lastRequest = response.catch(() => {});
    return response;
  }

  /**
   * Must be called when the active controller may have changed. Closes the channels to formerly active controllers,
   * because they may never respond.
   */
  onControllerChange(): void {
    const active = this.#options.active();
    if (active === undefined) return;
    for (const [nodeId, channel] of this.#channels) {
      if (active !== 'self' && active.nodeId === nodeId) continue;
      this.#channels.delete(nodeId);
      channel.close();
    }
  }

  /** Closes all connections; pending requests fail. */
  close(): void {
    this.#isClosed = true;
    for (const channel of this.#channels.values()) channel.close();
  }

  async #send<Request, Response extends { readonly errorCode?: ErrorCode }>(
    api: Api<Request, Response>,
    request: NoInfer<Request>,
    deadlineMs: number,
  ): Promise<Response> {
    const { clock, logger, retryBackoffMs, attemptTimeoutMs } = this.#options;

    for (;;) {
      const remainingMs = deadlineMs - clock.monotonicMs();
      if (remainingMs <= 0 || this.#isClosed) throw new ApiError(ErrorCode.REQUEST_TIMED_OUT);
      const active = this.#options.active();
      if (active === 'self') throw new ApiError(ErrorCode.NOT_CONTROLLER, 'this node is the active controller');

      if (active !== undefined) {
        try {
          const response = await this.#channelTo(active).send(api, request, Math.min(remainingMs, attemptTimeoutMs));
          if (response.errorCode !== ErrorCode.NOT_CONTROLLER) return response;
        } catch (error) {
          if (!(error instanceof KafkaError)) throw error;
          if (error.code === 'UNSUPPORTED_VERSION') throw new ApiError(ErrorCode.UNSUPPORTED_VERSION, error.message);
          logger.debug(
            { nodeId: active.nodeId, error: error.message },
            'cannot send a request to the active controller',
          );
        }
      }

      await sleep(clock, Math.min(retryBackoffMs, Math.max(0, remainingMs)));
    }
  }

  #channelTo({ nodeId }: ActiveController): Channel {
    const address = (): Address | undefined => {
      const active = this.#options.active();
      return active === undefined || active === 'self' || active.nodeId !== nodeId ? undefined : active.address;
    };
    return getOrInsert(this.#channels, nodeId, () => this.#options.channelTo(nodeId, address));
  }
}
