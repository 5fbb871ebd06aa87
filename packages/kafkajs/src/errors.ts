/**
 * The errors of kafkajs. Applications recognize them by `name`, `type`, `code` and `retriable`.
 */
import type { PartitionMetadata } from './cluster.ts';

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

export class KafkaJSNonRetriableError extends KafkaJSError {
  override name = 'KafkaJSNonRetriableError';

  constructor(reason?: Reason, { cause }: ErrorOptions = {}) {
    super(reason, { retriable: false, cause });
  }
}

/** An error code that a broker has returned. */
export interface ProtocolFailure {
  readonly message: string;
  /** The name of the error code in kafkajs, which is an older one for a few codes. */
  readonly type: string;
  readonly code: number;
  readonly retriable: boolean;
  readonly cause?: Error | undefined;
}

export class KafkaJSProtocolError extends KafkaJSError {
  override name = 'KafkaJSProtocolError';
  readonly type: string;
  readonly code: number;

  /** Tests of applications pass a text or an error. */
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

export interface KafkaJSOffsetOutOfRangeMetadata {
  topic: string;
  partition: number;
}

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

export class KafkaJSMemberIdRequired extends KafkaJSProtocolError {
  override name = 'KafkaJSMemberIdRequired';
  readonly memberId: string;

  constructor(failure: ProtocolFailure, { memberId }: { readonly memberId: string }) {
    super(failure);
    this.memberId = memberId;
  }
}

export interface KafkaJSNumberOfRetriesExceededMetadata {
  retryCount: number;
  retryTime: number;
}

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

export interface KafkaJSConnectionErrorMetadata {
  broker?: string;
  code?: string;
}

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

export interface KafkaJSRequestTimeoutErrorMetadata {
  broker: string;
  clientId: string;
  correlationId: number;
  createdAt: number;
  sentAt: number;
  pendingDuration: number;
}

export class KafkaJSRequestTimeoutError extends KafkaJSError {
  override name = 'KafkaJSRequestTimeoutError';

  constructor(reason: Reason, metadata?: KafkaJSRequestTimeoutErrorMetadata) {
    super(reason);
    Object.assign(this, metadata);
  }
}

export class KafkaJSMetadataNotLoaded extends KafkaJSError {
  override name = 'KafkaJSMetadataNotLoaded';
}

export interface KafkaJSTopicMetadataNotLoadedMetadata {
  topic: string;
}

export class KafkaJSTopicMetadataNotLoaded extends KafkaJSMetadataNotLoaded {
  override name = 'KafkaJSTopicMetadataNotLoaded';
  readonly topic: string | undefined;

  constructor(reason: Reason, { topic }: Partial<KafkaJSTopicMetadataNotLoadedMetadata> = {}) {
    super(reason);
    this.topic = topic;
  }
}

export interface KafkaJSStaleTopicMetadataAssignmentMetadata {
  topic: string;
  unknownPartitions: PartitionMetadata[];
}

export class KafkaJSStaleTopicMetadataAssignment extends KafkaJSError {
  override name = 'KafkaJSStaleTopicMetadataAssignment';

  constructor(reason: Reason, metadata?: KafkaJSStaleTopicMetadataAssignmentMetadata) {
    super(reason);
    Object.assign(this, metadata);
  }
}

export interface KafkaJSDeleteGroupsErrorGroups {
  readonly groupId: string;
  readonly errorCode: number;
  readonly error: KafkaJSError;
}

export class KafkaJSDeleteGroupsError extends KafkaJSError {
  override name = 'KafkaJSDeleteGroupsError';
  readonly groups: readonly KafkaJSDeleteGroupsErrorGroups[];

  constructor(reason: Reason, groups: readonly KafkaJSDeleteGroupsErrorGroups[] = []) {
    super(reason);
    this.groups = groups;
  }
}

export interface KafkaJSServerDoesNotSupportApiKeyMetadata {
  apiKey: number;
  apiName: string;
}

export class KafkaJSServerDoesNotSupportApiKey extends KafkaJSNonRetriableError {
  override name = 'KafkaJSServerDoesNotSupportApiKey';

  constructor(reason: Reason, metadata?: KafkaJSServerDoesNotSupportApiKeyMetadata) {
    super(reason);
    Object.assign(this, metadata);
  }
}

export class KafkaJSBrokerNotFound extends KafkaJSError {
  override name = 'KafkaJSBrokerNotFound';
}

export class KafkaJSPartialMessageError extends KafkaJSNonRetriableError {
  override name = 'KafkaJSPartialMessageError';
}

export class KafkaJSSASLAuthenticationError extends KafkaJSNonRetriableError {
  override name = 'KafkaJSSASLAuthenticationError';
}

export class KafkaJSGroupCoordinatorNotFound extends KafkaJSNonRetriableError {
  override name = 'KafkaJSGroupCoordinatorNotFound';
}

export class KafkaJSNotImplemented extends KafkaJSNonRetriableError {
  override name = 'KafkaJSNotImplemented';
}

export class KafkaJSTimeout extends KafkaJSNonRetriableError {
  override name = 'KafkaJSTimeout';
}

export class KafkaJSLockTimeout extends KafkaJSTimeout {
  override name = 'KafkaJSLockTimeout';
}

export class KafkaJSUnsupportedMagicByteInMessageSet extends KafkaJSNonRetriableError {
  override name = 'KafkaJSUnsupportedMagicByteInMessageSet';
}

export interface KafkaJSDeleteTopicRecordsErrorPartition {
  readonly partition: number;
  readonly offset: string;
  readonly error: KafkaJSError;
}

export interface KafkaJSDeleteTopicRecordsErrorTopic {
  topic: string;
  partitions: KafkaJSDeleteTopicRecordsErrorPartition[];
}

export class KafkaJSDeleteTopicRecordsError extends KafkaJSError {
  override name = 'KafkaJSDeleteTopicRecordsError';
  readonly partitions: readonly KafkaJSDeleteTopicRecordsErrorPartition[];

  constructor({ partitions }: Pick<KafkaJSDeleteTopicRecordsErrorTopic, 'partitions'> & { topic?: string }) {
    super('Error while deleting records', { retriable: partitions.every(({ error }) => error.retriable) });
    this.partitions = partitions;
  }
}

export class KafkaJSInvariantViolation extends KafkaJSNonRetriableError {
  override name = 'KafkaJSInvariantViolation';
}

/** Has the name of its base class in kafkajs too. */
export class KafkaJSInvalidVarIntError extends KafkaJSNonRetriableError {}

/** Has the name of its base class in kafkajs too. */
export class KafkaJSInvalidLongError extends KafkaJSNonRetriableError {}

export class KafkaJSCreateTopicError extends KafkaJSProtocolError {
  override name = 'KafkaJSCreateTopicError';
  readonly topic: string;

  constructor(failure: ProtocolFailure, topic: string) {
    super(failure);
    this.topic = topic;
  }
}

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

export class KafkaJSAggregateError extends Error {
  override name = 'KafkaJSAggregateError';
  readonly errors: readonly Error[];

  constructor(message: string, errors: readonly Error[]) {
    super(message);
    this.errors = errors;
  }
}

export class KafkaJSFetcherRebalanceError extends Error {}

export class KafkaJSNoBrokerAvailableError extends KafkaJSError {
  override name = 'KafkaJSNoBrokerAvailableError';

  constructor() {
    super('No broker available');
  }
}
