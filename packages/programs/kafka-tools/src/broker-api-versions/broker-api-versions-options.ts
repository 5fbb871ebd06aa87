/** The options of `kafka-broker-api-versions.sh`. */
import { CONNECTION_OPTIONS, type ToolContext } from '../kafka-tool.ts';

export const options = { ...CONNECTION_OPTIONS, json: { help: 'Print one JSON object per broker.' } } as const;

export type BrokerApiVersionsContext = ToolContext<keyof typeof options>;
