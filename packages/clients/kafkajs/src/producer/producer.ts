/**
 * The kafkajs producer. kafkajs sets `acks` and `compression` per call, but @skarab/client sets them per producer, so
 * there is one underlying producer for each combination.
 */
import type { ProducerOptions, Producer as RecordProducer } from '@skarab/client';
import { ensure } from '../checks.ts';
import type { Cluster } from '../cluster.ts';
import { KafkaJSError } from '../errors.ts';
import { Instrumentation, networkEvents, type On } from '../instrumentation.ts';
import { lenient } from '../lenient-options.ts';
import type { LocalMembers } from '../local-members.ts';
import type { Logger } from '../logger.ts';
import { backoffOptions, type RetryOptions, resolvedRetry, retryBudgetMs } from '../retry.ts';
import { translatedError } from '../translated-error.ts';
import { CODEC_NAMES } from './compression.ts';
import { type ICustomPartitioner, Partitioners } from './partitioners.ts';
import { PendingCalls } from './pending-calls.ts';
import { createTransaction, type Transaction } from './transaction.ts';
import {
  checkBatch,
  MessageWriter,
  type ProducerBatch,
  type RecordMetadata,
  type Sender,
  type SendOptions,
  senderOf,
  type Target,
} from './writer.ts';

/** The options of `kafka.producer()`. */
export interface ProducerConfig {
  /** Creates the function that chooses the partition of each message. Default: `Partitioners.DefaultPartitioner`. */
  createPartitioner?: ICustomPartitioner | undefined;
  /** How failed sends are retried. Its fields override those of the option `retry` of `Kafka`. */
  retry?: RetryOptions | undefined;
  /** How long metadata is cached, in milliseconds. Default: 300000. */
  metadataMaxAge?: number | undefined;
  /** Whether brokers may create a missing topic when the producer sends to it. Default: true. */
  allowAutoTopicCreation?: boolean | undefined;
  /**
   * If true, every send must use `acks: -1`. The option has no other effect on sends, because sends with `acks: -1` are
   * always idempotent.
   */
  idempotent?: boolean | undefined;
  /** Enables `transaction()`. A producer with this ID fences all earlier ones with the same ID. */
  transactionalId?: string | undefined;
  /** How long a transaction may stay open, in milliseconds. Default: 60000. */
  transactionTimeout?: number | undefined;
  /** How many requests may be in flight to one broker. The default is 5, and higher values count as 5. */
  maxInFlightRequests?: number | undefined;
}

const EVENTS = {
  CONNECT: 'producer.connect',
  DISCONNECT: 'producer.disconnect',
  ...networkEvents('producer'),
} as const;

/** The names of the events that a producer emits. */
export type ProducerEvents = typeof EVENTS;

/** A producer that implements the kafkajs API. Create it with `kafka.producer()`, and call `connect` before sending. */
export interface Producer extends Sender {
  /** Checks that a broker can be reached, with retries. Sends fail until this has been called. */
  connect(): Promise<void>;
  /** Disconnects the producer, after waiting for pending `send` calls and aborting any open transaction. */
  disconnect(): Promise<void>;
  /** Returns the option `idempotent`. */
  isIdempotent(): boolean;
  /** The names of the events for `on`. */
  readonly events: ProducerEvents;
  /** Adds a listener for one of the `events`, and returns a function that removes it. */
  on: On<ProducerEvents>;
  /**
   * Begins a transaction.
   *
   * @throws KafkaJSNonRetriableError if the producer has no `transactionalId`.
   * @throws KafkaJSNonRetriableError if another transaction is open.
   */
  transaction(): Promise<Transaction>;
  /** Returns the logger of this producer. */
  logger(): Logger;
}

export interface ProducerDependencies extends ProducerConfig {
  readonly cluster: Cluster;
  readonly logger: Logger;
  readonly members: LocalMembers;
}

/** The state that lives from `connect` to `disconnect`. */
interface Connection {
  /** The underlying producers, keyed by the options that they were created for. */
  readonly producers: Map<string, RecordProducer>;
  /** The pending sends and commits. */
  readonly calls: PendingCalls;
  isInTransaction: boolean;
}

const LINGER_MS = 5;
const MAX_INT = 0x7fffffff;

export function createProducer(deps: ProducerDependencies): Producer {
  const { cluster, logger: rootLogger, retry, idempotent = false, transactionalId, members } = deps;
  const { createPartitioner = Partitioners.DefaultPartitioner } = deps;
  ensure(
    !idempotent || resolvedRetry(retry).retries >= 1,
    'Idempotent producer must allow retries to protect against transient errors',
  );
  const logger = rootLogger.namespace('Producer');
  const instrumentation = new Instrumentation('producer', EVENTS, logger);
  cluster.observe = instrumentation.observe;
  const writer = new MessageWriter(cluster, createPartitioner());
  let connection: Connection | undefined;
  let disconnecting: Promise<void> | undefined;

  /** @throws KafkaJSError unless the producer is connected. */
  const connected = (): Connection => {
    ensure(!disconnecting, `The producer is disconnecting; therefore, it can't safely accept messages anymore`);
    if (connection === undefined) throw new KafkaJSError('The producer is disconnected');
    return connection;
  };

  const producerFor = ({ producers }: Connection, options: SendOptions, transactional?: string): RecordProducer => {
    const { acks = -1, compression = 0 } = options;
    const name = `${acks} ${compression} ${transactional ?? ''}`;
    const known = producers.get(name);
    if (known !== undefined) return known;
    ensure(compression in CODEC_NAMES, `Invalid compression ${compression}: use one of CompressionTypes`);

    const producer = cluster.kafka.producer({
      ...retryOptions(retry, cluster.client.settings.requestTimeoutMs),
      acks: acks === -1 ? 'all' : (acks as 0 | 1),
      compression: CODEC_NAMES[compression],
      // Set no limit in the client: as in kafkajs, only the broker limits the size of messages, after compression.
      maxRequestSize: MAX_INT,
      metadataMaxAgeMs: cluster.metadataMaxAgeMs,
      maxInFlightRequests: Math.min(deps.maxInFlightRequests ?? 5, 5),
      transactionalId: transactional,
      transactionTimeoutMs: deps.transactionTimeout,
    });
    producers.set(name, producer);
    return producer;
  };

  /** Writes messages as part of the transaction `target`, or outside a transaction if it is undefined. */
  const sendBatch = async (given: ProducerBatch, target?: Target): Promise<RecordMetadata[]> => {
    const batch = lenient(given);
    checkBatch(batch, idempotent);
    const current = connected();
    try {
      return await current.calls.add(writer.write(target ?? producerFor(current, batch), batch));
    } catch (error) {
      throw translatedError(error);
    }
  };

  const transaction = async (): Promise<Transaction> => {
    ensure(transactionalId, 'Must provide transactional id for transactional producer');
    const current = connected();
    ensure(
      !current.isInTransaction,
      'There is already an ongoing transaction for this producer. Please end the transaction before beginning another.',
    );
    current.isInTransaction = true;

    const onEnded = (): void => {
      current.isInTransaction = false;
    };

    try {
      const open = await producerFor(current, {}, transactionalId).beginTransaction();
      const isConnected = (): boolean => connection === current;
      const created = createTransaction({
        open,
        sendBatch: (batch) => sendBatch(batch, open),
        members,
        isConnected,
        onEnded,
      });
      return { ...created, commit: () => current.calls.add(created.commit()) };
    } catch (error) {
      onEnded();
      throw translatedError(error);
    }
  };

  const disconnect = async (): Promise<void> => {
    await connection?.calls.settled();
    await Promise.all([...(connection?.producers.values() ?? [])].map((producer) => producer.close()));
    connection = undefined;
    disconnecting = undefined;
    cluster.disconnect();
    instrumentation.emit('DISCONNECT');
  };

  return {
    connect: async () => {
      await cluster.connect(disconnecting);
      connection ??= { producers: new Map(), calls: new PendingCalls(), isInTransaction: false };
      instrumentation.emit('CONNECT');
    },
    disconnect: () => {
      cluster.cancelConnects();
      disconnecting ??= disconnect();
      return disconnecting;
    },
    isIdempotent: () => idempotent,
    events: EVENTS,
    on: instrumentation.on,
    ...senderOf((batch) => sendBatch(batch)),
    transaction,
    logger: () => logger,
  };
}

/** Converts the number of retries into timeouts, so that a record has as much time as it would have in kafkajs. */
function retryOptions(retry: RetryOptions | undefined, requestTimeoutMs: number): ProducerOptions {
  const budgetMs = retryBudgetMs(retry);
  return {
    requestTimeoutMs: Math.min(requestTimeoutMs, MAX_INT - LINGER_MS),
    ...backoffOptions(retry),
    maxBlockMs: Math.min(budgetMs + requestTimeoutMs, MAX_INT),
    deliveryTimeoutMs: Math.min(budgetMs + requestTimeoutMs + LINGER_MS, MAX_INT),
  };
}
