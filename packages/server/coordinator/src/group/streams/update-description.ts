/**
 * Decides StreamsGroupTopologyDescriptionUpdate, with which a member sends the description of its topology (KIP-1331).
 *
 * Source: GroupCoordinatorService.streamsGroupTopologyDescriptionUpdate, StreamsGroupTopologyDescriptionConverter.
 */
import {
  ErrorCode,
  encodeStreamsGroupTopologyDescriptionUpdateRequest as encodeRequest,
  newStreamsGroupTopologyDescriptionUpdateResponse as newResponse,
  sizeStreamsGroupTopologyDescriptionUpdateRequest as sizeOf,
  type StreamsGroupTopologyDescriptionUpdateRequest as UpdateRequest,
  type StreamsGroupTopologyDescriptionUpdateResponse as UpdateResponse,
  Writer,
} from '@skarab/protocol';
import { type DescriptionNode, DescriptionNodeType, type TopologyDescription } from '@skarab/protocol/streams';
import { decided, type Rejection, rejected, type Verdict } from '../../runtime/decision.ts';
import type { Group } from '../group.ts';
import type { GroupRecord } from '../records/group-record.ts';
import { streamsEpochRecord } from '../records/streams-group-records.ts';
import { unknownMember, wrongGroup } from '../rejections.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { StreamsGroup } from './streams-group.ts';

/** Enough for about 10,000 processors. */
const MAX_DESCRIPTION_BYTES = 1 << 20;
/** The limit for all descriptions on one broker. */
const MAX_TOTAL_BYTES = 64 << 20;

const { SOURCE, PROCESSOR, SINK } = DescriptionNodeType;
const FAILED = ErrorCode.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED;

/** `allGroups` are the groups of every shard on this broker. */
export function updateDescription(
  { registry, logger }: Pick<ShardDependencies, 'registry' | 'logger'>,
  request: UpdateRequest,
  allGroups: Iterable<Group>,
): Verdict<UpdateResponse, GroupRecord> {
  const { groupId, memberId, topologyEpoch, topologyDescription } = request;
  const group = registry.get(groupId);
  if (!(group instanceof StreamsGroup)) return wrongGroup(group, groupId, 'streams');
  if (!group.members.has(memberId)) return unknownMember(groupId, memberId);
  const current = group.topology.get()?.epoch ?? -1;
  if (topologyEpoch !== current)
    return rejected(
      ErrorCode.INVALID_REQUEST,
      `Topology epoch ${topologyEpoch} does not match the group's current topology epoch ${current}.`,
    );

  const size = sizeOf(request, 0);
  if (size > MAX_DESCRIPTION_BYTES) {
    logger.warn({ groupId, size }, 'refused a topology description that is too large');
    const record = streamsEpochRecord(groupId, { ...group.epoch.get(), failedDescriptionTopologyEpoch: current });
    const errorMessage = `The description has ${size} bytes, but the limit is ${MAX_DESCRIPTION_BYTES}.`;
    return decided([record], newResponse({ errorCode: FAILED, errorMessage }));
  }
  const invalid = validateNodes(topologyDescription);
  if (invalid !== null) return invalid;

  let total = size;
  for (const other of allGroups)
    if (other instanceof StreamsGroup && other !== group) total += other.description.bytes?.length ?? 0;
  if (total > MAX_TOTAL_BYTES) {
    logger.warn({ groupId, size }, 'refused a topology description, because the memory for descriptions is full');
    return rejected(FAILED, `The broker keeps at most ${MAX_TOTAL_BYTES} bytes of descriptions. Delete unused groups.`);
  }

  const writer = new Writer();
  encodeRequest(writer, { ...request, topologyDescription: normalized(topologyDescription) }, 0);
  group.description.bytes = new Uint8Array(writer.toBytes());
  const record = streamsEpochRecord(groupId, { ...group.epoch.get(), storedDescriptionTopologyEpoch: current });
  return decided([record], newResponse());
}

function validateNodes({ subtopologies, globalStores }: TopologyDescription): Rejection | null {
  const global = globalStores.flatMap(({ source, processor }) => [source, processor]);
  for (const { nodeType } of [...subtopologies.flatMap(({ nodes }) => nodes), ...global])
    if (nodeType < SOURCE || nodeType > SINK)
      return rejected(ErrorCode.INVALID_REQUEST, `Unknown topology node type: ${nodeType}`);
  if (globalStores.some(({ source, processor }) => source.nodeType !== SOURCE || processor.nodeType !== PROCESSOR))
    return rejected(ErrorCode.INVALID_REQUEST, 'Global store must be composed of a source and a processor node.');
  return null;
}

/** Removes duplicates from lists, and the fields that belong to other types of node. */
function normalized({ subtopologies, globalStores }: TopologyDescription): TopologyDescription {
  const nodeOf = ({ name, nodeType, sourceTopics, sinkTopic, stores, successors }: DescriptionNode) => ({
    name,
    nodeType,
    sourceTopics: nodeType === SOURCE ? [...new Set(sourceTopics)] : [],
    sinkTopic: nodeType === SINK ? sinkTopic : null,
    stores: nodeType === PROCESSOR ? [...new Set(stores)] : [],
    successors: [...new Set(successors)],
  });
  return {
    subtopologies: subtopologies.map(({ subtopologyId, nodes }) => ({ subtopologyId, nodes: nodes.map(nodeOf) })),
    globalStores: globalStores.map(({ source, processor }) => ({
      source: nodeOf(source),
      processor: nodeOf(processor),
    })),
  };
}
