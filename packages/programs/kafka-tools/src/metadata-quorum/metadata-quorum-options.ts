/** The options of `kafka-metadata-quorum.sh`. */
import type { ToolContext } from '../kafka-tool.ts';

export type MetadataQuorumContext = ToolContext;
