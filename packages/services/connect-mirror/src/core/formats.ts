/**
 * The record formats of the internal topics. Heartbeats, checkpoints and offset syncs use MirrorMaker 2's binary
 * formats. Offset runs are our own, and use JSON.
 */
import { Buffer } from 'node:buffer';
import { CorruptDataError } from '@skarab/base';
import type { TopicPartition } from '@skarab/connector';
import { createRun, FROM_START, type Run } from './offset-runs.ts';

export interface KeyAndValue {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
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
}

export interface PartitionRuns extends TopicPartition {
  readonly runs: readonly Run[];
}

type EncodedRun = [upstreamOffset: number, downstreamOffset: number, length: number];

function integer(size: 2 | 4 | 8, value: number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(BigInt(value));
  return bytes.subarray(8 - size);
}

const string = (text: string): Buffer => Buffer.concat([integer(2, Buffer.byteLength(text)), Buffer.from(text)]);
const VERSION = 0;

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
  };
}

export function decodeSync(record: KeyAndValue): OffsetSync {
  const [key, value] = [new Fields(record.key), new Fields(record.value)];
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
}: Checkpoint): KeyAndValue {
  return {
    key: Buffer.concat([string(group), string(topic), integer(4, partition)]),
    value: Buffer.concat([
      integer(2, VERSION),
      integer(8, upstreamOffset),
      integer(8, downstreamOffset),
      string(metadata),
    ]),
  };
}

export function decodeCheckpoint(record: KeyAndValue): Checkpoint {
  const [key, value] = [new Fields(record.key), new Fields(record.value)];
  if (value.integer(2) !== VERSION) throw new CorruptDataError('the checkpoint has an unknown version');
  const names = { group: key.string(), topic: key.string(), partition: key.integer(4) };
  return { ...names, upstreamOffset: value.integer(8), downstreamOffset: value.integer(8), metadata: value.string() };
}

/**
 * Encodes runs as a record whose value is a JSON array of `[upstreamOffset, downstreamOffset, length]`.
 *
 * The key includes the first run's upstream offset. A run that is still growing therefore keeps its key, and compaction
 * keeps only its latest record.
 */
export function encodeRuns({ topic, partition, runs }: PartitionRuns): KeyAndValue {
  return {
    key: Buffer.from(JSON.stringify({ topic, partition, offset: runs[0]!.upstreamOffset })),
    value: Buffer.from(
      JSON.stringify(runs.map((run): EncodedRun => [run.upstreamOffset, run.downstreamOffset, run.length])),
    ),
  };
}

const isEncodedRun = (run: unknown): run is EncodedRun =>
  Array.isArray(run) &&
  run.length === 3 &&
  run.every((field, i) => Number.isSafeInteger(field) && field >= (i === 0 ? FROM_START : 0));

export function decodeRuns({ key, value }: KeyAndValue): PartitionRuns {
  const { topic, partition } = JSON.parse(Buffer.from(key).toString());
  const runs: unknown = JSON.parse(Buffer.from(value).toString());
  if (typeof topic !== 'string' || !Number.isInteger(partition) || !Array.isArray(runs) || !runs.every(isEncodedRun))
    throw new CorruptDataError('the record has no offset runs');
  return { topic, partition, runs: runs.map((run) => createRun(...run)) };
}
