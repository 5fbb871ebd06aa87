/**
 * Handles the topology in a heartbeat. It chooses the group's topology and checks it against the existing topics. It
 * then bumps the group epoch if needed.
 *
 * Source: GroupMetadataManager (streamsGroupHeartbeat, maybeUpdateTopology, maybeSetTopologyStaleStatus,
 * throwIfRequestContainsInvalidTasks).
 */
import {
  ErrorCode,
  type StreamsGroupHeartbeatRequestTaskIds as OwnedTaskIds,
  type StreamsGroupHeartbeatRequest,
} from '@skarab/protocol';
import {
  type ConfiguredTopology,
  configureTopology,
  InvalidTopologyError,
  isSameTopology,
  requiredTopics,
  StreamsStatus,
  type Topology,
  type TopologyStatus,
  topologyOf,
  toTopologyValue,
} from '@skarab/protocol/streams';
import { type Rejection, rejected } from '../../runtime/decision.ts';
import type { GroupRecord } from '../records/group-record.ts';
import { streamsEpochRecord, streamsTopologyRecord } from '../records/streams-group-records.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import type { StreamsGroup } from './streams-group.ts';
import type { StreamsMember } from './streams-member.ts';
import { STANDBY_COUNT } from './target-tasks.ts';
import { NO_OFFSETS, offsetsAfter } from './task-offsets.ts';

const REQUIRED_TAGS = 'rack.aware.assignment.tags';

/** A heartbeat request, the member that sent it, and the member's group. */
interface MemberHeartbeat {
  readonly group: StreamsGroup;
  readonly member: StreamsMember;
  readonly hasChanged: boolean;
  readonly request: StreamsGroupHeartbeatRequest;
}

/** The state of the group after the heartbeat. */
interface GroupAfter {
  readonly topology: ConfiguredTopology;
  readonly topologyEpoch: number;
  readonly groupEpoch: number;
  readonly standbyCount: number;
}

/**
 * Updates the group's topology and epoch. Adds the resulting records to `records`. Adds any problems that the response
 * must report to `status`.
 */
export function updateTopology(
  deps: Pick<ShardDependencies, 'topics' | 'groupConfigs' | 'logger'>,
  { group, member, hasChanged, request }: MemberHeartbeat,
  records: GroupRecord[],
  status: TopologyStatus[],
): GroupAfter | Rejection {
  const { groupId } = group;
  const known = group.topology.get();
  const topology = chooseTopology(group, known, request, records);
  if ('kind' in topology) return topology;

  if (known !== null && member.topologyEpoch < known.epoch)
    status.push({
      code: StreamsStatus.STALE_TOPOLOGY,
      detail: `The member's topology epoch ${member.topologyEpoch} is behind the group's topology epoch ${known.epoch}.`,
    });

  const before = group.epoch.get();
  const needsRefresh = known === null || group.configured === null || group.needsMetadataRefresh;
  const metadataHash = needsRefresh ? deps.topics.hashOf(requiredTopics(topology)) : before.metadataHash;
  const haveTopicsChanged = metadataHash !== before.metadataHash;
  const configured =
    known === null || haveTopicsChanged || group.configured === null
      ? configureTopology(topology, (topic) => deps.topics.image.topicByName(topic)?.partitionCount)
      : group.configured;
  if (configured instanceof InvalidTopologyError) return rejected(configured.errorCode, configured.detail);

  group.configured = configured;
  const isReady = configured.problem === null;
  const invalid = isReady ? validateKnownTasks(configured, request) : null;
  if (invalid !== null) return invalid;
  if (request.taskOffsets !== null || request.taskEndOffsets !== null) {
    const offsets = offsetsAfter(group.reportedOffsets.get(member.memberId) ?? NO_OFFSETS, request, topology);
    if ('kind' in offsets) return offsets;
    group.reportOffsets(member.memberId, offsets);
  }

  const validatedTopologyEpoch = isReady ? topology.epoch : -1;
  const { standbyCount, requiredTags } = deps.groupConfigs.streams(groupId);
  const assignmentConfigs = new Map([[STANDBY_COUNT, String(standbyCount)]]);
  if (requiredTags.length > 0) assignmentConfigs.set(REQUIRED_TAGS, requiredTags.join(','));
  const after = { topology: configured, topologyEpoch: topology.epoch, standbyCount };
  const isBumped =
    hasChanged ||
    haveTopicsChanged ||
    validatedTopologyEpoch !== before.validatedTopologyEpoch ||
    [STANDBY_COUNT, REQUIRED_TAGS].some((key) => before.assignmentConfigs.get(key) !== assignmentConfigs.get(key));
  if (!isBumped) return { ...after, groupEpoch: before.epoch };

  const epoch = before.epoch + 1;
  records.push(
    streamsEpochRecord(groupId, { ...before, epoch, metadataHash, validatedTopologyEpoch, assignmentConfigs }),
  );
  deps.logger.info({ groupId, groupEpoch: epoch, validatedTopologyEpoch }, 'bumped the epoch of the streams group');
  group.onMetadataRefreshed(epoch);
  return { ...after, groupEpoch: epoch };
}

/**
 * Chooses the group's topology, which is the first topology that a member sends. A topology that is sent later must be
 * equal to it or have an older epoch.
 */
function chooseTopology(
  { groupId }: StreamsGroup,
  known: Topology | null,
  { topology: sent }: StreamsGroupHeartbeatRequest,
  records: GroupRecord[],
): Topology | Rejection {
  if (sent === null) return known ?? rejected(ErrorCode.UNKNOWN_SERVER_ERROR);
  const ids = new Set(sent.subtopologies.map(({ subtopologyId }) => subtopologyId));
  if (sent.epoch < 0 || ids.size < sent.subtopologies.length) return rejected(ErrorCode.UNKNOWN_SERVER_ERROR);
  const value = toTopologyValue(sent);
  const fresh = topologyOf(value);
  if (known === null) {
    records.push(streamsTopologyRecord(groupId, value));
    return fresh;
  }
  if (known.epoch > fresh.epoch || isSameTopology(known, fresh)) return known;
  return rejected(ErrorCode.INVALID_REQUEST, 'Topology updates are not supported yet.');
}

function validateKnownTasks(topology: ConfiguredTopology, request: StreamsGroupHeartbeatRequest): Rejection | null {
  const { activeTasks, standbyTasks, warmupTasks } = request;
  for (const { subtopologyId, partitions } of [activeTasks, standbyTasks, warmupTasks].flatMap(
    (tasks): OwnedTaskIds[] => tasks ?? [],
  )) {
    const count = topology.subtopologies?.get(subtopologyId)?.taskCount;
    if (count === undefined)
      return rejected(ErrorCode.INVALID_REQUEST, `Subtopology ${subtopologyId} does not exist in the topology.`);
    const wrong = partitions.find((partition) => partition < 0 || partition >= count);
    if (wrong !== undefined)
      return rejected(
        ErrorCode.INVALID_REQUEST,
        `Task ${wrong} for subtopology ${subtopologyId} is invalid. Number of tasks for this subtopology: ${count}`,
      );
  }
  return null;
}
