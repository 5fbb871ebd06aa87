/** The kafkajs consumer. It joins its group in `run`, and restarts after an error that persists through all retries. */
import type { OffsetToCommit, TopicPartition } from '@skarab/client';
import { AdminAccess } from '../admin/admin-access.ts';
import { describeGroups, type GroupDescription } from '../admin/groups.ts';
import { ensure, offsetOf } from '../checks.ts';
import type { Cluster } from '../cluster.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { Instrumentation, type On } from '../instrumentation.ts';
import { lenient } from '../lenient-options.ts';
import type { LocalMembers } from '../local-members.ts';
import type { Logger } from '../logger.ts';
import { translatedError } from '../translated-error.ts';
import { roundRobin } from './assigners.ts';
import type { ConsumerConfig, ConsumerRunConfig } from './consumer-config.ts';
import { type ConsumerEvents, consumerEvents, type EmitConsumerEvent } from './consumer-events.ts';
import { FirstOffsets } from './first-offsets.ts';
import { type GroupRun, HEARTBEAT_INTERVAL_MS, SESSION_TIMEOUT_MS, type TopicPartitionOffset } from './group-run.ts';
import type { TopicPartitions, TopicSelection } from './paused-partitions.ts';
import { RunSupervisor } from './run-supervisor.ts';
import { type ConsumerSubscribeTopic, type ConsumerSubscribeTopics, Subscriptions } from './subscriptions.ts';

/** An offset for `commitOffsets`. It is the offset of the next message to read. */
export interface TopicPartitionOffsetAndMetadata extends TopicPartitionOffset {
  metadata?: string | null;
}

/** A consumer that implements the kafkajs API. Create it with `kafka.consumer()`. */
export interface Consumer {
  /** Checks that a broker can be reached, with retries. */
  connect(): Promise<void>;
  /** Stops the consumer, and closes its connections. */
  disconnect(): Promise<void>;
  /**
   * Adds topics or patterns to the subscription.
   *
   * @throws KafkaJSNonRetriableError while the consumer is running.
   */
  subscribe(subscription: ConsumerSubscribeTopics | ConsumerSubscribeTopic): Promise<void>;
  /** Starts passing messages to the handler. Resolves when the consumer has joined its group. */
  run(config?: ConsumerRunConfig): Promise<void>;
  /** Waits for the running handlers, and leaves the group. `run` may be called again afterwards. */
  stop(): Promise<void>;
  /** Commits the given offsets. The consumer must be running. */
  commitOffsets(offsets: TopicPartitionOffsetAndMetadata[]): Promise<void>;
  /** Moves to an offset in one partition. The offset -1 stands for the end, and -2 for the beginning. */
  seek(position: TopicPartitionOffset): void;
  /** Returns the state and the members of this consumer's group. It supports only the protocol `classic`. */
  describeGroup(): Promise<GroupDescription>;
  /**
   * Stops passing messages of these topics or partitions to the handler, until `resume` is called or the consumer
   * stops.
   */
  pause(topics: TopicSelection[]): void;
  /** Returns the assigned partitions that are paused. */
  paused(): TopicPartitions[];
  /** Continues with topics or partitions that were paused. */
  resume(topics: TopicSelection[]): void;
  /** The names of the events for `on`. */
  readonly events: ConsumerEvents;
  /** Adds a listener for one of the `events`, and returns a function that removes it. */
  on: On<ConsumerEvents>;
  /** Returns the logger of this consumer. */
  logger(): Logger;
}

export interface ConsumerDependencies extends ConsumerConfig {
  readonly cluster: Cluster;
  readonly logger: Logger;
  readonly members: LocalMembers;
}

export function createConsumer(deps: ConsumerDependencies): Consumer {
  const { cluster, logger: rootLogger, groupId, retry, members } = deps;
  checkConfig(deps);
  const logger = rootLogger.namespace('Consumer');
  const instrumentation = new Instrumentation('consumer', consumerEvents, logger);
  cluster.observe = instrumentation.observe;

  const assigners = (deps.partitionAssigners ?? [roundRobin]).map((assigner) =>
    typeof assigner === 'string' ? assigner : assigner({ groupId, logger, cluster }),
  );
  const subscriptions = new Subscriptions();
  const firstOffsets = new FirstOffsets(subscriptions);
  const emit: EmitConsumerEvent = (event, payload) => instrumentation.emit(event, payload);
  const runs = new RunSupervisor(
    { consumer: deps, cluster, assigners, subscriptions, firstOffsets, logger, emit },
    members,
  );

  /** The last call of `disconnect`. */
  let disconnecting: Promise<void> | undefined;

  /** @throws KafkaJSNonRetriableError unless the consumer runs. */
  const current = (): GroupRun => {
    const run = runs.current;
    ensure(run, 'Consumer group was not initialized, consumer#run must be called first');
    return run;
  };

  return {
    connect: async () => {
      // Don't wait for a pending disconnect inside a handler, because the disconnect waits for that handler.
      await cluster.connect(runs.current?.isCaller === true ? undefined : disconnecting);
      emit('CONNECT');
    },
    disconnect: async () => {
      cluster.cancelConnects();
      const stopped = runs.stop();
      disconnecting = (runs.ending ?? stopped).then(() => {
        // Close the connections only if the application has not called `run` again meanwhile.
        if (!runs.isStarted) cluster.disconnect();
        emit('DISCONNECT');
      });
      if (runs.current?.isCaller !== true) await disconnecting;
    },
    stop: () => runs.stop(),
    subscribe: async (subscription) => {
      ensure(!runs.isStarted, 'Cannot subscribe to topic while consumer is running');
      subscriptions.add({ ...subscription });
    },
    run: async (config) => {
      if (runs.isStarted) logger.warn('consumer#run was called, but the consumer is already running', { groupId });
      else await runs.run(lenient(config));
    },
    commitOffsets: async (offsets = []) => {
      ensure(Array.isArray(offsets), 'Invalid offsets: pass an array of { topic, partition, offset }');
      const checked = offsets.map(checkedCommit);
      const run = current();
      await run.joined;
      await run.commits.commitOffsets(checked).catch((error: unknown) => Promise.reject(translatedError(error)));
    },
    seek: (position) => {
      const { topic, partition } = checkedPosition(position, -2);
      current()
        .seek({ topic, partition, offset: String(position.offset) })
        .catch((error: Error) => logger.error(`Cannot seek: ${error.message}`, { topic, partition }));
    },
    describeGroup: async () => {
      const groups = describeGroups(new AdminAccess(cluster, retry), [groupId]);
      return (await groups.catch((error: unknown) => Promise.reject(translatedError(error))))[0]!;
    },
    pause: (selection = []) => {
      checkSelection(selection, 'pause');
      current().setPaused(selection, true);
    },
    paused: () => runs.current?.paused ?? [],
    resume: (selection = []) => {
      checkSelection(selection, 'resume');
      current().setPaused(selection, false);
    },
    events: consumerEvents,
    on: instrumentation.on,
    logger: () => logger,
  };
}

/**
 * The options that apply only to the classic protocol. With the `consumer` protocol, the broker decides these values.
 */
const CLASSIC_OPTIONS = ['partitionAssigners', 'sessionTimeout', 'heartbeatInterval'] as const;

function checkConfig(config: ConsumerConfig): void {
  const { groupId, groupProtocol = 'classic', sessionTimeout, heartbeatInterval } = config;
  if (!groupId) throw new KafkaJSNonRetriableError('Consumer groupId must be a non-empty string.');
  if (groupProtocol !== 'classic' && groupProtocol !== 'consumer')
    throw new KafkaJSNonRetriableError(`Invalid groupProtocol "${groupProtocol}": use "classic" or "consumer"`);
  const unused = CLASSIC_OPTIONS.find((name) => groupProtocol === 'consumer' && config[name] !== undefined);
  if (unused !== undefined)
    throw new KafkaJSNonRetriableError(`Remove ${unused}: with groupProtocol "consumer", the broker has this setting`);
  const intervalMs = heartbeatInterval ?? HEARTBEAT_INTERVAL_MS;
  const timeoutMs = sessionTimeout ?? SESSION_TIMEOUT_MS;
  if (intervalMs < timeoutMs) return;
  throw new KafkaJSNonRetriableError(
    `Consumer heartbeatInterval (${intervalMs}) must be lower than sessionTimeout (${timeoutMs}). It is recommended to set heartbeatInterval to approximately a third of the sessionTimeout.`,
  );
}

function checkSelection(selection: readonly TopicSelection[], what: 'pause' | 'resume'): void {
  ensure(Array.isArray(selection), `Invalid topics to ${what}: pass an array of { topic, partitions }`);
  for (const one of selection) {
    if (!one?.topic) throw new KafkaJSNonRetriableError(`Invalid topic ${one?.topic || one}`);
    const { partitions } = one;
    if (partitions === undefined || (Array.isArray(partitions) && !partitions.map(Number).some(Number.isNaN))) continue;
    throw new KafkaJSNonRetriableError(
      `Array of valid partitions required to ${what} specific partitions instead of ${partitions}`,
    );
  }
}

function checkedCommit(position: TopicPartitionOffsetAndMetadata): OffsetToCommit {
  const partition = checkedPosition(position, 0);
  const { offset, metadata = null } = position;
  ensure(
    metadata === null || typeof metadata === 'string',
    `Invalid offset metadata, expected string or null, received ${metadata}`,
  );
  return { ...partition, offset: Number(offset), ...(metadata && { metadata }) };
}

function checkedPosition(position: TopicPartitionOffset, least: number): TopicPartition {
  const { topic, partition, offset } = { ...position };
  if (!topic) throw new KafkaJSNonRetriableError(`Invalid topic ${topic}`);
  if (Number.isNaN(Number(partition)))
    throw new KafkaJSNonRetriableError(`Invalid partition, expected a number received ${partition}`);
  if (offsetOf(offset) < least) throw new KafkaJSNonRetriableError('Offset must not be a negative number');
  return { topic, partition: Number(partition) };
}
