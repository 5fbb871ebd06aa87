/**
 * The state built from one partition of `__remote_log_metadata`: the remote segments that its records have described so
 * far.
 *
 * A snapshot of the state contains, in order:
 * - The CRC-32C of all later fields.
 * - The format version and the metadata topic's ID.
 * - The next offset and the last epoch.
 * - The number of tables, followed by each `SegmentTable`.
 *
 * Source: RemoteLogMetadataCache. JVM Kafka has no snapshots, and reads the whole topic at each start.
 */
import { FORMATS, getOrInsert, partitionKeyOf, readUint32, type Uuid, writeInt32 } from '@skarab/base';
import { Reader, Writer } from '@skarab/protocol';
import { crc32c } from '@skarab/records';
import { decodeSegmentEvent, type SegmentEvent } from './metadata-records.ts';
import { SegmentState, type TopicIdPartition } from './remote-segment.ts';
import { SegmentTable } from './segment-table.ts';

const SNAPSHOT_VERSION = FORMATS['remote-log-snapshot'].version;
const CRC_SIZE = 4;

export class MetadataState {
  /** The offset of the next record to apply. */
  nextOffset = 0;
  /**
   * The leader epoch of the last applied record; -1 if there is none. Used to detect that the metadata topic has lost
   * that record.
   */
  lastEpoch = -1;
  readonly #tables = new Map<string, SegmentTable>();

  /**
   * Decodes a snapshot. Returns undefined if the snapshot is damaged, belongs to another metadata topic, or has another
   * format version.
   */
  static fromSnapshot(bytes: Uint8Array, topicId: Uuid): MetadataState | undefined {
    if (bytes.length <= CRC_SIZE || readUint32(bytes, 0) !== crc32c(bytes, CRC_SIZE)) return undefined;
    const reader = new Reader(bytes, CRC_SIZE);
    if (reader.int16() !== SNAPSHOT_VERSION || reader.uuid() !== topicId) return undefined;
    const state = new MetadataState();
    state.nextOffset = reader.float64();
    state.lastEpoch = reader.int32();
    for (let left = reader.int32(); left > 0; left--) {
      const table = SegmentTable.readFrom(reader);
      state.#tables.set(partitionKeyOf(table.at), table);
    }
    return state;
  }

  /** Serializes the state. `topicId` is the ID of the metadata topic. */
  toSnapshot(topicId: Uuid): Uint8Array {
    const writer = new Writer();
    writer.int32(0);
    writer.int16(SNAPSHOT_VERSION);
    writer.uuid(topicId);
    writer.float64(this.nextOffset);
    writer.int32(this.lastEpoch);
    writer.int32(this.#tables.size);
    for (const table of this.#tables.values()) table.writeTo(writer);
    const bytes = writer.toBytes();
    writeInt32(bytes, 0, crc32c(bytes, CRC_SIZE));
    return bytes;
  }

  /** The tables of all partitions that have segments. */
  tables(): SegmentTable[] {
    return [...this.#tables.values()];
  }

  /**
   * Returns the segment table of a partition. Callers must not keep the table, because an empty table is replaced when
   * the partition gets its first segment.
   */
  tableOf(at: TopicIdPartition): SegmentTable {
    return this.#tables.get(partitionKeyOf(at)) ?? new SegmentTable(at);
  }

  /**
   * Applies the value of a metadata record, and returns the partition whose segment the record describes.
   *
   * @throws KafkaError if the value cannot be decoded.
   */
  apply(value: Uint8Array): TopicIdPartition | undefined {
    const event = decodeSegmentEvent(value);
    return event && this.applyEvent(event);
  }

  /** Like `apply`, for a record that has been decoded. */
  applyEvent(event: SegmentEvent): TopicIdPartition {
    const key = partitionKeyOf(event);
    const table = getOrInsert(this.#tables, key, () => new SegmentTable(event));
    if (!('startOffset' in event)) table.update(event.id, event.state, event.customMetadata);
    // All objects of a rebuilt segment already exist. So the segment is added as finished, and is never mistaken for an
    // abandoned copy.
    else if (event.isRebuilt === true) table.add({ ...event, state: SegmentState.COPY_FINISHED });
    else if (event.state === SegmentState.COPY_STARTED) table.add(event);
    if (table.count === 0) this.#tables.delete(key);
    return table.at;
  }
}
