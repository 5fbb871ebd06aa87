/**
 * The bytes of records in `__consumer_offsets`: keys begin with the record's type, values with their version.
 *
 * Layout: key = type int16 | key message v0; value = version int16 | value message of that version; a null value is a
 * tombstone.
 * Source: org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde,
 * org.apache.kafka.coordinator.common.runtime.CoordinatorRecordSerde.
 */
import { CorruptDataError } from '@skarab/base';
import {
  decodeLegacyOffsetCommitValue,
  GroupRecordType,
  groupRecordCodecs,
  newOffsetCommitValue,
  Reader,
  Writer,
} from '@skarab/protocol';
import type { CoordinatorRecordSerde } from '../../runtime/coordinator-shard.ts';
import type { GroupRecord } from './group-record.ts';
import { streamsRecordTypes } from './streams-group-records.ts';

/**
 * Record types by number. Offset commits have two numbers. The legacy number comes first, so that the current number
 * overwrites it in `numbersByType`.
 */
const typesByNumber: ReadonlyMap<number, GroupRecord['type']> = new Map<number, GroupRecord['type']>([
  [GroupRecordType.LEGACY_OFFSET_COMMIT, 'offsetCommit'],
  [GroupRecordType.OFFSET_COMMIT, 'offsetCommit'],
  [GroupRecordType.GROUP_METADATA, 'groupMetadata'],
  [GroupRecordType.CONSUMER_GROUP_METADATA, 'consumerGroupMetadata'],
  [GroupRecordType.CONSUMER_GROUP_PARTITION_METADATA, 'consumerGroupPartitionMetadata'],
  [GroupRecordType.CONSUMER_GROUP_MEMBER_METADATA, 'consumerGroupMemberMetadata'],
  [GroupRecordType.CONSUMER_GROUP_TARGET_ASSIGNMENT_METADATA, 'consumerGroupTargetAssignmentMetadata'],
  [GroupRecordType.CONSUMER_GROUP_TARGET_ASSIGNMENT_MEMBER, 'consumerGroupTargetAssignmentMember'],
  [GroupRecordType.CONSUMER_GROUP_CURRENT_MEMBER_ASSIGNMENT, 'consumerGroupCurrentMemberAssignment'],
  [GroupRecordType.CONSUMER_GROUP_REGULAR_EXPRESSION, 'consumerGroupRegularExpression'],
  [GroupRecordType.SHARE_GROUP_METADATA, 'shareGroupMetadata'],
  [GroupRecordType.SHARE_GROUP_MEMBER_METADATA, 'shareGroupMemberMetadata'],
  [GroupRecordType.SHARE_GROUP_TARGET_ASSIGNMENT_METADATA, 'shareGroupTargetAssignmentMetadata'],
  [GroupRecordType.SHARE_GROUP_TARGET_ASSIGNMENT_MEMBER, 'shareGroupTargetAssignmentMember'],
  [GroupRecordType.SHARE_GROUP_CURRENT_MEMBER_ASSIGNMENT, 'shareGroupCurrentMemberAssignment'],
  [GroupRecordType.SHARE_GROUP_STATE_PARTITION_METADATA, 'shareGroupStatePartitionMetadata'],
  ...streamsRecordTypes,
]);

const numbersByType = new Map([...typesByNumber].map(([number, type]) => [type, number]));

export const groupRecordSerde: CoordinatorRecordSerde<GroupRecord> = {
  encode(record) {
    const { type, key, value } = record;
    const number = numbersByType.get(type)!;
    const codec = groupRecordCodecs.get(number)!;
    const writer = new Writer();
    writer.int16(number);
    codec.key.encode(writer, key, 0);
    const keySize = writer.size;
    if (value !== null) {
      const version = 'valueVersion' in record ? record.valueVersion : 0;
      writer.int16(version);
      codec.value.encode(writer, value, version);
    }
    // Key and value share one buffer.
    const bytes = writer.toBytes();
    return { key: bytes.subarray(0, keySize), value: value === null ? null : bytes.subarray(keySize) };
  },

  decode(keyBytes, valueBytes) {
    const keyReader = new Reader(keyBytes);
    const number = keyReader.int16();
    const type = typesByNumber.get(number);
    if (type === undefined) return number;

    const codec = groupRecordCodecs.get(number)!;
    const highest = codec.valueVersions.max;
    const valueReader = valueBytes === null ? null : new Reader(valueBytes);
    const valueVersion = valueReader === null ? highest : valueReader.int16();
    if (valueVersion < 0 || valueVersion > highest)
      throw new CorruptDataError(
        `value of record type ${number} has version ${valueVersion}, expected 0 to ${highest}`,
      );

    const key = codec.key.decode(keyReader, 0);
    let value = null;
    if (valueReader !== null)
      value =
        number === GroupRecordType.LEGACY_OFFSET_COMMIT
          ? newOffsetCommitValue(decodeLegacyOffsetCommitValue(valueReader, valueVersion))
          : codec.value.decode(valueReader, valueVersion);

    const hasVersions = type === 'offsetCommit' || type === 'groupMetadata';
    // The cast is safe: the record type number pairs the key and value types, which the codec's type cannot express.
    return (hasVersions ? { type, key, value, valueVersion } : { type, key, value }) as GroupRecord;
  },
};
