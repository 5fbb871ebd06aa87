/**
 * Determines which partitions can be queried at each member's endpoint (interactive queries).
 *
 * Source: org.apache.kafka.coordinator.group.streams.topics.EndpointToPartitionsManager.
 */

import { inHashOrder } from '@skarab/base/java';
import {
  type EndpointToPartitions,
  newEndpointToPartitions,
  newStreamsGroupHeartbeatResponseEndpoint,
  newStreamsGroupHeartbeatResponseTopicPartition,
  type StreamsGroupHeartbeatResponseTopicPartition,
} from '@skarab/protocol';
import {
  type ConfiguredTopology,
  mergedTaskSets,
  sourcesOf,
  type TaskSet,
  withoutEpochs,
} from '@skarab/protocol/streams';
import type { ClusterImage } from '../metadata/cluster-image.ts';
import type { StreamsGroup } from './streams-group.ts';
import type { StreamsMember } from './streams-member.ts';

/**
 * Returns the partitions of all members that have an endpoint. `member` is listed last, in its new state. Returns null
 * if a topic is missing.
 */
export function partitionsByEndpoint(
  group: StreamsGroup,
  member: StreamsMember,
  topology: ConfiguredTopology,
  image: ClusterImage,
): EndpointToPartitions[] | null {
  const others = group.membersWith(member).filter(({ memberId }) => memberId !== member.memberId);
  const endpoints: EndpointToPartitions[] = [];
  for (const { userEndpoint, assigned } of [...others, member]) {
    if (userEndpoint === null) continue;
    const activePartitions = partitionsOf(withoutEpochs(assigned.active), topology, image);
    const standbyPartitions = partitionsOf(mergedTaskSets(assigned.standby, assigned.warmup), topology, image);
    if (activePartitions === null || standbyPartitions === null) return null;
    const endpoint = newStreamsGroupHeartbeatResponseEndpoint({ ...userEndpoint });
    endpoints.push(newEndpointToPartitions({ userEndpoint: endpoint, activePartitions, standbyPartitions }));
  }
  return endpoints;
}

function partitionsOf(
  tasks: TaskSet,
  { subtopologies }: ConfiguredTopology,
  image: ClusterImage,
): StreamsGroupHeartbeatResponseTopicPartition[] | null {
  if (subtopologies === null) return null;
  const all: StreamsGroupHeartbeatResponseTopicPartition[] = [];
  for (const [subtopologyId, partitionSet] of tasks) {
    const configured = subtopologies.get(subtopologyId);
    if (configured === undefined) return null;
    for (const topic of inHashOrder([...new Set(sourcesOf(configured.subtopology))])) {
      const count = image.topicByName(topic)?.partitionCount;
      if (count === undefined) return null;
      // A subtopology has as many tasks as its largest topic has partitions.
      const partitions = [...partitionSet].filter((partition) => partition < count).sort((a, b) => a - b);
      if (partitions.length > 0) all.push(newStreamsGroupHeartbeatResponseTopicPartition({ topic, partitions }));
    }
  }

  return all;
}
