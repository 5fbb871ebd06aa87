/** Reads the topics of a snapshot, in pages, so that no response blocks the event loop for long. */
import { getOrInsert, KafkaError } from '@skarab/base';
import { checkResponse, describeConfigs, describeTopicPages, listReassignments } from '@skarab/client/admin';
import { ErrorCode } from '@skarab/protocol';
import type { PartitionState, TopicState } from '../core/cluster/snapshot.ts';
import { chunksOf, type HostContext } from './context.ts';

const TOPICS_PER_REQUEST = 500;
const NOTHING: readonly never[] = [];
const MIN_IN_SYNC = 'min.insync.replicas';

/**
 * Reads the named topics, or all topics. Topics that don't exist are left out.
 *
 * @throws KafkaError
 */
export async function readTopics(context: HostContext, names?: readonly string[]): Promise<TopicState[]> {
  // The controller knows about a reassignment before the brokers do, so its replica lists override those in the
  // metadata.
  const ongoing = await listReassignments(context.call());
  const byName = new Map(ongoing.map((one) => [`${one.topic}-${one.partition}`, one]));
  const topics = new Map<string, TopicState & { partitions: PartitionState[] }>();

  for (const chunk of names === undefined ? [[]] : chunksOf(names.toSorted(), TOPICS_PER_REQUEST)) {
    for await (const { name, topicId: id, partitions, errorCode } of describeTopicPages(context.call, chunk)) {
      if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) continue;
      checkResponse(errorCode);
      const topic = getOrInsert(topics, id, () => ({ name: name!, id, minInSyncReplicas: 1, partitions: [] }));

      for (const { partitionIndex: partition, leaderId, replicaNodes, isrNodes, offlineReplicas } of partitions) {
        const moving = byName.size === 0 ? undefined : byName.get(`${name}-${partition}`);
        topic.partitions[partition] = {
          partition,
          leader: leaderId,
          replicas: moving?.replicas ?? replicaNodes,
          isr: isrNodes,
          offline: offlineReplicas.length === 0 ? NOTHING : offlineReplicas,
          reassignment: moving && { adding: moving.addingReplicas, removing: moving.removingReplicas },
          logs: NOTHING,
          offsets: undefined,
          rates: undefined,
        };
      }
    }
  }

  // Drop a topic that was recreated between two pages. Such a topic appears under a new topic ID, without partition 0.
  const whole = [...topics.values()].filter(({ partitions }) => partitions[0] !== undefined);
  for (const chunk of chunksOf(whole, TOPICS_PER_REQUEST)) await readMinInSync(context, chunk);
  return whole;
}

async function readMinInSync({ call }: HostContext, topics: readonly TopicState[]): Promise<void> {
  const resources = topics.map(({ name }) => ({ type: 'TOPIC', name, configs: [MIN_IN_SYNC] }) as const);
  const outcomes = await describeConfigs(call(), resources);
  for (const topic of topics) {
    const outcome = outcomes.get(`TOPIC ${topic.name}`)!;
    if (!(outcome instanceof KafkaError)) topic.minInSyncReplicas = Number(outcome.configs[0]?.value ?? 1);
    else if (outcome.code !== 'UNKNOWN_TOPIC_OR_PARTITION') throw outcome;
  }
}
