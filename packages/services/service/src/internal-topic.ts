/**
 * Creates and checks an internal topic. A service uses such a topic to keep its state, or to pass messages between its
 * nodes.
 */
import { type Clock, type KafkaError, StateError, sleep } from '@skarab/base';
import type { Admin } from '@skarab/client';

export interface InternalTopic {
  readonly name: string;
  /** The partition count with which a missing topic is created. */
  readonly partitions: number;
  /**
   * The replication factor with which a missing topic is created. Default: three, or the number of brokers if there are
   * fewer.
   */
  readonly replicationFactor?: number | undefined;
  /**
   * Whether the service starts even if it lacks the permission to read the topic's configuration, and so cannot check
   * it. Default: false.
   */
  readonly mayBeUnchecked?: boolean;
  /**
   * The configuration of a new topic. If `cleanup.policy` is `compact`, an existing topic must have that policy too.
   */
  readonly configs: Readonly<Record<string, string>>;
  /**
   * Whether the service depends on the order of all records, which only a single partition preserves. Default: false.
   */
  readonly isOrdered?: boolean;
  /** Whether the service reads the records that the topic already has, or only new records. */
  readonly from: 'earliest' | 'latest';
  /** The name of the setting that forbids creating the topic. Default: a missing topic is created. */
  readonly creationDisabledBy?: string | undefined;
}

/** A topic that is ready for a `TopicLog`. */
export interface PreparedTopic extends Pick<InternalTopic, 'name' | 'from'> {
  /** The offset at which reading starts, for each of the topic's partitions. */
  readonly starts: readonly { readonly partition: number; readonly offset: number }[];
}

/**
 * Creates the topic if it is missing.
 *
 * @throws AdminError
 * @throws StateError if an existing topic would lose the service's records or their order, or if a missing one may not
 * be created.
 */
export async function prepareTopic(
  admin: Admin,
  { name, partitions, replicationFactor, configs, isOrdered, mayBeUnchecked, from, creationDisabledBy }: InternalTopic,
  clock: Clock,
): Promise<PreparedTopic> {
  const replicas = replicationFactor === undefined ? {} : { replicationFactor };
  const { partitions: found } = await (creationDisabledBy === undefined
    ? admin.ensureTopic({ name, partitions, configs, ...replicas })
    : admin.describeTopics(name).catch((error: KafkaError) => {
        if (error.code !== 'UNKNOWN_TOPIC_OR_PARTITION') throw error;
        throw new StateError(`the topic ${name} is missing: create it, or set ${creationDisabledBy}=true`);
      }));
  if (isOrdered === true && found.length > 1)
    throw new StateError(`the topic ${name} has ${found.length} partitions, but the service needs a topic with one`);
  if (configs['cleanup.policy'] === 'compact')
    await checkCompacted(admin, name, clock).catch((error: KafkaError) => {
      if (mayBeUnchecked !== true || error.code !== 'TOPIC_AUTHORIZATION_FAILED') throw error;
    });
  const starts = await admin.listOffsets(found.map((_, partition) => ({ topic: name, partition, at: from })));
  return { name, from, starts };
}

/**
 * Returns a configuration of a topic that exists. It retries for ten seconds while a broker does not know the topic
 * yet, as when several nodes start at once and one has just created it.
 *
 * @throws KafkaError
 */
export async function readTopicConfig(
  admin: Admin,
  name: string,
  key: string,
  clock: Clock,
): Promise<string | undefined> {
  for (let attempt = 1; ; attempt++) {
    try {
      const { configs } = await admin.describeConfigs({ type: 'TOPIC', name, configs: [key] });
      return configs[0]?.value ?? undefined;
    } catch (error) {
      if ((error as KafkaError).code !== 'UNKNOWN_TOPIC_OR_PARTITION' || attempt === 100) throw error;
    }
    await sleep(clock, 100);
  }
}

async function checkCompacted(admin: Admin, name: string, clock: Clock): Promise<void> {
  const policy = await readTopicConfig(admin, name, 'cleanup.policy', clock);
  if (policy === 'compact') return;
  throw new StateError(
    `the topic ${name} has cleanup.policy=${policy}, with which brokers delete records that are in use: set it to compact`,
  );
}
