/** The routes for consumer groups, their members and their lag. */
import type { Admin, ConsumerGroupDescription, ConsumerGroupMember, TopicPartition } from '@skarab/client';
import { remainingResults } from '../remaining-results.ts';
import { RestError } from '../../requests/rest-error.ts';
import type { Resource, ResourcePath, Resources } from './resources.ts';
import type { V3Call, V3Routes } from './v3-route.ts';

const GROUP = '/consumer-groups/:group';
const ASSIGNMENTS = `${GROUP}/consumers/:consumer/assignments`;

interface Lag extends TopicPartition {
  /** The member that is assigned the partition, if there is one. */
  readonly member: ConsumerGroupMember | undefined;
  readonly current: number;
  readonly end: number;
  readonly lag: number;
}

export function addConsumerGroupRoutes(routes: V3Routes): void {
  routes.add('GET', '/consumer-groups', 'Lists consumer groups', async ({ admin, resources }) => {
    const listed = await admin.listGroups({ types: ['Classic', 'Consumer'], protocolTypes: ['consumer', ''] });
    const groups = await remainingResults(admin.describeConsumerGroups(listed.map(({ groupId }) => groupId)));
    const simple = new Set(listed.filter(({ protocolType }) => protocolType === '').map(({ groupId }) => groupId));
    return resources.list(
      'KafkaConsumerGroupList',
      ['consumer-groups'],
      groups.map((group) => groupResource(resources, group, simple.has(group.groupId))),
    );
  });
  routes.add('GET', GROUP, 'Describes a consumer group', async (call) => {
    const group = await findGroup(call);
    return groupResource(call.resources, group, await isSimple(call.admin, group));
  });
  routes.add('GET', `${GROUP}/consumers`, 'Lists the members of a group', async (call) => {
    const { groupId, members } = await findGroup(call);
    const path = ['consumer-groups', groupId, 'consumers'];
    return call.resources.list(
      'KafkaConsumerList',
      path,
      members.map((member) => memberResource(call.resources, groupId, member)),
    );
  });
  routes.add('GET', `${GROUP}/consumers/:consumer`, 'Describes a member', async (call) =>
    memberResource(call.resources, call.param('group'), await findMember(call)),
  );
  routes.add('GET', ASSIGNMENTS, 'Lists the partitions of a member', async (call) => {
    const [{ resources }, group, member] = [call, call.param('group'), await findMember(call)];
    return resources.list(
      'KafkaConsumerAssignmentList',
      [...pathOf(group, member), 'assignments'],
      member.assignment.map((partition) => assignmentResource(resources, group, member, partition)),
    );
  });
  routes.add(
    'GET',
    `${ASSIGNMENTS}/:topic/partitions/:partition`,
    'Describes a partition of a member',
    async (call) => {
      const member = await findMember(call);
      const found = findPartition(call, member.assignment);
      return assignmentResource(call.resources, call.param('group'), member, found);
    },
  );
  routes.add('GET', `${GROUP}/lags`, 'Lists how far a group is behind in each partition', async (call) => {
    const group = call.param('group');
    const lags = await lagsOf(call);
    return call.resources.list(
      'KafkaConsumerLagList',
      ['consumer-groups', group, 'lags'],
      lags.map((lag) => lagResource(call.resources, group, lag)),
    );
  });
  routes.add(
    'GET',
    `${GROUP}/lags/:topic/partitions/:partition`,
    'Returns how far a group is behind in a partition',
    async (call) => lagResource(call.resources, call.param('group'), findPartition(call, await lagsOf(call))),
  );
  routes.add('GET', `${GROUP}/lag-summary`, 'Returns how far a group is behind', async (call) => {
    const lags = await lagsOf(call);
    return summaryResource(call.resources, call.param('group'), lags);
  });
}

/** Errors: RestError 404. */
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

/** Whether the group only stores offsets, so that its consumers choose partitions themselves. */
async function isSimple(admin: Admin, { groupId, type, members }: ConsumerGroupDescription): Promise<boolean> {
  if (type === 'Consumer' || members.length > 0) return false;
  return (await admin.describeClassicGroups(groupId)).protocolType === '';
}

async function lagsOf(call: V3Call): Promise<Lag[]> {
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
): Resource {
  const path = ['consumer-groups', groupId];
  return resources.one('KafkaConsumerGroup', path, {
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

function memberResource(resources: Resources, group: string, member: ConsumerGroupMember): Resource {
  const path = pathOf(group, member);
  return resources.one('KafkaConsumer', path, {
    consumer_group_id: group,
    ...memberFields(member),
    assignments: resources.related(...path, 'assignments'),
  });
}

function memberFields(member: ConsumerGroupMember | undefined): Resource {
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
): Resource {
  const place = [topic, 'partitions', partition] as const;
  return resources.one('KafkaConsumerAssignment', [...pathOf(group, member), 'assignments', ...place], {
    consumer_group_id: group,
    consumer_id: member.memberId,
    topic_name: topic,
    partition_id: partition,
    partition: resources.related('topics', ...place),
    lag: resources.related('consumer-groups', group, 'lags', ...place),
  });
}

function lagResource(resources: Resources, group: string, { topic, partition, member, ...lag }: Lag): Resource {
  return resources.one('KafkaConsumerLag', ['consumer-groups', group, 'lags', topic, 'partitions', partition], {
    consumer_group_id: group,
    topic_name: topic,
    partition_id: partition,
    ...memberFields(member),
    current_offset: lag.current,
    log_end_offset: lag.end,
    lag: lag.lag,
  });
}

function summaryResource(resources: Resources, group: string, lags: readonly Lag[]): Resource {
  const max = lags.reduce((a, b) => (b.lag > a.lag ? b : a));
  const { topic, partition, member } = max;
  return resources.one('KafkaConsumerGroupLagSummary', ['consumer-groups', group, 'lag-summary'], {
    consumer_group_id: group,
    ...Object.fromEntries(Object.entries(memberFields(member)).map(([name, value]) => [`max_lag_${name}`, value])),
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
