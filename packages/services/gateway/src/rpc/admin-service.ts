/** The RPC service that administers topics, groups and configurations. */
import type { MessageInitShape } from '@bufbuild/protobuf';
import { Code, ConnectError, type HandlerContext, type ServiceImpl } from '@connectrpc/connect';
import type { Admin, ConfigResource, DescribedMember, GroupListing, TopicPartition } from '@skarab/client';
import type { GatewayContext } from '../context/gateway-context.ts';
import { callerIn } from './caller-value.ts';
import {
  type AdminService,
  type DescribeGroupResponseSchema,
  type DescribeTopicResponseSchema,
  ResourceType,
} from './generated/skarab/v1/skarab_pb.ts';

/** The group type to assume for older brokers. They report no type, because they have only classic groups. */
const CLASSIC = 'Classic';

export function adminService({ clients }: GatewayContext): ServiceImpl<typeof AdminService> {
  const adminOf = ({ values }: HandlerContext): Admin => clients.of(callerIn(values)).admin();

  return {
    async listTopics({ includeInternal }, call) {
      const topics = await adminOf(call).listTopics({ includeInternal, signal: call.signal });
      return { topics: topics.map(({ name, topicId, isInternal: internal }) => ({ name, topicId, internal })) };
    },

    describeTopic: ({ name }, call) => describeTopic(adminOf(call), name, call.signal),

    async createTopic({ name, partitions, replicationFactor, configs, validateOnly }, call) {
      const topic = { name, partitions, replicationFactor, configs };
      const { topicId } = await adminOf(call).createTopics(topic, { validateOnly, signal: call.signal });
      return validateOnly ? {} : { topicId };
    },

    async addPartitions({ topic, total }, call) {
      await adminOf(call).createPartitions({ topic, total }, { signal: call.signal });
      return {};
    },

    async deleteTopic({ name }, call) {
      await adminOf(call).deleteTopics(name, { signal: call.signal });
      return {};
    },

    async listGroups(_, call) {
      const groups = await adminOf(call).listGroups({ signal: call.signal });
      return { groups: groups.map(({ groupId, type = CLASSIC, state }) => ({ groupId, type, state })) };
    },

    describeGroup: ({ groupId }, call) => describeGroup(adminOf(call), groupId, call.signal),

    async deleteGroup({ groupId }, call) {
      await adminOf(call).deleteGroups(groupId, { signal: call.signal });
      return {};
    },

    async describeConfigs({ type, name }, call) {
      const { configs } = await adminOf(call).describeConfigs(parseResource(type, name), { signal: call.signal });
      return {
        configs: configs.map(({ name, value, source, isReadOnly: readOnly, isSensitive: sensitive }) => ({
          name,
          source,
          readOnly,
          sensitive,
          ...(value !== null && { value }),
        })),
      };
    },

    async alterConfigs({ type, name, set, delete: deleted, validateOnly }, call) {
      const change = { ...parseResource(type, name), set, delete: deleted };
      await adminOf(call).alterConfigs(change, { validateOnly, signal: call.signal });
      return {};
    },
  };
}

async function describeTopic(
  admin: Admin,
  name: string,
  signal: AbortSignal,
): Promise<MessageInitShape<typeof DescribeTopicResponseSchema>> {
  const { topicId, isInternal, partitions } = await admin.describeTopics(name, { signal });
  const readable = partitions
    .filter(({ leader }) => leader !== null)
    .map(({ partition }) => ({ topic: name, partition }));

  const offsetsAt = async (at: 'earliest' | 'latest'): Promise<Map<number, bigint>> => {
    const found = await admin.listOffsets(
      readable.map((partition) => ({ ...partition, at })),
      { signal },
    );
    return new Map(found.map(({ partition, offset }) => [partition, BigInt(offset)]));
  };
  const [earliest, latest] = await Promise.all([offsetsAt('earliest'), offsetsAt('latest')]);

  return {
    name,
    topicId,
    internal: isInternal,
    partitions: partitions.map(({ partition, leader, replicas, inSyncReplicas }) => ({
      partition,
      replicas: [...replicas],
      inSyncReplicas: [...inSyncReplicas],
      ...(leader !== null && { leader }),
      earliestOffset: earliest.get(partition),
      latestOffset: latest.get(partition),
    })),
  };
}

interface PartitionLag extends TopicPartition {
  readonly offset: number;
  readonly lag: number;
}

/** @throws ConnectError NOT_FOUND if the group does not exist. */
async function describeGroup(
  admin: Admin,
  groupId: string,
  signal: AbortSignal,
): Promise<MessageInitShape<typeof DescribeGroupResponseSchema>> {
  const listed = (await admin.listGroups({ signal })).find((group) => group.groupId === groupId);
  if (listed === undefined) throw new ConnectError(`group ${groupId} does not exist`, Code.NotFound);
  const { members, state } = await describeMembers(admin, listed, signal);
  const lags = await (listed.type === 'Share' ? shareLags : consumerLags)(admin, groupId, signal);

  return {
    groupId,
    type: listed.type ?? CLASSIC,
    state,
    members: members.map(memberOf),
    offsets: lags.map(({ topic, partition, offset, lag }) => ({
      topic,
      partition,
      offset: BigInt(offset),
      lag: BigInt(lag),
    })),
    lag: BigInt(lags.reduce((sum, { lag }) => sum + lag, 0)),
  };
}

type Member = DescribedMember & { readonly assignment: readonly TopicPartition[] };

async function describeMembers(
  admin: Admin,
  { groupId, type }: GroupListing,
  signal: AbortSignal,
): Promise<{ readonly state: string; readonly members: readonly Member[] }> {
  if (type === 'Share') return admin.describeShareGroups(groupId, { signal });
  if (type !== 'Streams') return admin.describeConsumerGroups(groupId, { signal });
  const { state, members } = await admin.describeStreamsGroups(groupId, { signal });
  // The members of a streams group are assigned tasks, not partitions.
  return { state, members: members.map((member) => ({ ...member, assignment: [] })) };
}

function memberOf({ memberId, clientId, host, assignment }: Member) {
  return { memberId, clientId, host, assignment: assignment.map(({ topic, partition }) => ({ topic, partition })) };
}

async function consumerLags(admin: Admin, groupId: string, signal: AbortSignal): Promise<PartitionLag[]> {
  const { offsets } = await admin.listGroupOffsets(groupId, { signal });
  const ends = await admin.listOffsets(
    offsets.map(({ topic, partition }) => ({ topic, partition })),
    { signal },
  );
  return offsets.map(({ topic, partition, offset }, i) => ({
    topic,
    partition,
    offset,
    lag: Math.max(0, ends[i]!.offset - offset),
  }));
}

async function shareLags(admin: Admin, groupId: string, signal: AbortSignal): Promise<PartitionLag[]> {
  const { offsets } = await admin.listShareGroupOffsets(groupId, { signal });
  return offsets.flatMap(({ topic, partition, startOffset: offset, lag }) =>
    offset === null ? [] : [{ topic, partition, offset, lag: Math.max(0, lag ?? 0) }],
  );
}

const RESOURCES: ReadonlyMap<ResourceType, ConfigResource['type']> = new Map([
  [ResourceType.TOPIC, 'TOPIC'],
  [ResourceType.BROKER, 'BROKER'],
  [ResourceType.GROUP, 'GROUP'],
]);

/** @throws ConnectError INVALID_ARGUMENT if the resource type is not set. */
function parseResource(wanted: ResourceType, name: string): ConfigResource {
  const type = RESOURCES.get(wanted);
  if (type === undefined) throw new ConnectError('type is missing', Code.InvalidArgument);
  return { type, name };
}
