/**
 * Sends requests to a group coordinator or a transaction coordinator, and retries them until it gets a final response.
 */
import { Attempts, type ClusterClient, CoordinatorChannel, type CoordinatorType } from '@skarab/connections';
import { type Api, ApiError, ErrorCode } from '@skarab/protocol';

/**
 * Errors that a coordinator may return during a coordinator change, or while an earlier request is still in progress.
 */
export const TRANSIENT_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.CONCURRENT_TRANSACTIONS,
  ErrorCode.UNSTABLE_OFFSET_COMMIT,
]);

export class CoordinatorClient {
  readonly key: string;
  readonly #channel: CoordinatorChannel;
  readonly #attempts: Attempts;
  /** Number of attempts that had no final response. */
  retries = 0;

  constructor(cluster: ClusterClient, type: CoordinatorType, key: string) {
    this.key = key;
    this.#channel = new CoordinatorChannel(cluster, type, key);
    this.#attempts = new Attempts(cluster.settings.retry, cluster.settings);
  }

  /**
   * Retries a request while it has a transient error. `read` extracts the part of the response that holds the error
   * code.
   */
  async untilFinal<Request, Response, Result extends { readonly errorCode: ErrorCode }>(
    api: Api<Request, Response>,
    request: NoInfer<Request>,
    read: (response: Response) => Result | undefined,
  ): Promise<Result> {
    return this.#attempts.repeat(async () => {
      this.retries++;
      const result = read(await this.#channel.send(api, request));
      const errorCode = result?.errorCode ?? ErrorCode.NOT_COORDINATOR;
      if (result === undefined || TRANSIENT_ERRORS.has(errorCode)) {
        this.forget();
        throw new ApiError(errorCode);
      }
      this.retries--;
      return result;
    }, Number.POSITIVE_INFINITY);
  }

  /** Sends a request once; resolves with undefined when there is no response. */
  send<Request, Response>(
    api: Api<Request, Response>,
    request: NoInfer<Request>,
    timeoutMs?: number,
  ): Promise<Response | undefined> {
    return this.#channel.send(api, request, timeoutMs).catch(() => undefined);
  }

  /** Forgets the coordinator, so that the next request looks it up again. */
  forget(): void {
    this.#channel.forget();
  }
}
