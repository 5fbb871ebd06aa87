/** The client's error class, and the functions that wrap other errors in it. */
import { KafkaError, messageOf } from '@skarab/base';

export interface ClientErrorOptions {
  readonly retriable?: boolean;
  readonly abortable?: boolean;
  readonly fatal?: boolean;
  readonly cause?: unknown;
}

/**
 * The error that calls of the client reject with, except for invalid settings (`ConfigError`) and calls in the wrong
 * state (`StateError`).
 *
 * Match on `code`. It is the name of a Kafka error, such as TOPIC_AUTHORIZATION_FAILED, or of a connection failure,
 * such as REFUSED.
 */
export class ClientError extends KafkaError {
  /** The name is `ClientError` for all subclasses too. Use `code` to distinguish failures. */
  override readonly name = 'ClientError';
  /** Whether the transaction must be aborted. The producer can then begin another one. */
  readonly abortable: boolean;
  /**
   * Whether the client has become unusable. Creating a new client is not always safe. For example, if a producer was
   * fenced, another producer has already replaced it.
   */
  readonly fatal: boolean;

  /** Creates an error that is neither retriable, abortable nor fatal, unless `options` say so. */
  constructor(code: string, message: string, options: ClientErrorOptions = {}) {
    super(code, message, options);
    this.abortable = options.abortable ?? false;
    this.fatal = options.fatal ?? false;
  }
}

/** Advice that is added to the message of errors whose name does not say how to fix them. */
const ADVICE: Readonly<Record<string, string>> = {
  REFUSED: 'nothing listens at this address: check the host and port',
  CONNECT: 'check the address and the network',
  BOOTSTRAP_UNRESOLVED: 'check the names and the DNS, or raise bootstrap.resolve.timeout.ms',
  DISCONNECTED: 'if every connection ends like this, the listener may expect TLS or SASL',
  BAD_RESPONSE: 'this port may not belong to Kafka, or may expect TLS',
  AUTHENTICATION: 'check the credentials and certificates',
  UNSUPPORTED_VERSION: 'the broker is too old for this call',
  UNKNOWN_TOPIC_OR_PARTITION: 'create the topic, or check its name',
  TOPIC_AUTHORIZATION_FAILED: 'the principal needs an ACL for this topic',
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED: 'the principal needs an ACL for this transactional ID',
  CLUSTER_AUTHORIZATION_FAILED: 'the principal needs an ACL for the cluster',
  MESSAGE_TOO_LARGE: 'send smaller records, or raise max.message.bytes of the topic',
  NOT_ENOUGH_REPLICAS: 'fewer replicas are in sync than min.insync.replicas requires',
  PRODUCER_FENCED:
    'another producer uses the same transactional ID, or the transaction took longer than transactionTimeoutMs',
  INVALID_TXN_STATE: 'the transaction may have taken longer than transactionTimeoutMs',
  INVALID_PRODUCER_EPOCH: 'the transaction may have taken longer than transactionTimeoutMs',
};

/**
 * Returns whether an error is a `KafkaError`. It also recognizes errors from other published Skarab packages, which
 * bundle their own copy of the class.
 */
function isKafkaError(error: unknown): error is KafkaError {
  if (error instanceof KafkaError) return true;
  const { code, retriable } = (error ?? {}) as Partial<KafkaError>;
  return error instanceof Error && typeof code === 'string' && typeof retriable === 'boolean';
}

/** Wraps an error of a request. `what` says what failed, such as `cannot write to orders-0`. */
export function clientError(what: string, error: unknown, options: ClientErrorOptions = {}): ClientError {
  if (error instanceof ClientError) return error;
  const { code, retriable } = isKafkaError(error) ? error : { code: 'UNEXPECTED', retriable: false };
  const reason = messageOf(error);
  const advice = ADVICE[code] === undefined ? '' : ` (${ADVICE[code]})`;
  return new ClientError(code, `${what}: ${reason}${advice}`, { retriable, cause: error, ...options });
}

/** Returns a `KafkaError` unchanged. Wraps any other error in a `KafkaError` with the code UNEXPECTED. */
export function toKafkaError(error: unknown): KafkaError {
  if (error instanceof KafkaError) return error;
  return new KafkaError('UNEXPECTED', messageOf(error), { cause: error });
}
