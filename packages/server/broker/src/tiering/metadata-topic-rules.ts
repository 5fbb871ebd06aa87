/**
 * The topic configurations that keep `__remote_log_metadata` from losing records. This module is loaded even if tiered
 * storage is disabled.
 */
import { REMOTE_LOG_METADATA_TOPIC, storedTopicValue } from '@skarab/config';

type Configs = ReadonlyMap<string, string>;

/** The topic's logs always use these values, regardless of the stored topic configuration and the broker defaults. */
export const KEEP_ALL = { 'cleanup.policy': 'delete', 'retention.ms': '-1', 'retention.bytes': '-1' } as const;
export const NO_UNCLEAN_ELECTION = { 'unclean.leader.election.enable': 'false' } as const;

/**
 * Checks new configurations for `__remote_log_metadata`. Returns the reason to reject `configs`, or null if they are
 * allowed. `existing` holds the topic's previous configurations.
 */
export function reasonToRejectConfigs(configs: Configs, existing: Configs): string | null {
  const required = { ...KEEP_ALL, ...NO_UNCLEAN_ELECTION };
  for (const name of Object.keys(required) as (keyof typeof required)[]) {
    const [before, after, safe] = [existing.get(name), configs.get(name), required[name]].map((text) =>
      String(storedTopicValue(name, text)),
    );
    // JVM Kafka brokers may create the topic with a retention time. The retention time has no effect here, and
    // rejecting it would keep those brokers from starting.
    const isCreation = existing.size === 0 && name === 'retention.ms';
    // An explicit unclean election setting is allowed. After the last copy of a partition is lost, an operator needs an
    // unclean election to bring the partition back and rebuild it.
    const isExplicitOverride = name in NO_UNCLEAN_ELECTION && configs.has(name);
    if (after !== before && after !== safe && !isCreation && !isExplicitOverride)
      return `The topic ${REMOTE_LOG_METADATA_TOPIC} must have ${name}=${safe}, or brokers would no longer find their remote segments.`;
  }
  return null;
}
