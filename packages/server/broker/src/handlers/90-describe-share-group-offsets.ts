/**
 * DescribeShareGroupOffsets (90), versions 0-1: returns the start offsets and the lags of share groups (KIP-932).
 *
 * v1 KIP-1226 lag.
 */
import { ZERO_UUID } from '@skarab/base';
import {
  ApiError,
  type DescribeShareGroupOffsetsResponseGroup as DescribedGroup,
  type DescribeShareGroupOffsetsResponsePartition as DescribedPartition,
  type DescribeShareGroupOffsetsResponseTopic as DescribedTopic,
  defaultErrorMessage,
  describeShareGroupOffsetsApi,
  ErrorCode,
  newDescribeShareGroupOffsetsResponseGroup as newDescribedGroup,
  newDescribeShareGroupOffsetsResponsePartition as newDescribedPartition,
  newDescribeShareGroupOffsetsResponseTopic as newDescribedTopic,
  newDescribeShareGroupOffsetsResponse,
  type DescribeShareGroupOffsetsRequestGroup as RequestedGroup,
} from '@skarab/protocol';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import { handleEach } from '../dispatch/handle-each.ts';
import type { RequestContext } from '../dispatch/request-context.ts';
import type { EndOffsets } from '../share/end-offsets.ts';
import type { ShareConsumers } from '../share/share-consumers.ts';
import type { SharePersister } from '../share/share-persister.ts';

interface ShareOffsetsDependencies {
  readonly groups: GroupCoordinatorHost;
  readonly consumers: ShareConsumers;
  readonly persister: SharePersister;
  readonly endOffsets: EndOffsets;
}

interface RequestedTopic {
  readonly topicName: string;
  readonly topicId: string;
  readonly partitions: readonly number[];
}

const UNKNOWN = { startOffset: -1n, lag: -1n };

export function describeShareGroupOffsetsHandler(
  deps: ShareOffsetsDependencies,
): HandlerOf<typeof describeShareGroupOffsetsApi> {
  const failed = (groupId: string, errorCode: ErrorCode): DescribedGroup => newDescribedGroup({ groupId, errorCode });

  return {
    api: describeShareGroupOffsetsApi,
    handle: async (context, request) => {
      const groups = await handleEach(
        context,
        request.groups,
        (group) => {
          if (!deps.consumers.isEnabled) return failed(group.groupId, ErrorCode.UNSUPPORTED_VERSION);
          if (!context.isAuthorized('DESCRIBE', 'GROUP', group.groupId))
            return failed(group.groupId, ErrorCode.GROUP_AUTHORIZATION_FAILED);
          return group.topics === null ? describeAll(deps, context, group) : describeSome(deps, context, group);
        },
        ({ groupId }, errorCode) =>
          newDescribedGroup({ groupId, errorCode, errorMessage: defaultErrorMessage(errorCode) }),
      );
      return newDescribeShareGroupOffsetsResponse({ groups });
    },
    failure: ({ groups }, errorCode) =>
      newDescribeShareGroupOffsetsResponse({ groups: groups.map(({ groupId }) => failed(groupId, errorCode)) }),
  };
}

/**
 * Describes the offsets of all partitions in which the group has share state. Omits topics that the client is not
 * authorized for.
 */
async function describeAll(
  { groups, consumers, ...deps }: ShareOffsetsDependencies,
  context: RequestContext,
  { groupId }: RequestedGroup,
): Promise<DescribedGroup> {
  const { errorCode, states } = await groups.shareGroupStates(groupId);
  if (errorCode !== ErrorCode.NONE)
    return newDescribedGroup({ groupId, errorCode, errorMessage: defaultErrorMessage(errorCode) });
  const requested = states.flatMap(({ topicId, partitions }): RequestedTopic[] => {
    const topicName = consumers.metadata.topicById(topicId)?.name;
    const isShown = topicName !== undefined && context.isAuthorized('DESCRIBE', 'TOPIC', topicName);
    return isShown ? [{ topicName, topicId, partitions }] : [];
  });
  const topics = await describeTopics(deps, context, groupId, requested);
  return newDescribedGroup({ groupId, topics });
}

async function describeSome(
  { consumers, ...deps }: ShareOffsetsDependencies,
  context: RequestContext,
  { groupId, topics }: RequestedGroup,
): Promise<DescribedGroup> {
  // The share coordinator stores nothing for an empty group ID. JVM Kafka has no more specific error code for this
  // case.
  if (groupId === '' && topics?.length !== 0) throw new ApiError(ErrorCode.UNKNOWN_SERVER_ERROR);
  const known: RequestedTopic[] = [];
  const unknown = [];
  const forbidden = [];

  for (const { topicName, partitions } of topics ?? []) {
    const topicId = consumers.metadata.topic(topicName)?.id;
    const unavailable = (fields: object) =>
      newDescribedTopic({
        topicName,
        topicId: ZERO_UUID,
        partitions: partitions.map((partitionIndex) =>
          newDescribedPartition({ partitionIndex, ...UNKNOWN, ...fields }),
        ),
      });

    const errorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    if (!context.isAuthorized('DESCRIBE', 'TOPIC', topicName))
      forbidden.push(unavailable({ errorCode, errorMessage: defaultErrorMessage(errorCode) }));
    else if (topicId === undefined) unknown.push(unavailable({}));
    else known.push({ topicName, topicId, partitions });
  }

  const described = await describeTopics(deps, context, groupId, known);
  return newDescribedGroup({ groupId, topics: [...described, ...unknown, ...forbidden] });
}

function describeTopics(
  deps: Pick<ShareOffsetsDependencies, 'persister' | 'endOffsets'>,
  context: RequestContext,
  groupId: string,
  topics: readonly RequestedTopic[],
): Promise<DescribedTopic[]> {
  return handleEach(
    context,
    topics,
    (topic) => describeTopic(deps, groupId, topic),
    ({ topicName, topicId, partitions }, errorCode) => {
      const errorMessage = defaultErrorMessage(errorCode);
      const failed = partitions.map((partitionIndex) =>
        newDescribedPartition({ partitionIndex, ...UNKNOWN, errorCode, errorMessage }),
      );
      return newDescribedTopic({ topicName, topicId, partitions: failed });
    },
  );
}

async function describeTopic(
  deps: Pick<ShareOffsetsDependencies, 'persister' | 'endOffsets'>,
  groupId: string,
  { topicName, topicId, partitions }: RequestedTopic,
) {
  const described = partitions.map((partition) => describePartition(deps, groupId, topicName, topicId, partition));
  return newDescribedTopic({ topicName, topicId, partitions: await Promise.all(described) });
}

async function describePartition(
  { persister, endOffsets }: Pick<ShareOffsetsDependencies, 'persister' | 'endOffsets'>,
  groupId: string,
  topicName: string,
  topicId: string,
  partition: number,
): Promise<DescribedPartition> {
  const summary = await persister.readSummary({ groupId, topicId, partition });
  const partitionIndex = partition;
  if (summary.errorCode !== ErrorCode.NONE) return newDescribedPartition({ partitionIndex, ...UNKNOWN });

  const { startOffset, leaderEpoch, deliveryCompleteCount } = summary;
  if (startOffset === -1n || deliveryCompleteCount === -1)
    return newDescribedPartition({ partitionIndex, startOffset, leaderEpoch, lag: -1n });

  const end = await endOffsets.of({ topic: topicName, partition });
  if ('errorCode' in end) {
    const { errorCode } = end;
    return newDescribedPartition({ partitionIndex, errorCode, errorMessage: defaultErrorMessage(errorCode) });
  }

  const lag = BigInt(end.offset) - startOffset - BigInt(deliveryCompleteCount);
  return newDescribedPartition({ partitionIndex, startOffset, leaderEpoch, lag });
}
