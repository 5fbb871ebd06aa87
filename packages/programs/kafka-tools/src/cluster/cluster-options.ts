/** The options of `kafka-cluster.sh`. */
import type { ToolContext } from '../kafka-tool.ts';

export type ClusterContext = ToolContext;
