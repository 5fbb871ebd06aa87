/** Gives the kafkajs admin calls access to the underlying admin client, and converts its outcomes to kafkajs errors. */
import { KafkaError } from '@skarab/base';
import { AdminCluster, type Outcomes } from '@skarab/client/admin';
import { ApiError, type MetadataResponse } from '@skarab/protocol';
import type { Cluster } from '../cluster.ts';
import { KafkaJSProtocolError, type ProtocolFailure } from '../errors.ts';
import type { Logger } from '../logger.ts';
import { Retries, type RetryOptions, retryBudgetMs, retrying } from '../retry.ts';
import { protocolFailure } from '../translated-error.ts';

export class AdminAccess {
  readonly cluster: Cluster;
  readonly logger: Logger | undefined;
  readonly #retry: RetryOptions | undefined;

  constructor(cluster: Cluster, retry: RetryOptions | undefined, logger?: Logger) {
    this.logger = logger;
    this.cluster = cluster;
    this.#retry = retry;
  }

  /**
   * Returns an `AdminCluster` for one admin call. The default timeout is the sum of all retry delays plus the timeout
   * of one request.
   */
  async open(timeoutMs?: number): Promise<AdminCluster> {
    const cluster = this.cluster.client;
    const limitMs = timeoutMs ?? retryBudgetMs(this.#retry) + cluster.settings.requestTimeoutMs;
    return new AdminCluster({ cluster, timeoutMs: limitMs }).limited({});
  }

  /** Like `Cluster.metadata`, but with retries, because the broker may be shutting down. */
  metadata(names: readonly string[] | null): Promise<MetadataResponse> {
    return retrying(this.#retry, this.cluster.clock, () => this.cluster.metadata(names));
  }

  /**
   * Retries `attempt` after protocol errors of this type.
   *
   * @throws any other error, unwrapped.
   * @throws the error of `Retries.next` when the retries run out.
   */
  async repeat<Result>(type: string, attempt: () => Promise<Result>): Promise<Result> {
    const retries = new Retries(this.#retry, this.cluster.clock);
    for (;;) {
      try {
        return await attempt();
      } catch (error) {
        if (!(error instanceof KafkaJSProtocolError) || error.type !== type) throw error;
        await retries.next(error);
      }
    }
  }
}

/**
 * Returns the items that a broker has rejected, with their names.
 *
 * @throws the error of an item if it is not a broker's error response, such as a lost connection.
 */
export function failuresIn(outcomes: Outcomes<unknown>): [string, ProtocolFailure][] {
  return [...outcomes].flatMap(([name, outcome]) => {
    if (!(outcome instanceof KafkaError)) return [];
    if (!(outcome instanceof ApiError)) throw outcome;
    return [[name, protocolFailure(outcome.errorCode, outcome)]];
  });
}

/** @throws KafkaJSProtocolError for the first failure. */
export function resultsOf<Result>(outcomes: Outcomes<Result>): Result[] {
  const [first] = failuresIn(outcomes);
  if (first !== undefined) throw new KafkaJSProtocolError(first[1]);
  return [...outcomes.values()] as Result[];
}
