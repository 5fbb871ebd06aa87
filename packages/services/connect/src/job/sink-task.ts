/** Sets up a sink task with its converters, its dead letter queue and its consumer. `SinkPump` moves the records. */
import type { Admin, ConsumerRecord } from '@skarab/client';
import {
  JavaPattern,
  type PartitionOffset,
  type RecordOrigin,
  readSettings,
  type SinkConnector,
  type SinkRecord,
  type TopicPartition,
} from '@skarab/connector';
import { clientProperties } from '../core/client-properties.ts';
import { codeOf } from '../core/connect-error.ts';
import { sinkConfig } from '../core/connector-config.ts';
import { CommitTimer } from './commit-timer.ts';
import { watchTopics } from './consumer-watch.ts';
import { DeadLetterQueue } from './dead-letter-queue.ts';
import type { JobScope } from './job-scope.ts';
import { RecordErrors } from './record-errors.ts';
import { RecordStages, type Stage } from './record-stages.ts';
import { knownId, SinkPump } from './sink-pump.ts';

/**
 * Use the classic group protocol, because it is the JVM's default, and JVM and Skarab tasks may share a consumer group.
 */
const CONSUMER_DEFAULTS = { 'auto.offset.reset': 'earliest', 'group.protocol': 'classic' };

/** A record's `origin` that also keeps the consumed record, so that its original bytes can go to the DLQ. */
class RetainedOrigin implements RecordOrigin {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly topicId: string | undefined;
  readonly leaderEpoch: number | undefined;
  readonly timestamp: number;
  readonly #consumed: ConsumerRecord;

  constructor(consumed: ConsumerRecord, topicId: string | undefined, leaderEpoch: number | undefined) {
    this.topic = consumed.topic;
    this.partition = consumed.partition;
    this.offset = consumed.offset;
    this.topicId = topicId;
    this.leaderEpoch = leaderEpoch;
    this.timestamp = consumed.timestamp;
    this.#consumed = consumed;
  }

  static consumedOf(origin: PartitionOffset): ConsumerRecord {
    if (#consumed in origin) return origin.#consumed;
    throw new TypeError('reject() needs a record with the origin that put() has received');
  }
}

export async function runSinkTask(scope: JobScope, plugin: SinkConnector): Promise<void> {
  const { job, config, worker } = scope.spec;
  const settings = readSettings(sinkConfig, config);
  const stages = new RecordStages(scope);
  const context = scope.connectorContext(plugin);
  const defaults = {
    ...CONSUMER_DEFAULTS,
    ...plugin.consumerDefaults,
    ...scope.clientId('consumer'),
    'group.id': `connect-${job.connector}`,
  };
  const kafka = scope.kafkaFor('consumer', defaults);
  const admin = scope.own(kafka.admin());
  const deadLetterQueue = await DeadLetterQueue.open(scope, settings);

  let pump: SinkPump | undefined;
  const errors: RecordErrors<PartitionOffset> = new RecordErrors(scope, {
    describe: ({ topic, partition, offset }) => ({ topic, partition, offset }),
    identify: ({ topic, partition, offset }) => `offset ${offset} of ${topic}-${partition}`,
    report: (item, stage, error) => {
      const isConsumed = 'keyBytes' in item;
      if (isConsumed && errors.isTolerant) pump?.onSkipped(item);
      deadLetterQueue?.write(isConsumed ? (item as ConsumerRecord) : RetainedOrigin.consumedOf(item), stage, error);
    },
  });

  let topicId: string | undefined;
  const guarded = errors.guard(stages, (item) => {
    const consumed = item as ConsumerRecord;
    const { topic, partition, offset, timestamp } = consumed;
    const leaderEpoch = consumed.leaderEpoch < 0 ? undefined : consumed.leaderEpoch;
    return stages.decode(
      consumed,
      deadLetterQueue === undefined
        ? { topic, partition, offset, topicId, leaderEpoch, timestamp }
        : new RetainedOrigin(consumed, topicId, leaderEpoch),
    );
  });
  const decode = (consumed: ConsumerRecord, id: string | undefined) => {
    topicId = id;
    return guarded(consumed);
  };

  const timer = new CommitTimer(scope);
  const put: Stage = { name: 'TASK_PUT', className: plugin.taskClass ?? plugin.className };
  const reject = ({ origin }: SinkRecord, error: unknown): void => errors.handleFailure(origin, put, error);
  scope.signal.throwIfAborted();

  const task = await scope.start(() =>
    plugin.start({
      ...context,
      taskId: job.task,
      reject,
      requestCommit: timer.request,
      requestRewind: () => pump?.requestRewind(),
      logStart: (partition) => findLogStart(admin, partition, scope.signal),
      flushDeadLetters: async () => deadLetterQueue?.flush(),
      clusterId: async () => (await admin.describeCluster({ signal: scope.signal })).clusterId,
      committedOffsets: async (partitions) => {
        const groupId = clientProperties('consumer', config, worker, defaults)['group.id']!;
        const { offsets } = await admin.listGroupOffsets({ groupId, partitions }, { signal: scope.signal });
        return offsets.map(({ topic, partition, offset, leaderEpoch, metadata }) => ({
          topic,
          partition,
          offset,
          ...(leaderEpoch >= 0 && { leaderEpoch }),
          ...(metadata && { metadata }),
        }));
      },
      partitionCount: async (topic) => (await admin.describeTopics(topic, { signal: scope.signal })).partitions.length,
    }),
  );
  scope.defer(() => task.close?.());
  scope.flushesOnStop = true;

  const topics = settings.topics.length > 0 ? settings.topics : topicMatcher(settings['topics.regex']);
  pump = new SinkPump({ scope, task, decode, deadLetterQueue }, (events) =>
    kafka.consumer({ ...events, topics, autoCommit: false, signal: scope.signal }),
  );
  if (job.task === 0) void watchTopics(scope, admin, topics);
  scope.link.onStarted();
  await Promise.all([pump.run().catch(scope.fail), timer.run(worker.settings.commitIntervalMs, () => pump.commit())]);
  await pump.finish();
}

async function findLogStart(admin: Admin, { topic, partition }: TopicPartition, signal: AbortSignal) {
  try {
    const { topicId } = await admin.describeTopics(topic, { signal });
    const [earliest] = await admin.listOffsets([{ topic, partition, at: 'earliest' }], { signal });
    return { topic, partition, offset: earliest!.offset, topicId: knownId(topicId) };
  } catch (error) {
    if (codeOf(error) === 'UNKNOWN_TOPIC_OR_PARTITION') return undefined;
    throw error;
  }
}

function topicMatcher(text: string): (topic: string) => boolean {
  const pattern = new JavaPattern(text);
  return (topic) => pattern.test(topic);
}
