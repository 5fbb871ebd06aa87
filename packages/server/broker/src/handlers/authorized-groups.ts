/**
 * The common part of ConsumerGroupDescribe, ShareGroupDescribe and StreamsGroupDescribe: authorization for groups and
 * for their topics.
 */
import { ErrorCode } from '@skarab/protocol';
import { handleSlices } from '../dispatch/handle-slices.ts';
import type { RequestContext } from '../dispatch/request-context.ts';
import { authorizedOperations } from '../metadata/authorized-operations.ts';

interface DescribedGroup {
  groupId: string;
  errorCode: ErrorCode;
  errorMessage: string | null;
  authorizedOperations: number;
}

interface GroupDescription<Group extends DescribedGroup> {
  readonly describe: (groupIds: string[]) => Promise<readonly Group[]>;
  readonly newGroup: (fields: Partial<DescribedGroup>) => Group;
  /** Returns the topics of a described group. The list may contain duplicates. */
  readonly topicsOf: (group: Group) => readonly string[];
  /**
   * The error message to return if the client is not authorized for one of the group's topics. It matches JVM Kafka's.
   */
  readonly topicsMessage: string;
}

/**
 * Describes each group for which the client has DESCRIBE on the group and on all of its topics. The other groups get an
 * authorization error.
 */
export async function describeAuthorizedGroups<Group extends DescribedGroup>(
  context: RequestContext,
  request: { readonly groupIds: readonly string[]; readonly includeAuthorizedOperations: boolean },
  { describe, newGroup, topicsOf, topicsMessage }: GroupDescription<Group>,
): Promise<Group[]> {
  const authorized = context.authorizedAmong('DESCRIBE', 'GROUP', request.groupIds);
  const unauthorized = request.groupIds
    .filter((groupId) => !authorized.has(groupId))
    .map((groupId) => newGroup({ groupId, errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED }));

  const checked = (group: Group): Group => {
    if (request.includeAuthorizedOperations && group.errorCode === ErrorCode.NONE)
      group.authorizedOperations = authorizedOperations(context, 'GROUP', group.groupId);
    const topics = [...new Set(topicsOf(group))];
    if (topics.every((topic) => context.isAuthorized('DESCRIBE', 'TOPIC', topic))) return group;
    const { groupId } = group;
    return newGroup({ groupId, errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED, errorMessage: topicsMessage });
  };

  const groupIds = request.groupIds.filter((groupId) => authorized.has(groupId));
  const groups = await handleSlices(context, groupIds, async (slice) => (await describe(slice)).map(checked));
  return [...unauthorized, ...groups];
}
