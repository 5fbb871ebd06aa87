/**
 * Error messages of the share coordinator that have no error code of their own, as Kafka words them.
 *
 * Source: org.apache.kafka.coordinator.share.ShareCoordinatorShard.
 */
export const NEGATIVE_PARTITION = 'The partition id cannot be a negative number.';
export const WRITE_UNINITIALIZED = 'Write operation on uninitialized share partition not allowed.';
export const READ_UNINITIALIZED = 'Read operation on uninitialized share partition not allowed.';
