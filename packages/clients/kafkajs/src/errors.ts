/**
 * The errors of kafkajs. Applications recognize them by `name`, `type`, `code` and `retriable`.
 */
import type { PartitionMetadata } from './partition-metadata.ts';

/** Details that can be passed to the constructor of an error. */
export interface KafkaJSErrorMetadata {
  retriable?: boolean | undefined;
  topic?: string;
  partitionId?: number;
  metadata?: PartitionMetadata;
}

interface ErrorOptions extends KafkaJSErrorMetadata {
  readonly cause?: unknown;
}

type Reason = string | (Error & { readonly helpUrl?: string | undefined });

/** The base class of most errors. `retriable` says whether another attempt may succeed. */
export class KafkaJSError extends Error {
  override name = 'KafkaJSError';
  readonly retriable: boolean;
  readonly helpUrl: string | undefined;
  declare readonly cause?: Error;

  constructor(reason: Reason = '', { retriable = true, cause }: ErrorOptions = {}) {
    super(typeof reason === 'string' ? reason : reason.message, { cause });
    this.retriable = retriable;
    this.helpUrl = typeof reason === 'string' ? undefined : reason.helpUrl;
  }
}

/** An error that another attempt would not resolve, such as an invalid argument. */
export class KafkaJSNonRetriableError extends KafkaJSError {
  override name = 'KafkaJSNonRetriableError';

  constructor(reason?: Reason, { cause }: ErrorOptions = {}) {
    super(reason, { retriable: false, cause });
  }
}

/** An error code that a broker has returned. */
export interface ProtocolFailure {
  readonly message: string;
  /** The name of the error code in kafkajs. For a few codes, this is an old name that Kafka has since changed. */
  readonly type: string;
  readonly code: number;
  readonly retriable: boolean;
  readonly cause?: Error | undefined;
}

/**
 * An error code that a broker has returned. `code` is its number, and `type` its name, such as
 * `TOPIC_AUTHORIZATION_FAILED`.
 */
export class KafkaJSProtocolError extends KafkaJSError {
  override name = 'KafkaJSProtocolError';
  readonly type: string;
  readonly code: number;

  /** `reason` may also be a string or an `Error`, because application tests construct this error from those types. */
  constructor(reason: ProtocolFailure | Error | string, options: ErrorOptions = {}) {
    const failure = (typeof reason === 'string' ? { message: reason } : reason) as ProtocolFailure;
    super(failure.message, {
      retriable: options.retriable ?? failure.retriable,
      cause: options.cause ?? failure.cause,
    });
    this.type = failure.type;
    this.code = failure.code;
  }
}

/** The details of a `KafkaJSOffsetOutOfRange`. */
export interface KafkaJSOffsetOutOfRangeMetadata {
  topic: string;
  partition: number;
}

/**
 * kafkajs throws this error when an offset is not in the log. This package never throws it, and exports it only for
 * compatibility.
 */
export class KafkaJSOffsetOutOfRange extends KafkaJSProtocolError {
  override name = 'KafkaJSOffsetOutOfRange';
  readonly topic: string;
  readonly partition: number;

  constructor(
    failure: ProtocolFailure | Error | string,
    { topic, partition }: KafkaJSOffsetOutOfRangeMetadata = { topic: '', partition: -1 },
  ) {
    super(failure);
    this.topic = topic;
    this.partition = partition;
  }
}

/**
 * kafkajs throws this error when a member must rejoin with a member ID. This package never throws it, and exports it
 * only for compatibility.
 */
export class KafkaJSMemberIdRequired extends KafkaJSProtocolError {
  override name = 'KafkaJSMemberIdRequired';
  readonly memberId: string;

  constructor(failure: ProtocolFailure, { memberId }: { readonly memberId: string }) {
    super(failure);
    this.memberId = memberId;
  }
}

/** The details of a `KafkaJSNumberOfRetriesExceeded`. `retryTime` is in milliseconds. */
export interface KafkaJSNumberOfRetriesExceededMetadata {
  retryCount: number;
  retryTime: number;
}

/** A call has failed in all its attempts. `cause` is the last error. */
export class KafkaJSNumberOfRetriesExceeded extends KafkaJSNonRetriableError {
  override name = 'KafkaJSNumberOfRetriesExceeded';
  readonly retryCount: number;
  readonly retryTime: number;

  constructor(
    error: Error | string,
    { retryCount, retryTime }: KafkaJSNumberOfRetriesExceededMetadata = { retryCount: 0, retryTime: 0 },
  ) {
    super(error, { cause: error });
    this.stack = `KafkaJSNumberOfRetriesExceeded\n  Caused by: ${(error as Error).stack ?? error}`;
    this.retryCount = retryCount;
    this.retryTime = retryTime;
  }
}

/** The details of a `KafkaJSConnectionError`. */
export interface KafkaJSConnectionErrorMetadata {
  broker?: string;
  code?: string;
}

/** A connection to a broker has failed. */
export class KafkaJSConnectionError extends KafkaJSError {
  override name = 'KafkaJSConnectionError';
  readonly broker: string | undefined;
  readonly code: string | undefined;

  constructor(reason: Reason, { broker, code }: KafkaJSConnectionErrorMetadata = {}) {
    super(reason);
    this.broker = broker;
    this.code = code;
  }
}

/** A connection to a broker was closed while it was in use. */
export class KafkaJSConnectionClosedError extends KafkaJSConnectionError {
  override name = 'KafkaJSConnectionClosedError';
  readonly host: string | undefined;
  readonly port: number | undefined;

  constructor(reason: Reason, { host, port }: { readonly host?: string; readonly port?: number } = {}) {
    super(reason, host === undefined ? {} : { broker: `${host}:${port}` });
    this.host = host;
    this.port = port;
  }
}

/** The details that kafkajs gives a `KafkaJSRequestTimeoutError`. */
export interface KafkaJSRequestTimeoutErrorMetadata {
  broker: string;
  clientId: string;
  correlationId: number;
  createdAt: number;
  sentAt: number;
  pendingDuration: number;
}

/** A request got no response in time. It may still have taken effect. */
export class KafkaJSRequestTimeoutError extends KafkaJSError {
  override name = 'KafkaJSRequestTimeoutError';

  constructor(reason: Reason, metadata?: KafkaJSRequestTimeoutErrorMetadata) {
    super(reason);
    Object.assign(this, metadata);
  }
}

/**
 * kafkajs throws this error when metadata is missing. This package never throws it, and exports it only for
 * compatibility.
 */
export class KafkaJSMetadataNotLoaded extends KafkaJSError {
  override name = 'KafkaJSMetadataNotLoaded';
}

/** The details of a `KafkaJSTopicMetadataNotLoaded`. */
export interface KafkaJSTopicMetadataNotLoadedMetadata {
  topic: string;
}

/**
 * kafkajs throws this error when the metadata of a topic is missing. This package never throws it, and exports it only
 * for compatibility.
 */
export class KafkaJSTopicMetadataNotLoaded extends KafkaJSMetadataNotLoaded {
  override name = 'KafkaJSTopicMetadataNotLoaded';
  readonly topic: string | undefined;

  constructor(reason: Reason, { topic }: Partial<KafkaJSTopicMetadataNotLoadedMetadata> = {}) {
    super(reason);
    this.topic = topic;
  }
}

/** The details of a `KafkaJSStaleTopicMetadataAssignment`. */
export interface KafkaJSStaleTopicMetadataAssignmentMetadata {
  topic: string;
  unknownPartitions: PartitionMetadata[];
}

/**
 * kafkajs throws this error when an assignment contains unknown partitions. This package never throws it, and exports
 * it only for compatibility.
 */
export class KafkaJSStaleTopicMetadataAssignment extends KafkaJSError {
  override name = 'KafkaJSStaleTopicMetadataAssignment';

  constructor(reason: Reason, metadata?: KafkaJSStaleTopicMetadataAssignmentMetadata) {
    super(reason);
    Object.assign(this, metadata);
  }
}

/** A group that `deleteGroups` could not delete, with the reason. */
export interface KafkaJSDeleteGroupsErrorGroups {
  readonly groupId: string;
  readonly errorCode: number;
  readonly error: KafkaJSError;
}

/** `deleteGroups` has failed for the groups in `groups`. */
export class KafkaJSDeleteGroupsError extends KafkaJSError {
  override name = 'KafkaJSDeleteGroupsError';
  readonly groups: readonly KafkaJSDeleteGroupsErrorGroups[];

  constructor(reason: Reason, groups: readonly KafkaJSDeleteGroupsErrorGroups[] = []) {
    super(reason);
    this.groups = groups;
  }
}

/** The details that kafkajs gives a `KafkaJSServerDoesNotSupportApiKey`. */
export interface KafkaJSServerDoesNotSupportApiKeyMetadata {
  apiKey: number;
  apiName: string;
}

/** The broker supports no version of a request that the call needs. */
export class KafkaJSServerDoesNotSupportApiKey extends KafkaJSNonRetriableError {
  override name = 'KafkaJSServerDoesNotSupportApiKey';

  constructor(reason: Reason, metadata?: KafkaJSServerDoesNotSupportApiKeyMetadata) {
    super(reason);
    Object.assign(this, metadata);
  }
}

/** No broker was found that leads a partition. */
export class KafkaJSBrokerNotFound extends KafkaJSError {
  override name = 'KafkaJSBrokerNotFound';
}

/**
 * kafkajs throws this error when a message is truncated. This package never throws it, and exports it only for
 * compatibility.
 */
export class KafkaJSPartialMessageError extends KafkaJSNonRetriableError {
  override name = 'KafkaJSPartialMessageError';
}

/** Authentication has failed, or the option `sasl` is invalid. */
export class KafkaJSSASLAuthenticationError extends KafkaJSNonRetriableError {
  override name = 'KafkaJSSASLAuthenticationError';
}

/**
 * kafkajs throws this error when a group has no coordinator. This package never throws it, and exports it only for
 * compatibility.
 */
export class KafkaJSGroupCoordinatorNotFound extends KafkaJSNonRetriableError {
  override name = 'KafkaJSGroupCoordinatorNotFound';
}

/**
 * kafkajs throws this error when a feature is not implemented. This package never throws it, and exports it only for
 * compatibility.
 */
export class KafkaJSNotImplemented extends KafkaJSNonRetriableError {
  override name = 'KafkaJSNotImplemented';
}

/** A wait has timed out, such as the wait for the leaders of new topics. */
export class KafkaJSTimeout extends KafkaJSNonRetriableError {
  override name = 'KafkaJSTimeout';
}

/**
 * kafkajs throws this error when it cannot acquire a lock in time. This package never throws it, and exports it only
 * for compatibility.
 */
export class KafkaJSLockTimeout extends KafkaJSTimeout {
  override name = 'KafkaJSLockTimeout';
}

/**
 * kafkajs throws this error when a message has an unexpected format. This package never throws it, and exports it only
 * for compatibility.
 */
export class KafkaJSUnsupportedMagicByteInMessageSet extends KafkaJSNonRetriableError {
  override name = 'KafkaJSUnsupportedMagicByteInMessageSet';
}

/** A partition in which `deleteTopicRecords` has failed, with the reason. */
export interface KafkaJSDeleteTopicRecordsErrorPartition {
  readonly partition: number;
  readonly offset: string;
  readonly error: KafkaJSError;
}

/** The details of a `KafkaJSDeleteTopicRecordsError`. */
export interface KafkaJSDeleteTopicRecordsErrorTopic {
  topic: string;
  partitions: KafkaJSDeleteTopicRecordsErrorPartition[];
}

/** `deleteTopicRecords` has failed for the partitions in `partitions`. */
export class KafkaJSDeleteTopicRecordsError extends KafkaJSError {
  override name = 'KafkaJSDeleteTopicRecordsError';
  readonly partitions: readonly KafkaJSDeleteTopicRecordsErrorPartition[];

  constructor({ partitions }: Pick<KafkaJSDeleteTopicRecordsErrorTopic, 'partitions'> & { topic?: string }) {
    super('Error while deleting records', { retriable: partitions.every(({ error }) => error.retriable) });
    this.partitions = partitions;
  }
}

/**
 * kafkajs throws this error when it detects an internal bug. This package never throws it, and exports it only for
 * compatibility.
 */
export class KafkaJSInvariantViolation extends KafkaJSNonRetriableError {
  override name = 'KafkaJSInvariantViolation';
}

/**
 * kafkajs throws this error for a malformed varint. This package never throws it. As in kafkajs, `name` is inherited
 * from the base class.
 */
export class KafkaJSInvalidVarIntError extends KafkaJSNonRetriableError {}

/**
 * kafkajs throws this error for a malformed long. This package never throws it. As in kafkajs, `name` is inherited from
 * the base class.
 */
export class KafkaJSInvalidLongError extends KafkaJSNonRetriableError {}

/** The failure of one topic in `createTopics`, inside a `KafkaJSAggregateError`. */
export class KafkaJSCreateTopicError extends KafkaJSProtocolError {
  override name = 'KafkaJSCreateTopicError';
  readonly topic: string;

  constructor(failure: ProtocolFailure, topic: string) {
    super(failure);
    this.topic = topic;
  }
}

/** The failure of one partition in `alterPartitionReassignments`, inside a `KafkaJSAggregateError`. */
export class KafkaJSAlterPartitionReassignmentsError extends KafkaJSProtocolError {
  override name = 'KafkaJSAlterPartitionReassignmentsError';
  readonly topic: string;
  readonly partition: number;

  constructor(failure: ProtocolFailure, topic: string, partition: number) {
    super(failure);
    this.topic = topic;
    this.partition = partition;
  }
}

/** A call has failed for some of its items, such as topics. `errors` has one error for each failed item. */
export class KafkaJSAggregateError extends Error {
  override name = 'KafkaJSAggregateError';
  readonly errors: readonly Error[];

  constructor(message: string, errors: readonly Error[]) {
    super(message);
    this.errors = errors;
  }
}

/**
 * kafkajs throws this error when it must restart its fetchers. This package never throws it, and exports it only for
 * compatibility.
 */
export class KafkaJSFetcherRebalanceError extends Error {}

/**
 * kafkajs throws this error when a consumer has no brokers. This package never throws it, and exports it only for
 * compatibility.
 */
export class KafkaJSNoBrokerAvailableError extends KafkaJSError {
  override name = 'KafkaJSNoBrokerAvailableError';

  constructor() {
    super('No broker available');
  }
}
