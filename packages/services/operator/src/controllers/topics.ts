/** The KafkaTopic controller. It is unidirectional: changes go from the resource to Kafka, and never back. */
import { isUuid } from '@skarab/base';
import type { Admin, TopicDescription } from '@skarab/client';
import { KAFKA } from '../core/cluster/resources.ts';
import { InvalidResourceError, READY, warning } from '../core/conditions.ts';
import { toConfigStrings } from '../core/config-values.ts';
import type { StringMap } from '../core/objects.ts';
import {
  checkTopicOwnership,
  configChange,
  conflictingResources,
  finalFactors,
  isThrottle,
} from '../core/topic/decide.ts';
import type { ExistingTopic } from '../core/topic/export.ts';
import {
  isManaged,
  type ReplicasChange,
  TOPIC,
  TOPIC_FIELDS,
  type TopicResource,
  topicNameOf,
} from '../core/topic/resource.ts';
import type { ClusterConnection } from '../host/cluster-connection.ts';
import type { Controller, ReconcileContext, ReconcileResult } from '../host/controller.ts';
import { Finalizer, ignoring, parentOf, requireCluster } from './child-resources.ts';
import { followExecution, startExecution } from './executions.ts';

const FINALIZER = new Finalizer(TOPIC, 'strimzi.io/topic-operator');
const INTERNAL_TOPICS = ['__consumer_offsets', '__transaction_state', '__share_group_state'];
const MOVE_CHECK_MS = 5000;
const STALE_BROKER_MS = 500;
const UNKNOWN = 'UNKNOWN_TOPIC_OR_PARTITION';
const UNDELETABLE =
  'The Kafka has delete.topic.enable=false. Change that, or keep the topic: annotate this resource with strimzi.io/managed=false.';
const THROTTLES = warning({
  reason: 'IgnoredField',
  message: 'Throttled replicas have no effect in spec.config. The tool that reassigns the replicas manages them.',
});

export const topicController: Controller<TopicResource> = {
  kind: TOPIC,
  fieldSupport: TOPIC_FIELDS,
  parent: KAFKA,
  concurrency: 32,
  reconcile,
  maintain: (resource, context) => FINALIZER.dropIfOrphan(KAFKA, resource, context),
  async finalize(resource, context) {
    if (!FINALIZER.isOn(resource)) return undefined;
    const { topicId = '', topicName = '' } = resource.status ?? {};
    const isWanted =
      INTERNAL_TOPICS.includes(topicName) ||
      conflictingResources(resource, context.objects.list(TOPIC, context.namespace)).length > 0;
    // Delete by topic ID, so that a different topic with the same name is never deleted.
    if (isManaged(resource) && isUuid(topicId) && !isWanted && parentOf(KAFKA, resource, context) !== undefined) {
      const { connection } = await requireCluster(resource, context);
      await connection.admin.deleteTopics({ topicId }).catch((error) => {
        if (error.code === 'TOPIC_DELETION_DISABLED') throw new InvalidResourceError(UNDELETABLE, 'NotSupported');
        ignoring('UNKNOWN_TOPIC_ID')(error);
      });
    }
    await FINALIZER.set(resource, false, context);
    return undefined;
  },
};

async function reconcile(resource: TopicResource, context: ReconcileContext): Promise<ReconcileResult> {
  if (!isManaged(resource)) {
    await FINALIZER.set(resource, false, context);
    return { conditions: [{ type: 'Unmanaged', status: 'True' }], status: {} };
  }

  const { kafka, connection } = await requireCluster(resource, context);
  checkTopicOwnership(resource, context.objects.list(TOPIC, context.namespace));
  const { admin } = connection;
  const [name, { partitions, replicas, config } = {}] = [topicNameOf(resource), resource.spec];
  const wanted = toConfigStrings(config);
  const conditions = Object.keys(wanted).some(isThrottle) ? [READY, THROTTLES] : [READY];
  await FINALIZER.set(resource, true, context);

  const described = await admin.describeTopics(name).catch(ignoring(UNKNOWN));
  const existing = described && (await readTopic(admin, described, replicas).catch(ignoring(UNKNOWN)));
  if (described === undefined || existing === undefined) {
    const topic = { name, partitions, replicationFactor: replicas, configs: configChange(wanted, {})?.set };
    const created = await admin.createTopics(topic).catch(ignoring('TOPIC_ALREADY_EXISTS'));
    if (created !== undefined && resource.status?.topicId !== undefined) {
      const message = `The topic ${name} was missing in Kafka, so it was created again, without its records.`;
      await context.event({ reason: 'TopicRecreated', message }, 'Warning');
    }
    if (created !== undefined) return { conditions, status: { topicName: name, topicId: created.topicId } };
    return { requeueAfterMs: STALE_BROKER_MS };
  }

  if (partitions !== undefined && partitions < existing.factors.length)
    throw new InvalidResourceError(
      `Kafka cannot remove partitions. Set spec.partitions to ${existing.factors.length} again.`,
      'NotSupported',
    );

  const other = existing.factors.find((factor) => factor !== (replicas ?? factor));
  if (other !== undefined && kafka.spec?.cruiseControl === undefined)
    throw new InvalidResourceError(
      `The topic has ${other} replicas. Set spec.replicas to that, or allow moves with spec.cruiseControl in the Kafka.`,
      'NotSupported',
    );

  await alter(admin, existing, wanted, partitions);
  const replicasChange = await changeReplicas(resource, other === undefined ? undefined : replicas, connection);
  return {
    conditions,
    status: { topicName: name, topicId: described.topicId, replicasChange },
    requeueAfterMs: replicasChange && MOVE_CHECK_MS,
  };
}

/**
 * Reads a topic's configuration overrides and the replication factor of each partition. It lists reassignments only if
 * some partition does not have the `expected` number of replicas.
 */
export async function readTopic(
  admin: Admin,
  { name, partitions }: TopicDescription,
  expected: number | undefined,
): Promise<ExistingTopic> {
  const { configs } = await admin.describeConfigs({ type: 'TOPIC', name });
  const own = configs
    .filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG')
    .map((one) => [one.name, one.value ?? '']);
  const read = { name, configs: Object.fromEntries(own) };
  if (partitions.every(({ replicas }) => replicas.length === (expected ?? replicas.length)))
    return { ...read, factors: finalFactors(partitions, []) };
  const moves = await admin.listPartitionReassignments(partitions.map(({ partition }) => ({ topic: name, partition })));
  // Describe the topic again, because a reassignment may have finished since the first description.
  return { ...read, factors: finalFactors((await admin.describeTopics(name)).partitions, moves) };
}

async function alter(
  admin: Admin,
  { name, configs, factors }: ExistingTopic,
  wanted: StringMap,
  partitions = 0,
): Promise<void> {
  const change = configChange(wanted, configs);
  if (change !== undefined) await admin.alterConfigs({ type: 'TOPIC', name, ...change });
  // INVALID_PARTITIONS means that the previous reconciliation has already added the partitions, and a broker with stale
  // metadata did not show them.
  if (partitions > factors.length)
    await admin.createPartitions({ topic: name, total: partitions }).catch(ignoring('INVALID_PARTITIONS'));
}

/**
 * Starts or follows a change of the replication factor, and returns its status. `targetReplicas` is undefined if all
 * partitions have, or are moving to, the desired number of replicas.
 */
async function changeReplicas(
  resource: TopicResource,
  targetReplicas: number | undefined,
  connection: ClusterConnection,
): Promise<ReplicasChange | undefined> {
  const former = resource.status?.replicasChange;
  if (former?.sessionId !== undefined && (await followExecution(connection, former.sessionId))?.isOpen) return former;
  if (targetReplicas === undefined) return undefined;
  const changes = [{ topics: topicNameOf(resource).replaceAll('.', '\\.'), factor: targetReplicas }];
  const sessionId = (await connection.rebalancer()).newId();
  const started = await startExecution(connection, resource, sessionId, {
    operation: { kind: 'change-replication-factor', changes },
  });
  if (started === 'needless') return undefined;
  if (started === 'started') return { state: 'ongoing', targetReplicas, sessionId };
  return { state: 'pending', targetReplicas, message: 'Waiting for another rebalance to finish.' };
}
