/**
 * The field positions and constants of a record batch v2.
 *
 * Layout:
 * ```
 *  0 baseOffset int64 | 8 length int32 | 12 partitionLeaderEpoch int32 | 16 magic int8 | 17 crc uint32
 * 21 attributes int16 | 23 lastOffsetDelta int32 | 27 baseTimestamp int64 | 35 maxTimestamp int64
 * 43 producerId int64 | 51 producerEpoch int16 | 53 baseSequence int32 | 57 recordCount int32 | 61 records
 * ```
 * `length` counts from position 12. The CRC covers everything from 21, so baseOffset and partitionLeaderEpoch can be
 * changed without updating it. Attributes: bits 0-2 compression, 3 LogAppendTime, 4 transactional, 5 control, 6
 * baseTimestamp is the delete horizon.
 * Source: org.apache.kafka.common.record.internal.DefaultRecordBatch.
 */
export const BASE_OFFSET = 0;
export const LENGTH = 8;
export const PARTITION_LEADER_EPOCH = 12;
export const MAGIC = 16;
export const CRC = 17;
export const ATTRIBUTES = 21;
export const LAST_OFFSET_DELTA = 23;
export const BASE_TIMESTAMP = 27;
export const MAX_TIMESTAMP = 35;
export const PRODUCER_ID = 43;
export const PRODUCER_EPOCH = 51;
export const BASE_SEQUENCE = 53;
export const RECORD_COUNT = 57;

/** The size of baseOffset and length, which all formats begin with. */
export const LOG_OVERHEAD = 12;
/** The header size of a batch v2, and thus the minimum batch size. */
export const RECORD_BATCH_OVERHEAD = 61;
/** The number of bytes needed to read the size and magic of a batch. */
export const HEADER_SIZE_UP_TO_MAGIC = 17;
/** The minimum size of a message v0 after `LOG_OVERHEAD`. */
export const RECORD_OVERHEAD_V0 = 14;

export const MAGIC_V2 = 2;

export const COMPRESSION_MASK = 0x07;
export const LOG_APPEND_TIME_FLAG = 0x08;
export const TRANSACTIONAL_FLAG = 0x10;
export const CONTROL_FLAG = 0x20;
export const DELETE_HORIZON_FLAG = 0x40;

/** Kafka's value for a missing timestamp. It is also the base timestamp of a batch without records. */
export const NO_TIMESTAMP = -1;
export const NO_PRODUCER_ID = -1;
export const NO_PRODUCER_EPOCH = -1;
export const NO_SEQUENCE = -1;
export const NO_PARTITION_LEADER_EPOCH = -1;

/** The values of `message.timestamp.type`. */
export type TimestampType = 'CreateTime' | 'LogAppendTime';
