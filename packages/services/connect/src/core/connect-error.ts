import { KafkaError } from '@skarab/base';

/** An error from a herder operation. The REST API responds with its status and message. */
export class ConnectError extends KafkaError {
  override readonly name: string = 'ConnectError';
  /** The HTTP status. */
  readonly status: number;

  constructor(status: number, message: string, options: { retriable?: boolean; cause?: unknown } = {}) {
    super('CONNECT', message, options);
    this.status = status;
  }
}

/** Another worker must handle the request: the leader, or the owner of the connector or task. */
export class WrongWorkerError extends ConnectError {
  override readonly name = 'WrongWorkerError';
  /** The URL of the worker that can handle the request, or undefined if it is not known yet. */
  readonly url: string | undefined;

  constructor(url: string | undefined) {
    const message =
      url === undefined
        ? 'Cannot complete request momentarily due to no known leader URL, likely because a rebalance was underway.'
        : 'Cannot complete request because of a conflicting operation (e.g. worker rebalance)';
    super(409, message, { retriable: true });
    this.url = url;
  }
}

/**
 * Whether an error is retriable. It checks the `retriable` property instead of the class, because the error may come
 * from another thread or another copy of the package.
 */
export const isRetriable = (error: unknown): boolean => (error as Partial<KafkaError> | null)?.retriable === true;

export const codeOf = (error: unknown): string | undefined => (error as Partial<KafkaError> | null)?.code;

/**
 * Returns a `catch` handler for topic creation. If the cluster has too few brokers, it rethrows with a message that
 * names the replication factor setting to lower.
 */
export const explainReplicationFactorError =
  (setting: string) =>
  (error: unknown): never => {
    if (codeOf(error) !== 'INVALID_REPLICATION_FACTOR') throw error;
    throw new KafkaError(
      'INVALID_REPLICATION_FACTOR',
      `The cluster has too few brokers for a new topic. Lower ${setting}, or set it to -1.`,
      {
        cause: error,
      },
    );
  };
