/**
 * The transcript commands for streams groups.
 *
 * A topology is written as `0:t1+t2,sink:r1,log:c1;1:,rep:r1#4,log:c2,co:t1+r1`: subtopologies by ID with their source
 * topics, then lists of repartition sinks, repartition sources (with a partition count), changelogs, and copartitioned
 * topics.
 */
import {
  newStreamsGroupHeartbeatRequest,
  newStreamsGroupHeartbeatRequestCopartitionGroup,
  newStreamsGroupHeartbeatRequestEndpoint,
  newStreamsGroupHeartbeatRequestKeyValue,
  newStreamsGroupHeartbeatRequestSubtopology,
  newStreamsGroupHeartbeatRequestTaskIds,
  newStreamsGroupHeartbeatRequestTopicInfo,
  newStreamsGroupHeartbeatRequestTopology,
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatRequestSubtopology,
  type StreamsGroupHeartbeatRequestTaskIds,
  type StreamsGroupHeartbeatRequestTopicInfo,
  type StreamsGroupHeartbeatRequestTopology,
  type StreamsGroupTopologyDescriptionUpdateRequest,
} from '@skarab/protocol';

/** Access to the named arguments of a command. */
export interface Named {
  text(name: string, otherwise: string): string;
  optional(name: string): string | null;
  number(name: string, otherwise: number): number;
}

const DEFAULT_TOPOLOGY = '0:t1';

/** A joining heartbeat has all fields; others have only those that the command sets. */
export function streamsBeatOf(command: Named, groupId: string): StreamsGroupHeartbeatRequest {
  const memberEpoch = command.number('epoch', 0);
  const isJoining = memberEpoch === 0;
  const memberId = command.text('member', 'm');
  const topology = command.optional('topology') ?? (isJoining ? DEFAULT_TOPOLOGY : null);
  const endpoint = command.optional('endpoint')?.split('@');
  const owned = command.optional('owned');
  const standby = command.optional('standby');
  const hasTasks = isJoining || owned !== null || standby !== null;

  return newStreamsGroupHeartbeatRequest({
    groupId,
    memberId,
    memberEpoch,
    endpointInformationEpoch: command.number('endpoints', 0),
    instanceId: command.optional('instance'),
    rackId: command.optional('rack'),
    rebalanceTimeoutMs: command.number('rebalance', isJoining ? 60_000 : -1),
    topology: topology === null ? null : streamsTopologyOf(topology, command.number('topology-epoch', 0)),
    activeTasks: hasTasks ? tasksOf(owned) : null,
    standbyTasks: hasTasks ? tasksOf(standby) : null,
    warmupTasks: hasTasks ? tasksOf(command.optional('warmup')) : null,
    processId: command.optional('process') ?? (isJoining ? `p-${memberId}` : null),
    userEndpoint:
      endpoint === undefined
        ? null
        : newStreamsGroupHeartbeatRequestEndpoint({ host: endpoint[0]!, port: Number(endpoint[1]) }),
    clientTags: isJoining
      ? listOf(command.optional('tags')).map((tag) => newStreamsGroupHeartbeatRequestKeyValue({ key: tag, value: 'x' }))
      : null,
    taskOffsets: offsetsOf(command.optional('offsets')),
    shutdownApplication: command.text('shutdown', 'false') === 'true',
  });
}

/** `0:1@7` stands for the offset 7 of task 1 of subtopology 0. */
function offsetsOf(text: string | null): StreamsGroupHeartbeatRequest['taskOffsets'] {
  if (text === null) return null;
  return listOf(text).map((word) => {
    const [subtopologyId = '', partition, offset = ''] = word.split(/[:@]/);
    return { subtopologyId, partition: Number(partition), offset: BigInt(offset) };
  });
}

/** `nodes` and `global` list node types. Each node has every field, also those of other types. */
export function descriptionUpdateOf(command: Named, groupId: string): StreamsGroupTopologyDescriptionUpdateRequest {
  const nodesOf = (types: string | null) =>
    listOf(types).map((type, index) => ({
      name: `n${index}`,
      nodeType: Number(type),
      sourceTopics: ['t1', 't1'],
      sinkTopic: 'out',
      stores: ['s'],
      successors: [`n${index + 1}`],
    }));
  const [source, processor] = nodesOf(command.optional('global'));
  return {
    groupId,
    memberId: command.text('member', 'm'),
    topologyEpoch: command.number('topology-epoch', 0),
    topologyDescription: {
      subtopologies: [{ subtopologyId: '0', nodes: nodesOf(command.text('nodes', '1+2+3')) }],
      globalStores: source === undefined || processor === undefined ? [] : [{ source, processor }],
    },
  };
}

/** Parses a topology. */
export function streamsTopologyOf(text: string, epoch: number): StreamsGroupHeartbeatRequestTopology {
  const subtopologies = text === '' ? [] : text.split(';').map(subtopologyOf);
  return newStreamsGroupHeartbeatRequestTopology({ epoch, subtopologies });
}

function listOf(text: string | null | undefined): string[] {
  return text === null || text === undefined || text === '' ? [] : text.split('+');
}

/** `0:1+2,1:0` stands for tasks 1 and 2 of subtopology 0, and task 0 of subtopology 1. */
function tasksOf(text: string | null): StreamsGroupHeartbeatRequestTaskIds[] {
  if (text === null || text === '') return [];
  return text.split(',').map((word) => {
    const [subtopologyId = '', partitions = ''] = word.split(':');
    return newStreamsGroupHeartbeatRequestTaskIds({ subtopologyId, partitions: listOf(partitions).map(Number) });
  });
}

function subtopologyOf(text: string): StreamsGroupHeartbeatRequestSubtopology {
  const [head = '', ...parts] = text.split(',');
  const [subtopologyId = '', sources = ''] = head.split(':');
  const list = (name: string): string[] => listOf(parts.find((part) => part.startsWith(`${name}:`))?.split(':')[1]);
  const sourceTopics = listOf(sources);
  const repartitionSourceTopics = list('rep').map(topicInfoOf);
  const names = repartitionSourceTopics.map(({ name }) => name);
  const copartitioned = list('co');
  const indexes = (topics: readonly string[]): number[] =>
    copartitioned.filter((topic) => topics.includes(topic)).map((topic) => topics.indexOf(topic));

  return newStreamsGroupHeartbeatRequestSubtopology({
    subtopologyId,
    sourceTopics,
    repartitionSourceTopics,
    repartitionSinkTopics: list('sink'),
    stateChangelogTopics: list('log').map(topicInfoOf),
    copartitionGroups:
      copartitioned.length === 0
        ? []
        : [
            newStreamsGroupHeartbeatRequestCopartitionGroup({
              sourceTopics: indexes(sourceTopics),
              repartitionSourceTopics: indexes(names),
            }),
          ],
  });
}

function topicInfoOf(word: string): StreamsGroupHeartbeatRequestTopicInfo {
  const [name = '', partitions = '0'] = word.split('#');
  return newStreamsGroupHeartbeatRequestTopicInfo({ name, partitions: Number(partitions) });
}
