/**
 * The remote segments of one partition, sorted by start offset.
 *
 * Each segment is a row of 50 bytes in one buffer. A million segments therefore cost the garbage collector nothing, and
 * a snapshot is a copy of the buffer. The few segments that have several epochs or custom metadata keep that extra data
 * outside the buffer.
 *
 * Layout of a row: start offset, next offset, largest timestamp (float64 each), ID (16 bytes), size (uint32), first
 * epoch (int32), state (uint8), flags (uint8).
 */
import { Buffer } from 'node:buffer';
import type { Uuid } from '@skarab/base';
import type { Reader, Writer } from '@skarab/protocol';
import { isValidTransition, type RemoteSegment, SegmentState, type TopicIdPartition } from './remote-segment.ts';

const START = 0;
const NEXT = 8;
const TIMESTAMP = 16;
const ID = 24;
const SIZE = 40;
const EPOCH = 44;
const STATE = 48;
const FLAGS = 49;
const ROW = 50;
const HAS_ABORTS = 1;
const IS_REBUILT = 2;

type Extras = Pick<RemoteSegment, 'epochs' | 'customMetadata'>;

export class SegmentTable {
  readonly at: TopicIdPartition;
  #rows = Buffer.alloc(0);
  /** The index of the first row in use. Deleting the oldest segment advances this index instead of moving all rows. */
  #first = 0;
  #count = 0;
  /** No segment spans more offsets than this. It limits how far back a search for overlapping segments has to look. */
  #maxSpan = 0;
  readonly #extras = new Map<Uuid, Extras>();

  constructor({ topic, topicId, partition }: TopicIdPartition) {
    this.at = { topic, topicId, partition };
  }

  /** Reads what `writeTo` has written. */
  static readFrom(reader: Reader): SegmentTable {
    const table = new SegmentTable({ topic: reader.string(true), topicId: reader.uuid(), partition: reader.int32() });
    table.#maxSpan = reader.float64();
    table.#rows = Buffer.from(reader.bytes(true));
    table.#count = table.#rows.length / ROW;
    for (let left = reader.int32(); left > 0; left--) {
      const id = reader.uuid();
      const customMetadata = reader.nullableBytes(true);
      const epochs = Array.from({ length: reader.int32() }, () => ({
        epoch: reader.int32(),
        startOffset: reader.float64(),
      }));
      table.#extras.set(id, { epochs, customMetadata: customMetadata && Uint8Array.from(customMetadata) });
    }
    return table;
  }

  writeTo(writer: Writer): void {
    writer.string(this.at.topic, true);
    writer.uuid(this.at.topicId);
    writer.int32(this.at.partition);
    writer.float64(this.#maxSpan);
    writer.bytes(this.#rows.subarray(this.#position(0), this.#position(this.#count)), true);
    writer.int32(this.#extras.size);
    for (const [id, { epochs, customMetadata }] of this.#extras) {
      writer.uuid(id);
      writer.nullableBytes(customMetadata, true);
      writer.int32(epochs.length);
      for (const { epoch, startOffset } of epochs) {
        writer.int32(epoch);
        writer.float64(startOffset);
      }
    }
  }

  get count(): number {
    return this.#count;
  }

  get(id: Uuid): RemoteSegment | undefined {
    const index = this.#indexOf(id);
    return index < 0 ? undefined : this.#segmentAt(index);
  }

  /** Yields all segments. If the table changes meanwhile, some may be missed or repeated. */
  *all(): Generator<RemoteSegment> {
    for (let index = 0; index < this.#count; index++) yield this.#segmentAt(index);
  }

  /** Returns the finished segments that contain `offset`. */
  containing(offset: number): RemoteSegment[] {
    const found: RemoteSegment[] = [];
    for (let index = this.#countUpTo(offset) - 1; index >= 0 && this.#start(index) + this.#maxSpan > offset; index--) {
      if (this.#isFinished(index) && this.#rows.readDoubleBE(this.#position(index) + NEXT) > offset)
        found.push(this.#segmentAt(index));
    }
    return found;
  }

  /**
   * Returns the lowest start offset of a finished segment that starts above `offset`. With `hasAborts`, only segments
   * with aborted transactions count.
   */
  startAbove(offset: number, hasAborts = false): number | undefined {
    for (let index = this.#countUpTo(offset); index < this.#count; index++) {
      if (this.#isFinished(index) && (!hasAborts || this.#hasFlag(index, HAS_ABORTS))) return this.#start(index);
    }
    return undefined;
  }

  /** Returns the first offset in [from, to) that no finished segment contains; undefined if there is none. */
  firstGap(from: number, to: number): number | undefined {
    let reached = from;
    for (let index = this.#countUpTo(from - this.#maxSpan); index < this.#count && reached < to; index++) {
      if (this.#start(index) > reached) break;
      if (this.#isFinished(index)) reached = Math.max(reached, this.#rows.readDoubleBE(this.#position(index) + NEXT));
    }
    return reached < to ? reached : undefined;
  }

  /** The finished segment with the highest start offset. */
  get lastFinished(): RemoteSegment | undefined {
    for (let index = this.#count - 1; index >= 0; index--) if (this.#isFinished(index)) return this.#segmentAt(index);
    return undefined;
  }

  /** Adds a segment, unless it is there already. */
  add(segment: RemoteSegment): void {
    const { id, startOffset, nextOffset, epochs } = segment;
    const index = this.#countUpTo(startOffset);
    for (let same = index - 1; same >= 0 && this.#start(same) === startOffset; same--)
      if (this.#id(same) === id) return;
    if (this.#position(this.#count + 1) > this.#rows.length) this.#resize();
    const rows = this.#rows;
    const position = this.#position(index);
    rows.copyWithin(position + ROW, position, this.#position(this.#count++));
    rows.writeDoubleBE(startOffset, position + START);
    rows.writeDoubleBE(nextOffset, position + NEXT);
    rows.writeDoubleBE(segment.maxTimestamp, position + TIMESTAMP);
    rows.write(id, position + ID, SIZE - ID, 'base64url');
    rows.writeUInt32BE(segment.size >>> 0, position + SIZE);
    rows.writeInt32BE(epochs[0]?.epoch ?? 0, position + EPOCH);
    rows[position + STATE] = segment.state;
    rows[position + FLAGS] = (segment.hasAborts ? HAS_ABORTS : 0) | (segment.isRebuilt === true ? IS_REBUILT : 0);
    this.#maxSpan = Math.max(this.#maxSpan, nextOffset - startOffset);
    this.#keepExtras(segment);
  }

  /**
   * Changes the state of a segment, if it exists and the transition is valid. A segment whose deletion has finished is
   * removed.
   */
  update(id: Uuid, state: SegmentState, customMetadata: Uint8Array | null): void {
    const index = this.#indexOf(id);
    if (index < 0) return;
    const position = this.#position(index);
    if (!isValidTransition(this.#rows[position + STATE] as SegmentState, state)) return;
    if (state === SegmentState.DELETE_FINISHED) {
      this.#remove(index);
      this.#extras.delete(id);
      return;
    }
    this.#rows[position + STATE] = state;
    if (customMetadata !== null) this.#keepExtras({ ...this.#segmentAt(index), customMetadata });
  }

  #keepExtras({ id, startOffset, epochs, customMetadata }: RemoteSegment): void {
    if (customMetadata !== null || epochs.length !== 1 || epochs[0]!.startOffset !== startOffset)
      this.#extras.set(id, { epochs, customMetadata });
  }

  /** Removes a row. To close the gap, shifts either the earlier rows or the later rows, whichever are fewer. */
  #remove(index: number): void {
    const position = this.#position(index);
    if (index < this.#count / 2) {
      this.#rows.copyWithin(this.#position(1), this.#position(0), position);
      this.#first++;
    } else this.#rows.copyWithin(position, position + ROW, this.#position(this.#count));
    this.#count--;
  }

  #resize(): void {
    const rows = Buffer.alloc(Math.ceil(this.#count * 1.25 + 4) * ROW);
    this.#rows.copy(rows, 0, this.#position(0), this.#position(this.#count));
    this.#rows = rows;
    this.#first = 0;
  }

  /**
   * Returns the row of a segment, or -1. Searches from both ends, because updates usually concern the newest segments
   * (copies) or the oldest (deletions).
   */
  #indexOf(id: Uuid): number {
    const word = Buffer.from(id, 'base64url').readInt32BE(0);
    const matches = (index: number): boolean =>
      this.#rows.readInt32BE(this.#position(index) + ID) === word && this.#id(index) === id;
    for (let low = 0, high = this.#count - 1; low <= high; low++, high--) {
      if (matches(high)) return high;
      if (matches(low)) return low;
    }
    return -1;
  }

  /** Returns the number of segments that start at or before `offset`. */
  #countUpTo(offset: number): number {
    let low = 0;
    let high = this.#count;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#start(middle) <= offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #segmentAt(index: number): RemoteSegment {
    const rows = this.#rows;
    const position = this.#position(index);
    const id = this.#id(index);
    const startOffset = this.#start(index);
    const extras = this.#extras.get(id);

    return {
      topic: this.at.topic,
      topicId: this.at.topicId,
      partition: this.at.partition,
      id,
      startOffset,
      nextOffset: rows.readDoubleBE(position + NEXT),
      maxTimestamp: rows.readDoubleBE(position + TIMESTAMP),
      size: rows.readUInt32BE(position + SIZE),
      state: rows[position + STATE] as SegmentState,
      hasAborts: this.#hasFlag(index, HAS_ABORTS),
      ...(this.#hasFlag(index, IS_REBUILT) && { isRebuilt: true }),
      epochs: extras?.epochs ?? [{ epoch: rows.readInt32BE(position + EPOCH), startOffset }],
      customMetadata: extras?.customMetadata ?? null,
    };
  }

  #hasFlag(index: number, flag: number): boolean {
    return (this.#rows[this.#position(index) + FLAGS]! & flag) !== 0;
  }

  #isFinished(index: number): boolean {
    return this.#rows[this.#position(index) + STATE] === SegmentState.COPY_FINISHED;
  }

  #start(index: number): number {
    return this.#rows.readDoubleBE(this.#position(index) + START);
  }

  #id(index: number): Uuid {
    const position = this.#position(index);
    return this.#rows.toString('base64url', position + ID, position + SIZE);
  }

  #position(index: number): number {
    return (this.#first + index) * ROW;
  }
}
