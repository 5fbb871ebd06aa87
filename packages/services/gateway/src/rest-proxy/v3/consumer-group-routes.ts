/** The routes for consumer groups, their members and their lag. */

import type { Admin, ConsumerGroupDescription, ConsumerGroupMember, TopicPartition } from '@skarab/client';
import { COUNT } from '@skarab/http/api';
import * as v from 'valibot';
import { RestError } from '../../requests/rest-error.ts';
import { remainingResults } from '../remaining-results.ts';
import { PARTITION_FIELDS } from './partition-routes.ts';
import { LINK, type ResourcePath, type Resources, resourceKind } from './resources.ts';
import type { V3Call, V3Routes } from './v3-route.ts';

const ONE = '/consumer-groups/:group';
const ASSIGNMENTS = `${ONE}/consumers/:consumer/assignments`;
const PARTITION = '/:topic/partitions/:partition';

const MEMBER_FIELDS = { consumer_id: v.string(), instance_id: v.nullable(v.string()), client_id: v.string() };
const GROUP = resourceKind('KafkaConsumerGroup', {
  consumer_group_id: v.string(),
  is_simple: v.boolean(),
  partition_assignor: v.string(),
  state: v.string(),
  type: v.string(),
  is_mixed_consumer_group: v.boolean(),
  coordinator: LINK,
  consumers: LINK,
  lag_summary: LINK,
});
const MEMBER = resourceKind('KafkaConsumer', { consumer_group_id: v.string(), ...MEMBER_FIELDS, assignments: LINK });
const ASSIGNMENT = resourceKind('KafkaConsumerAssignment', {
  consumer_group_id: v.string(),
  consumer_id: v.string(),
  ...PARTITION_FIELDS,
  partition: LINK,
  lag: LINK,
});
const LAG = resourceKind('KafkaConsumerLag', {
  consumer_group_id: v.string(),
  ...PARTITION_FIELDS,
  ...MEMBER_FIELDS,
  current_offset: COUNT,
  log_end_offset: COUNT,
  lag: COUNT,
});
const LAG_SUMMARY = resourceKind('KafkaConsumerGroupLagSummary', {
  consumer_group_id: v.string(),
  max_lag_consumer_id: v.string(),
  max_lag_instance_id: v.nullable(v.string()),
  max_lag_client_id: v.string(),
  max_lag_topic_name: v.string(),
  max_lag_partition_id: COUNT,
  max_lag: COUNT,
  total_lag: COUNT,
  max_lag_consumer: LINK,
  max_lag_partition: LINK,
});

interface Lag extends TopicPartition {
  /** The member that is assigned the partition, if there is one. */
  readonly member: ConsumerGroupMember | undefined;
  readonly current: number;
  readonly end: number;
  readonly lag: number;
}

export function addConsumerGroupRoutes(routes: V3Routes): void {
  routes.add('GET /consumer-groups', 'Lists consumer groups', GROUP.list, async ({ admin, resources }) => {
    const listed = await admin.listGroups({ types: ['Classic', 'Consumer'], protocolTypes: ['consumer', ''] });
    const groups = await remainingResults(admin.describeConsumerGroups(listed.map(({ groupId }) => groupId)));
    const simple = new Set(listed.filter(({ protocolType }) => protocolType === '').map(({ groupId }) => groupId));
    return resources.list(
      GROUP,
      ['consumer-groups'],
      groups.map((group) => groupResource(resources, group, simple.has(group.groupId))),
    );
  });

  routes.add(`GET ${ONE}`, 'Describes a consumer group', GROUP.one, async (call) => {
    const group = await findGroup(call);
    return groupResource(call.resources, group, await isSimple(call.admin, group));
  });

  routes.add(`GET ${ONE}/consumers`, 'Lists the members of a group', MEMBER.list, async (call) => {
    const { groupId, members } = await findGroup(call);
    const path = ['consumer-groups', groupId, 'consumers'];
    return call.resources.list(
      MEMBER,
      path,
      members.map((member) => memberResource(call.resources, groupId, member)),
    );
  });

  routes.add(`GET ${ONE}/consumers/:consumer`, 'Describes a member', MEMBER.one, async (call) =>
    memberResource(call.resources, call.param('group'), await findMember(call)),
  );

  routes.add(`GET ${ASSIGNMENTS}`, 'Lists the partitions of a member', ASSIGNMENT.list, async (call) => {
    const { resources } = call;
    const group = call.param('group');
    const member = await findMember(call);
    return resources.list(
      ASSIGNMENT,
      [...pathOf(group, member), 'assignments'],
      member.assignment.map((partition) => assignmentResource(resources, group, member, partition)),
    );
  });

  routes.add(`GET ${ASSIGNMENTS}${PARTITION}`, 'Describes a partition of a member', ASSIGNMENT.one, async (call) => {
    const member = await findMember(call);
    const found = findPartition(call, member.assignment);
    return assignmentResource(call.resources, call.param('group'), member, found);
  });

  routes.add(`GET ${ONE}/lags`, 'Lists how far a group is behind in each partition', LAG.list, async (call) => {
    const group = call.param('group');
    const lags = await fetchLags(call);
    return call.resources.list(
      LAG,
      ['consumer-groups', group, 'lags'],
      lags.map((lag) => lagResource(call.resources, group, lag)),
    );
  });

  routes.add(`GET ${ONE}/lags${PARTITION}`, 'Returns the lag in a partition', LAG.one, async (call) =>
    lagResource(call.resources, call.param('group'), findPartition(call, await fetchLags(call))),
  );
  routes.add(`GET ${ONE}/lag-summary`, 'Returns how far a group is behind', LAG_SUMMARY.one, async (call) => {
    const lags = await fetchLags(call);
    return summaryResource(call.resources, call.param('group'), lags);
  });
}

/** @throws RestError 404 if the group in the path does not exist. */
async function findGroup({ admin, param }: V3Call): Promise<ConsumerGroupDescription> {
  const group = await admin.describeConsumerGroups(param('group'));
  if (group.state === 'Dead') throw new RestError(404, `Consumer group ${group.groupId} cannot be found.`);
  return group;
}

async function findMember(call: V3Call): Promise<ConsumerGroupMember> {
  const { members } = await findGroup(call);
  const found = members.find(({ memberId }) => memberId === call.param('consumer'));
  if (found === undefined) throw new RestError(404, `Consumer ${call.param('consumer')} cannot be found.`);
  return found;
}

function findPartition<Partition extends TopicPartition>({ param }: V3Call, all: readonly Partition[]): Partition {
  const found = all.find((one) => one.topic === param('topic') && String(one.partition) === param('partition'));
  if (found === undefined) throw new RestError(404, 'The group does not read this partition.');
  return found;
}

/** Whether this is a "simple" group: one that only stores offsets, while its consumers assign partitions manually. */
async function isSimple(admin: Admin, { groupId, type, members }: ConsumerGroupDescription): Promise<boolean> {
  if (type === 'Consumer' || members.length > 0) return false;
  return (await admin.describeClassicGroups(groupId)).protocolType === '';
}

async function fetchLags(call: V3Call): Promise<Lag[]> {
  const { groupId, members } = await findGroup(call);
  const { offsets } = await call.admin.listGroupOffsets(groupId);
  if (offsets.length === 0) throw new RestError(404, 'Consumer group offsets could not be found.');
  const ends = await call.admin.listOffsets(offsets.map(({ topic, partition }) => ({ topic, partition })));
  return offsets.map(({ topic, partition, offset: current }) => {
    const isSame = (one: TopicPartition): boolean => one.topic === topic && one.partition === partition;
    const member = members.find(({ assignment }) => assignment.some(isSame));
    const end = ends.find(isSame)?.offset ?? current;
    return { topic, partition, member, current, end, lag: Math.max(0, end - current) };
  });
}

function pathOf(group: string, { memberId }: ConsumerGroupMember): ResourcePath {
  return ['consumer-groups', group, 'consumers', memberId];
}

function groupResource(
  resources: Resources,
  { groupId, assignor, state, type, members, coordinator }: ConsumerGroupDescription,
  simple: boolean,
) {
  const path = ['consumer-groups', groupId];
  return resources.one(GROUP, path, {
    consumer_group_id: groupId,
    is_simple: simple,
    partition_assignor: assignor,
    state: state.replace(/(?<=[a-z])(?=[A-Z])/g, '_').toUpperCase(),
    type: type.toUpperCase(),
    is_mixed_consumer_group: type === 'Consumer' && members.some(({ isUpgraded }) => isUpgraded === false),
    coordinator: resources.related('brokers', coordinator.nodeId),
    consumers: resources.related(...path, 'consumers'),
    lag_summary: resources.related(...path, 'lag-summary'),
  });
}

function memberResource(resources: Resources, group: string, member: ConsumerGroupMember) {
  const path = pathOf(group, member);
  return resources.one(MEMBER, path, {
    consumer_group_id: group,
    ...memberFields(member),
    assignments: resources.related(...path, 'assignments'),
  });
}

function memberFields(member: ConsumerGroupMember | undefined) {
  return {
    consumer_id: member?.memberId ?? '',
    instance_id: member?.instanceId ?? null,
    client_id: member?.clientId ?? '',
  };
}

function assignmentResource(
  resources: Resources,
  group: string,
  member: ConsumerGroupMember,
  { topic, partition }: TopicPartition,
) {
  const place = [topic, 'partitions', partition] as const;
  return resources.one(ASSIGNMENT, [...pathOf(group, member), 'assignments', ...place], {
    consumer_group_id: group,
    consumer_id: member.memberId,
    topic_name: topic,
    partition_id: partition,
    partition: resources.related('topics', ...place),
    lag: resources.related('consumer-groups', group, 'lags', ...place),
  });
}

function lagResource(resources: Resources, group: string, { topic, partition, member, ...lag }: Lag) {
  return resources.one(LAG, ['consumer-groups', group, 'lags', topic, 'partitions', partition], {
    consumer_group_id: group,
    topic_name: topic,
    partition_id: partition,
    ...memberFields(member),
    current_offset: lag.current,
    log_end_offset: lag.end,
    lag: lag.lag,
  });
}

function summaryResource(resources: Resources, group: string, lags: readonly Lag[]) {
  const max = lags.reduce((a, b) => (b.lag > a.lag ? b : a));
  const { topic, partition, member } = max;
  const fields = memberFields(member);
  return resources.one(LAG_SUMMARY, ['consumer-groups', group, 'lag-summary'], {
    consumer_group_id: group,
    max_lag_consumer_id: fields.consumer_id,
    max_lag_instance_id: fields.instance_id,
    max_lag_client_id: fields.client_id,
    max_lag_topic_name: topic,
    max_lag_partition_id: partition,
    max_lag: max.lag,
    total_lag: lags.reduce((sum, { lag }) => sum + lag, 0),
    max_lag_consumer: resources.related(
      ...(member === undefined ? ['consumer-groups', group, 'consumers'] : pathOf(group, member)),
    ),
    max_lag_partition: resources.related('topics', topic, 'partitions', partition),
  });
}
