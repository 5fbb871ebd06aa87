/**
 * The description of a topology: its processors, their stores and the edges between them (KIP-1331). Members send it to
 * the group coordinator, which shows it to operators.
 */
import type { StreamsGroupTopologyDescriptionUpdateRequest } from '../generated/93-streams-group-topology-description-update.ts';

export type TopologyDescription = StreamsGroupTopologyDescriptionUpdateRequest['topologyDescription'];
export type DescriptionNode = TopologyDescription['globalStores'][number]['source'];

export const DescriptionNodeType = { SOURCE: 1, PROCESSOR: 2, SINK: 3 } as const;

/** Whether a described group includes its topology description, or why it does not. */
export const DescriptionStatus = { NOT_REQUESTED: 0, NOT_STORED: 1, ERROR: 2, AVAILABLE: 3 } as const;
