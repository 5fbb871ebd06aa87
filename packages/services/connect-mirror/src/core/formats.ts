/**
 * The record formats of the internal topics. Heartbeats, checkpoints and offset syncs use MirrorMaker 2's binary
 * formats. The offset map is our own, and uses JSON.
 */
import { Buffer } from 'node:buffer';
import { CorruptDataError, type FormatId, parseVersioned, type Uuid } from '@skarab/base';
import type { TopicPartition } from '@skarab/connector';
import { createRun, FROM_START, type Run, upstreamEnd } from './offset-runs.ts';

export interface KeyAndValue {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly headers?: readonly { readonly key: string; readonly value: Uint8Array | null }[];
}

/** The topic IDs of a source topic and its remote topic. Offsets are valid only together with them. */
export interface TopicIds {
  readonly sourceId: Uuid;
  readonly targetId: Uuid;
}

/** An offset sync: the source record at `upstreamOffset` was written to `downstreamOffset` of the remote partition. */
export interface OffsetSync extends TopicPartition {
  readonly upstreamOffset: number;
  readonly downstreamOffset: number;
}

/** A group's committed offset in the source cluster, and its translation. `topic` is the name of the remote topic. */
export interface Checkpoint extends OffsetSync {
  readonly group: string;
  readonly metadata: string;
  /** Undefined if MirrorMaker 2 has written the checkpoint. */
  readonly origin?: CheckpointOrigin | undefined;
}

/** What a checkpoint was translated with. It is stored in a header, which MirrorMaker 2 ignores. */
export interface CheckpointOrigin extends TopicIds {
  /** When the partition was last replicated from its start, or 0. */
  readonly startedMs: number;
  readonly isShareGroup: boolean;
  /** The highest downstream offset among the group's earlier checkpoints, while that is above the present one. */
  readonly rewoundFrom?: number | undefined;
}

export interface PartitionRuns extends TopicPartition, TopicIds {
  readonly runs: readonly Run[];
  /** The upstream offsets that the source has lost. Such a record has no runs. */
  readonly truncated?: Truncation | undefined;
}

export type Truncation = readonly [start: number, end: number];

type EncodedRun = [upstreamOffset: number, downstreamOffset: number, length: number];

function integer(size: 2 | 4 | 8, value: number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(BigInt(value));
  return bytes.subarray(8 - size);
}

const string = (text: string): Buffer => Buffer.concat([integer(2, Buffer.byteLength(text)), Buffer.from(text)]);
const VERSION = 0;
const HEADER = 'skarab';

/** Returns the fields of a record for `Producer.send`. */
export const toProduced = ({
  key,
  value,
  headers = [],
}: Omit<KeyAndValue, 'value'> & { readonly value: Uint8Array | null }) => ({
  partition: 0,
  key,
  value,
  headers: headers.map((header) => [header.key, header.value] as const),
});

export const encodeJson = (value: unknown): Buffer => Buffer.from(JSON.stringify(value));
export const decodeJson = (bytes: Uint8Array) => JSON.parse(Buffer.from(bytes).toString());

/** @throws NewerFormatError */
export const decodeVersioned = <Value>(id: FormatId, bytes: Uint8Array, where: string): Value =>
  parseVersioned(id, Buffer.from(bytes).toString(), where);

/** Whether Skarab has written an offset sync. The offset map then has the same information, with topic IDs. */
export const isOwnSync = ({ headers = [] }: KeyAndValue): boolean => headers.some(({ key }) => key === HEADER);

/**
 * Reads big-endian integers and length-prefixed strings in sequence.
 *
 * @throws RangeError if the bytes end too early.
 */
class Fields {
  readonly #bytes: Buffer;
  #position = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  integer(size: 2 | 4 | 8): number {
    const start = this.#position;
    this.#position += size;
    return size === 8 ? Number(this.#bytes.readBigInt64BE(start)) : this.#bytes.readIntBE(start, size);
  }

  string(): string {
    const size = this.integer(2);
    this.#position += size;
    if (size < 0 || this.#position > this.#bytes.length) throw new RangeError('a string exceeds the record');
    return this.#bytes.toString('utf8', this.#position - size, this.#position);
  }
}

export function encodeHeartbeat(source: string, target: string, timestamp: number): KeyAndValue {
  return {
    key: Buffer.concat([string(source), string(target)]),
    value: Buffer.concat([integer(2, VERSION), integer(8, timestamp)]),
  };
}

export function encodeSync({ topic, partition, upstreamOffset, downstreamOffset }: OffsetSync): KeyAndValue {
  return {
    key: Buffer.concat([string(topic), integer(4, partition)]),
    value: Buffer.concat([integer(8, upstreamOffset), integer(8, downstreamOffset)]),
    headers: [{ key: HEADER, value: null }],
  };
}

export function decodeSync(record: KeyAndValue): OffsetSync {
  const key = new Fields(record.key);
  const value = new Fields(record.value);
  return {
    topic: key.string(),
    partition: key.integer(4),
    upstreamOffset: value.integer(8),
    downstreamOffset: value.integer(8),
  };
}

export function encodeCheckpoint({
  group,
  topic,
  partition,
  upstreamOffset,
  downstreamOffset,
  metadata,
  origin,
}: Checkpoint): KeyAndValue {
  return {
    key: Buffer.concat([string(group), string(topic), integer(4, partition)]),
    value: Buffer.concat([
      integer(2, VERSION),
      integer(8, upstreamOffset),
      integer(8, downstreamOffset),
      string(metadata),
    ]),
    headers: origin === undefined ? [] : [{ key: HEADER, value: encodeJson(origin) }],
  };
}

export function decodeCheckpoint(record: KeyAndValue): Checkpoint {
  const key = new Fields(record.key);
  const value = new Fields(record.value);
  if (value.integer(2) !== VERSION) throw new CorruptDataError('the checkpoint has an unknown version');
  const names = { group: key.string(), topic: key.string(), partition: key.integer(4) };
  const offsets = { upstreamOffset: value.integer(8), downstreamOffset: value.integer(8) };
  const header = record.headers?.find(({ key }) => key === HEADER)?.value;
  const origin =
    header && decodeVersioned<CheckpointOrigin>('checkpoint-origin', header, `a checkpoint of ${names.group}`);
  return { ...names, ...offsets, metadata: value.string(), ...(origin && { origin }) };
}

const SLOTS_PER_LEVEL = 64;

/**
 * Chooses the part of a map record's key that decides when compaction removes it.
 *
 * The level is the highest bit that changes between two upstream offsets, so each level occurs half as often as the one
 * below. Each level has a fixed number of slots. The map therefore keeps all recent records, and ever fewer of the
 * older ones. It stays small without retention, which would delete the only record of an idle partition.
 */
function slotOf({ runs, truncated }: PartitionRuns, publishedOffset = runs[0]?.upstreamOffset ?? 0): string {
  if (truncated !== undefined) return `truncated.${truncated[0] % SLOTS_PER_LEVEL}`;
  const first = runs[0]!;
  if (first.upstreamOffset === FROM_START) return 'start';
  if (runs.every(({ length }) => length === 0)) return 'anchor';
  const end = upstreamEnd(runs.at(-1)!);
  const level = (BigInt(Math.max(0, publishedOffset)) ^ BigInt(end)).toString(2).length - 1;
  return `${level}.${Math.floor(end / 2 ** level) % SLOTS_PER_LEVEL}`;
}

/**
 * Encodes a record of the offset map. Each run is an array `[upstreamOffset, downstreamOffset, length]`.
 * `publishedOffset` is the upstream offset at which the partition's previous record ended.
 */
export function encodeRuns(given: PartitionRuns, publishedOffset?: number): KeyAndValue {
  const { topic, partition, sourceId, targetId, runs, truncated } = given;
  const encoded = runs.map((run): EncodedRun => [run.upstreamOffset, run.downstreamOffset, run.length]);
  return {
    key: encodeJson({ topic, partition, slot: slotOf(given, publishedOffset) }),
    value: encodeJson({ sourceId, targetId, runs: encoded, truncated }),
  };
}

const isEncodedRun = (run: unknown): run is EncodedRun =>
  Array.isArray(run) &&
  run.length === 3 &&
  run.every((field, i) => Number.isSafeInteger(field) && field >= (i === 0 ? FROM_START : 0));

export function decodeRuns({ key, value }: KeyAndValue): PartitionRuns {
  // The version is in the key, so that compaction never replaces a newer record with one of an older task.
  const { topic, partition } = decodeVersioned<TopicPartition>('offset-map', key, 'a record of the offset map');
  const { sourceId, targetId, runs, truncated } = decodeJson(value) as Omit<PartitionRuns, 'runs'> & { runs: unknown };
  if (typeof topic !== 'string' || !Number.isInteger(partition) || !Array.isArray(runs) || !runs.every(isEncodedRun))
    throw new CorruptDataError('the record has no offset runs');
  return { topic, partition, sourceId, targetId, truncated, runs: runs.map((run) => createRun(...run)) };
}
