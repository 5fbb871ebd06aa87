/** The options of `kafka-features.sh`. */
import type { ToolContext } from '../kafka-tool.ts';

export type FeaturesContext = ToolContext;
