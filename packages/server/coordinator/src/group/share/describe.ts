/**
 * Handles ShareGroupDescribe for one group. The response reflects only committed records.
 *
 * Source: GroupMetadataManager.shareGroupDescribe, ShareGroup.asDescribedGroup,
 * ShareGroupMember.asShareGroupDescribeMember.
 */
import {
  type ShareGroupDescribeResponseDescribedGroup as DescribedGroup,
  type ShareGroupDescribeResponseMember as DescribedMember,
  newShareGroupDescribeResponseDescribedGroup as newDescribedGroup,
  newShareGroupDescribeResponseMember as newDescribedMember,
} from '@skarab/protocol';
import type { ClusterImage } from '../metadata/cluster-image.ts';
import { wrongGroup } from '../rejections.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { ShareGroup } from './share-group.ts';
import type { ShareMember } from './share-member.ts';

const ASSIGNOR = 'simple';

export function describeShareGroup(
  { registry, topics }: Pick<ShardDependencies, 'registry' | 'topics'>,
  groupId: string,
): DescribedGroup {
  const group = registry.getCommitted(groupId);
  if (!(group instanceof ShareGroup)) {
    const { error: errorCode, message: errorMessage } = wrongGroup(group, groupId, 'share');
    return newDescribedGroup({ groupId, errorCode, errorMessage });
  }
  return newDescribedGroup({
    groupId,
    groupState: group.stateName,
    groupEpoch: group.epoch.getCommitted().groupEpoch,
    assignmentEpoch: group.target.getCommitted().epoch,
    assignorName: ASSIGNOR,
    members: [...group.members.committedEntries()].map(([, member]) => describeMember(member, topics.image)),
  });
}

function describeMember(member: ShareMember, image: ClusterImage): DescribedMember {
  const { memberId, rackId, memberEpoch, clientId, clientHost, subscribedTopicNames, assignedPartitions } = member;
  const topicPartitions = [...assignedPartitions].flatMap(([topicId, partitions]) => {
    const topic = image.topicById(topicId);
    return topic === undefined ? [] : [{ topicId, topicName: topic.name, partitions: [...partitions] }];
  });
  return newDescribedMember({
    memberId,
    rackId,
    memberEpoch,
    clientId,
    clientHost,
    subscribedTopicNames: [...subscribedTopicNames],
    assignment: { topicPartitions },
  });
}
