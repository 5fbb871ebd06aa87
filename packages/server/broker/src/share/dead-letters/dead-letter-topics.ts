/**
 * Finds and creates the topics that share groups use as dead letter queues, and appends batches to them (KIP-1191).
 *
 * Whoever may configure a group chooses its topic, and the broker then writes with its own permissions. So the topic
 * must allow that with `errors.deadletterqueue.group.enable`, and its name must have the prefix of the cluster.
 * Source: org.apache.kafka.server.share.dlq.ShareGroupDLQStateManager.
 */
import type { Uuid } from '@skarab/base';
import { ConfigResourceType, type DynamicBrokerConfig, resolveTopicConfig } from '@skarab/config';
import type { NodeChannels } from '@skarab/connections';
import type { TopicPartition } from '@skarab/coordinator';
import type { MetadataImage } from '@skarab/metadata';
import {
  type CreateTopicsRequest,
  type CreateTopicsResponse,
  ErrorCode,
  newCreatableTopic,
  newCreateTopicsRequest,
  newProduceRequest,
  produceApi,
} from '@skarab/protocol';
import type { Purgatory } from '../../replica/purgatory.ts';
import type { ReplicaSet } from '../../replica/replica-set.ts';
import { type DeadLetterFailure, failureOf } from './dead-letter-failure.ts';

interface DeadLetterTopicsOptions {
  readonly config: DynamicBrokerConfig;
  readonly image: () => MetadataImage;
  /** Returns the leader of a partition, or -1 if none is available. */
  readonly leaderOf: (at: TopicPartition) => number | undefined;
  readonly createTopics: (request: CreateTopicsRequest) => Promise<CreateTopicsResponse>;
  readonly replicas: ReplicaSet;
  readonly purgatory: Purgatory;
  readonly peers: Pick<NodeChannels, 'send'>;
}

/** The partition that takes the dead letters of a share partition. */
export interface DeadLetterTarget extends TopicPartition {
  readonly topicId: Uuid;
  readonly leaderId: number;
  /** `max.message.bytes` */
  readonly maxBatchBytes: number;
}

interface Outcome {
  readonly errorCode: ErrorCode;
  readonly errorMessage?: string | null;
}

const ENABLE = 'errors.deadletterqueue.group.enable';
const PREFIX = 'errors.deadletterqueue.topic.name.prefix';
const AUTO_CREATE = 'errors.deadletterqueue.auto.create.topics.enable';
const ALL_REPLICAS = -1;
const TIMEOUT_MS = 20_000;
/** The errors that are about a batch, and not about the partition. */
const BATCH_ERRORS: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.INVALID_RECORD,
  ErrorCode.INVALID_TIMESTAMP,
]);

export class DeadLetterTopics {
  readonly #options: DeadLetterTopicsOptions;

  constructor(options: DeadLetterTopicsOptions) {
    this.#options = options;
  }

  /** Returns where the dead letters of a source partition go. A missing topic is created if that is allowed. */
  async targetOf(topic: string, sourcePartition: number): Promise<DeadLetterTarget | DeadLetterFailure> {
    const { config, image, leaderOf } = this.#options;
    const wrong = (reason: string): DeadLetterFailure => ({ kind: 'configuration', reason });
    const prefix = config.current.get(PREFIX);
    if (topic === '') return wrong('the group no longer has errors.deadletterqueue.topic.name');
    if (topic.startsWith('__')) return wrong(`the name ${topic} starts with __; choose another topic`);
    if (!topic.startsWith(prefix)) return wrong(`the name ${topic} does not start with ${prefix} (${PREFIX})`);

    const known = image().topics.byName.get(topic);
    if (known === undefined)
      return config.current.get(AUTO_CREATE)
        ? this.#create(topic)
        : wrong(`the topic ${topic} does not exist; create it with ${ENABLE}=true, or set ${AUTO_CREATE}=true`);

    const settings = resolveTopicConfig(image().configs.get(ConfigResourceType.TOPIC, topic), config.current);
    if (!settings.isDeadLetterQueue) return wrong(`the topic ${topic} needs ${ENABLE}=true`);

    const partition = sourcePartition % known.partitions.length;
    const leaderId = leaderOf({ topic, partition }) ?? -1;
    if (leaderId === -1) return { kind: 'outage', reason: `${topic}-${partition} has no leader` };
    return { topic, topicId: known.id, partition, leaderId, maxBatchBytes: settings.maxMessageBytes };
  }

  /** Whether a topic that this broker has hosted has been deleted since. */
  isDeleted(topicId: Uuid): boolean {
    return !this.#options.image().topics.byId.has(topicId);
  }

  /** Returns an outage even after a success, because this broker learns of the new topic a little later. */
  async #create(name: string): Promise<DeadLetterFailure> {
    const configs = [
      { name: ENABLE, value: 'true' },
      { name: 'message.timestamp.type', value: 'CreateTime' },
    ];
    const topics = [newCreatableTopic({ name, numPartitions: -1, replicationFactor: -1, configs })];
    const { errorCode, errorMessage } = await this.#options
      .createTopics(newCreateTopicsRequest({ timeoutMs: TIMEOUT_MS, topics }))
      .then((response): Outcome => response.topics[0]!, networkFailure);
    if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS)
      return { kind: 'outage', reason: `the topic ${name} is being created` };
    return failureOf(`create the topic ${name}`, errorCode, 'configuration', errorMessage);
  }

  /** Appends a batch. Resolves with null once all in-sync replicas have it. Never rejects. */
  async append(target: DeadLetterTarget, batch: Uint8Array): Promise<DeadLetterFailure | null> {
    const isLocal = target.leaderId === this.#options.config.current.nodeId;
    const appended = isLocal ? this.#appendLocally(target, batch) : this.#produce(target, batch).catch(networkFailure);
    const { errorCode, errorMessage } = await appended;
    if (errorCode === ErrorCode.NONE) return null;

    const action = `append to ${target.topic}-${target.partition}`;
    if (errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED)
      return failureOf(action, errorCode, 'configuration', 'the principal of the brokers needs WRITE on the topic');
    // An unexpected error is no evidence that the records can never be appended.
    return failureOf(action, errorCode, BATCH_ERRORS.has(errorCode) ? 'records' : 'outage', errorMessage);
  }

  async #appendLocally({ topic, topicId, partition }: DeadLetterTarget, batch: Uint8Array): Promise<Outcome> {
    const { replicas, purgatory } = this.#options;
    const replica = replicas.get(topic, partition);
    if (replica?.topicId !== topicId || replica.isOffline) return { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER };
    const result = replica.append(batch, ALL_REPLICAS, 'client');
    if ('errorMessage' in result) return result;

    return await new Promise((resolve) => {
      const parked = purgatory.park(TIMEOUT_MS, () => resolve({ errorCode: ErrorCode.REQUEST_TIMED_OUT }));
      replica.whenAcknowledged(ALL_REPLICAS, result.nextOffset, (errorCode) => {
        parked.complete();
        resolve({ errorCode });
      });
    });
  }

  async #produce({ topic, topicId, partition, leaderId }: DeadLetterTarget, records: Uint8Array): Promise<Outcome> {
    const topicData = [{ name: topic, topicId, partitionData: [{ index: partition, records }] }];
    const request = newProduceRequest({ acks: ALL_REPLICAS, timeoutMs: TIMEOUT_MS, topicData });
    const { responses } = await this.#options.peers.send(leaderId, produceApi, request);
    return responses[0]?.partitionResponses[0] ?? { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR };
  }
}

function networkFailure(error: unknown): Outcome {
  return { errorCode: ErrorCode.NETWORK_EXCEPTION, errorMessage: String(error) };
}
