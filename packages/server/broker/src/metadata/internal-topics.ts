/** The names of the internal topics. Source: org.apache.kafka.common.internals.Topic. */
import { REMOTE_LOG_METADATA_TOPIC } from '@skarab/config';

/** Committed offsets and group metadata. */
export const CONSUMER_OFFSETS_TOPIC = '__consumer_offsets';
/** Transactional IDs and their transactions. */
export const TRANSACTION_STATE_TOPIC = '__transaction_state';
/** State of share groups. */
export const SHARE_GROUP_STATE_TOPIC = '__share_group_state';

/** True for topics that clients can read but not write. */
export function isInternalTopic(name: string): boolean {
  return name === CONSUMER_OFFSETS_TOPIC || name === TRANSACTION_STATE_TOPIC || name === SHARE_GROUP_STATE_TOPIC;
}

/**
 * False for the internal topics that brokers replay from the beginning. `remote.storage.enable` has no effect on them.
 */
export function canBeTiered(name: string): boolean {
  return !isInternalTopic(name) && name !== REMOTE_LOG_METADATA_TOPIC;
}
