/**
 * Sends the requests of an admin client: to any broker, to the controller, or to a given node. Retries them until the
 * call times out.
 *
 * Source: org.apache.kafka.clients.admin.KafkaAdminClient.
 */
import { withDeadline } from '@skarab/base';
import { Attempts, type ClusterClient, hasErrorCode } from '@skarab/connections';
import {
  type AnyApi,
  type Api,
  ApiError,
  ApiKey,
  type DescribeClusterResponse,
  describeClusterApi,
  ErrorCode,
  newMetadataResponse,
} from '@skarab/protocol';
import type { CallLimits } from '../cluster/call-limits.ts';
import { checkResponse, isUnsupportedVersion, type PossibleFailure } from './response-errors.ts';

/** Source: org.apache.kafka.common.requests.DescribeClusterRequest. */
const EndpointType = { BROKER: 1, CONTROLLER: 2 } as const;

/** The connections that an `AdminCluster` uses, and the limits of its requests. */
export interface AdminClusterOptions extends CallLimits {
  readonly cluster: ClusterClient;
  readonly timeoutMs: number;
  /** Whether the bootstrap servers are controllers. Requests then go to the active controller. */
  readonly usesControllers?: boolean;
  /** Called with the error of each failed attempt that will be retried. */
  readonly onRetry?: ((error: unknown) => void) | undefined;
}

export interface DescribeClusterOptions {
  /** Only Kafka 4.0 and later list fenced brokers. With `if-supported`, older clusters list the others. */
  readonly includeFencedBrokers?: boolean | 'if-supported' | undefined;
  readonly includeAuthorizedOperations?: boolean | undefined;
}

/**
 * Sends and retries admin requests. Every function of `@skarab/client/admin` takes an instance as its first argument.
 */
export class AdminCluster {
  readonly cluster: ClusterClient;
  readonly usesControllers: boolean;
  readonly #options: AdminClusterOptions;
  readonly #endMs: number | undefined;
  /**
   * Whether brokers forward changes to the controller. Brokers in ZooKeeper mode don't; they respond with
   * NOT_CONTROLLER.
   */
  #forwards = true;
  /** The error of this call's latest attempt, or undefined if that attempt succeeded. */
  lastError: unknown;

  /** `endMs` is the deadline of all requests, on the monotonic clock. Without it, each request may take `timeoutMs`. */
  constructor(options: AdminClusterOptions, endMs?: number) {
    this.cluster = options.cluster;
    this.usesControllers = options.usesControllers ?? false;
    this.#options = options;
    this.#endMs = endMs;
  }

  /**
   * Returns a new `AdminCluster` for a single admin call. It reuses this instance's connections, and all its requests
   * share one deadline and one abort signal.
   */
  limited({ timeoutMs = this.#options.timeoutMs, signal }: CallLimits): AdminCluster {
    const endMs = this.cluster.settings.clock.monotonicMs() + timeoutMs;
    return new AdminCluster({ ...this.#options, timeoutMs, signal }, endMs);
  }

  /** How long the next request may take. */
  get requestTimeoutMs(): number {
    return Math.min(this.cluster.settings.requestTimeoutMs, Math.max(1, Math.ceil(this.remainingMs)));
  }

  /**
   * Sends a request to any broker, or directly to the controller. A broker forwards requests for changes to the
   * controller.
   *
   * @throws TransportError
   * @throws ApiError if this client connects to controllers and they don't serve the request.
   */
  async send<Request extends object, Response extends object>(
    api: Api<Request, Response>,
    request: NoInfer<Request>,
  ): Promise<Response> {
    this.checkEndpoint(api);
    return this.repeat(async () => {
      if (!this.usesControllers && api.key !== ApiKey.METADATA) void this.cluster.lookForBrokers();
      const response =
        this.usesControllers || !this.#forwards
          ? await this.sendOnce((await this.#describeCluster()).controllerId, api, request)
          : await this.cluster.sendToAny(api, request, this.requestTimeoutMs);
      if (!hasErrorCode(api, response, (code) => code === ErrorCode.NOT_CONTROLLER)) return response;
      this.#forwards = false;
      throw new ApiError(ErrorCode.NOT_CONTROLLER);
    });
  }

  /** Like `send`, but throws the response's top-level error. */
  async call<Request extends object, Response extends PossibleFailure>(
    api: Api<Request, Response>,
    request: NoInfer<Request>,
  ): Promise<Response> {
    const response = await this.send(api, request);
    checkResponse(response.errorCode, response.errorMessage);
    return response;
  }

  /**
   * Checks that the API can be used.
   *
   * @throws ApiError if this client connects to controllers and they don't serve the API.
   */
  checkEndpoint({ listeners }: Pick<AnyApi, 'listeners'>): void {
    if (!this.usesControllers || listeners.includes('controller')) return;
    throw new ApiError(
      ErrorCode.UNSUPPORTED_ENDPOINT_TYPE,
      'This Admin API is not yet supported when communicating directly with the controller quorum.',
    );
  }

  /**
   * Sends a request to one node, with retries.
   *
   * @throws TransportError
   */
  sendTo<Request, Response>(nodeId: number, api: Api<Request, Response>, request: NoInfer<Request>): Promise<Response> {
    return this.repeat(() => this.sendOnce(nodeId, api, request));
  }

  /** Sends a request to one node without retries, for callers that retry on their own. */
  sendOnce<Request, Response>(
    nodeId: number,
    api: Api<Request, Response>,
    request: NoInfer<Request>,
  ): Promise<Response> {
    return this.cluster.send(nodeId, api, request, this.requestTimeoutMs);
  }

  /**
   * Returns the brokers of the cluster, or its controllers if this client uses them.
   *
   * @throws ApiError
   * @throws TransportError
   */
  describeCluster(options?: DescribeClusterOptions): Promise<DescribeClusterResponse> {
    return this.repeat(() => this.#describeCluster(options)).catch((error: unknown) => {
      if (options?.includeFencedBrokers !== 'if-supported' || !isUnsupportedVersion(error)) throw error;
      return this.describeCluster({ ...options, includeFencedBrokers: false });
    });
  }

  /**
   * Calls `attempt` until it resolves.
   *
   * @throws the error of an attempt if that error is not retriable.
   * @throws the error of the last attempt if the call times out.
   */
  repeat<T>(attempt: () => Promise<T>): Promise<T> {
    const { settings } = this.cluster;
    const { signal, onRetry } = this.#options;
    return new Attempts(settings.retry, settings).repeat(async () => {
      signal?.throwIfAborted();
      try {
        const result = await attempt();
        this.lastError = undefined;
        return result;
      } catch (error) {
        this.lastError = error;
        onRetry?.(error);
        throw error;
      }
    }, this.remainingMs);
  }

  /** Waits for `work`, but no longer than until the call's deadline, if there is one. */
  untilDeadline(work: Promise<unknown>): Promise<unknown> {
    if (this.#endMs === undefined) return work;
    return withDeadline(this.cluster.settings.clock, this.remainingMs, work, () => {});
  }

  close(): void {
    this.cluster.close();
  }

  /** How long this call may still take. */
  get remainingMs(): number {
    if (this.#endMs === undefined) return this.#options.timeoutMs;
    return Math.max(0, this.#endMs - this.cluster.settings.clock.monotonicMs());
  }

  async #describeCluster(options: DescribeClusterOptions = {}): Promise<DescribeClusterResponse> {
    const response = await this.cluster.sendToAny(
      describeClusterApi,
      {
        endpointType: this.usesControllers ? EndpointType.CONTROLLER : EndpointType.BROKER,
        includeFencedBrokers: Boolean(options.includeFencedBrokers),
        includeClusterAuthorizedOperations: options.includeAuthorizedOperations ?? false,
      },
      this.requestTimeoutMs,
    );
    checkResponse(response.errorCode, response.errorMessage);
    // Skip fenced brokers. A fenced broker may be down without refusing connections, and a request to it would hang.
    const brokers = response.brokers
      .filter(({ isFenced }) => !isFenced)
      .map(({ brokerId, host, port, rack }) => ({ nodeId: brokerId, host, port, rack }));
    this.cluster.metadata.apply(newMetadataResponse({ clusterId: response.clusterId, brokers }));
    return response;
  }
}
