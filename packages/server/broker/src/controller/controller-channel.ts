/**
 * The port to the active controller in another process. Implementations find that controller, and retry when the
 * leadership moves.
 *
 * Source: org.apache.kafka.server.common.NodeToControllerChannelManager.
 */
import type { Api, ErrorCode } from '@skarab/protocol';

/** Calls the active controller. */
export interface ControllerChannel {
  /**
   * Sends a request in the highest version that both sides support. If the response has the error code NOT_CONTROLLER,
   * the request is retried.
   *
   * @throws ApiError REQUEST_TIMED_OUT if no controller has responded in time.
   * @throws ApiError UNSUPPORTED_VERSION if the controller does not know the API.
   * @throws ApiError NOT_CONTROLLER if this node is the active controller.
   */
  call<Request, Response extends { readonly errorCode?: ErrorCode }>(
    api: Api<Request, Response>,
    request: NoInfer<Request>,
  ): Promise<Response>;
}

/**
 * The channels to the active controller. Each purpose has its own channel, because requests on the same connection wait
 * for each other.
 */
export interface ControllerChannels {
  /** The channel for registration and heartbeats, which must never wait behind other requests. */
  readonly lifecycle: ControllerChannel;
  /** The channel for requests about in-sync replicas, log directories and producer IDs. */
  readonly replicas: ControllerChannel;
  /** The channel for client requests, which are forwarded in Envelope requests. */
  readonly forwarding: ControllerChannel;
}
