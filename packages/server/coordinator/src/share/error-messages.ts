/**
 * The share coordinator's error messages that are not the default message of an error code. Their wording matches JVM
 * Kafka's.
 *
 * Source: org.apache.kafka.coordinator.share.ShareCoordinatorShard.
 */
export const NEGATIVE_PARTITION = 'The partition id cannot be a negative number.';
export const NEGATIVE_LEADER_EPOCH = 'The leader epoch cannot be a negative number.';
export const NEGATIVE_STATE_EPOCH = 'The state epoch cannot be a negative number.';
export const WRITE_UNINITIALIZED = 'Write operation on uninitialized share partition not allowed.';
export const READ_UNINITIALIZED = 'Read operation on uninitialized share partition not allowed.';
