/**
 * The configuration definitions of all resource types. Clients don't import them, because loading them takes a tenth of
 * a command's startup time.
 */
import { ConfigDef } from './config-def.ts';
import { brokerConfigKeys, brokerQuotaConfigKeys } from './generated/broker-configs.ts';
import { clientMetricsConfigKeys } from './generated/client-metrics-configs.ts';
import { groupConfigKeys } from './generated/group-configs.ts';
import { topicConfigKeys } from './generated/topic-configs.ts';

export const topicConfigDef: ConfigDef = new ConfigDef(topicConfigKeys);
export const brokerConfigDef: ConfigDef = new ConfigDef(brokerConfigKeys);
/** Broker configurations that can only be set dynamically. */
export const brokerQuotaConfigDef: ConfigDef = new ConfigDef(brokerQuotaConfigKeys);
export const groupConfigDef: ConfigDef = new ConfigDef(groupConfigKeys);
export const clientMetricsConfigDef: ConfigDef = new ConfigDef(clientMetricsConfigKeys);
