/**
 * The metadata that Kafka Streams commits with an offset. It is a Base64 string that encodes the version (1 byte,
 * always 2), the partition time (8 bytes) and an optional list of named timestamps. Java preserves the entries whose
 * names it does not know.
 *
 * If that would exceed the brokers' default limit, our own times follow the list in a compact form, which Java ignores.
 * It has, for each distinct time: the time (8 bytes), a count (4 bytes), and a hash of each name. The close times of
 * windows, which Java reads, take that form only as a last resort.
 */
import { Buffer } from 'node:buffer';
import { CorruptDataError, checkVersion } from '@skarab/base';
import { FieldReader, FieldWriter } from './fields.ts';
import { murmur3 } from './murmur3.ts';

export type NamedTime = readonly [name: string, timeMs: number];

export interface CommitMetadata {
  /** The highest timestamp processed from this partition, or -1 if it is unknown. */
  readonly partitionTimeMs: number;
  readonly times: readonly NamedTime[];
}

export interface LastCommit {
  readonly timeMs: number;
  readonly isForeign: boolean;
}

/** The name of the entry that holds the watermark of the offset's partition. */
export const WATERMARK = '#watermark';
/** The name of the entry that holds `RecordQueue.timedOffset`, if that is not the committed offset. */
export const TIMED_OFFSET = '#timed';
/** The name of the entry that repeats the offset. It shows whether Java, which keeps all entries, has gone on since. */
export const OWN_OFFSET = '#offset';

/** The name of the entry with the version of our own entries. The first version has none. */
const VERSION = '#version';

const NONE: CommitMetadata = { partitionTimeMs: -1, times: [] };

/** The bytes whose Base64 form fits the default of `offset.metadata.max.bytes`. */
const MAX_SIZE = 3072;
const HASH_SIZE = 6;

const hashOf = (name: string): Uint8Array => murmur3(Buffer.from(name)).subarray(0, HASH_SIZE);
const nameOfHash = (hash: Uint8Array): string => `#${Buffer.from(hash).toString('hex')}`;

/** Looks up one of the `times` of `readCommitMetadata`, whichever form the metadata had. */
export function findTime(times: ReadonlyMap<string, number>, name: string): number | undefined {
  return times.get(name) ?? (times.size === 0 ? undefined : times.get(nameOfHash(hashOf(name))));
}

/** Whether Java's library reads and advances this time. All other names have a `#`. */
export const isCloseTime = (name: string): boolean => !name.includes('#');

export function writeCommitMetadata({ partitionTimeMs, times }: CommitMetadata): string {
  let bytes = writeList(partitionTimeMs, times).finish();
  if (bytes.length > MAX_SIZE) bytes = writeCompact(partitionTimeMs, times, isCloseTime);
  if (bytes.length > MAX_SIZE) bytes = writeCompact(partitionTimeMs, times, () => false);
  return bytes.toString('base64');
}

function writeCompact(
  partitionTimeMs: number,
  times: readonly NamedTime[],
  isListed: (name: string) => boolean,
): Buffer {
  const watermark = times.find(([name]) => name === WATERMARK) ?? [WATERMARK, -1];
  const writer = writeList(partitionTimeMs, [watermark, ...times.filter(([name]) => isListed(name))]);
  const others = times.filter((entry) => entry !== watermark && !isListed(entry[0]));
  for (const [timeMs, entries] of Map.groupBy(others, ([, timeMs]) => timeMs)) {
    writer.integer(timeMs, 8).integer(entries.length, 4);
    for (const [name] of entries) writer.raw(hashOf(name));
  }
  return writer.finish();
}

function writeList(partitionTimeMs: number, times: CommitMetadata['times']): FieldWriter {
  const writer = new FieldWriter().integer(2, 1).integer(partitionTimeMs, 8);
  if (times.length > 0) writer.integer(times.length, 4);
  for (const [name, timeMs] of times) writer.sized(name).integer(timeMs, 8);
  return writer;
}

/** Returns the highest partition time of a task's offsets, and whether any was committed without `OWN_OFFSET`. */
export function describeCommit(offsets: readonly { offset: number; metadata: string }[]): LastCommit {
  const all = offsets.map(({ offset, metadata }) => ({ offset, ...readCommitMetadata(metadata) }));
  return {
    timeMs: Math.max(-1, ...all.map(({ partitionTimeMs }) => partitionTimeMs)),
    isForeign: all.some(({ offset, times }) => findTime(new Map(times), OWN_OFFSET) !== offset),
  };
}

/** Whether another program, such as an offset reset tool, has committed the offset. */
export function isForeignMetadata(text: string): boolean {
  return readCommitMetadata(text) === NONE;
}

/**
 * Parses the metadata of a committed offset. Metadata from another program, such as an offset reset tool, yields no
 * timestamps.
 *
 * @throws NewerFormatError
 */
export function readCommitMetadata(text: string): CommitMetadata {
  const reader = new FieldReader(Buffer.from(text, 'base64'));
  try {
    const version = reader.integer(1);
    if (version !== 1 && version !== 2) return NONE;
    const partitionTimeMs = reader.integer(8);
    const times: [string, number][] = [];
    for (let count = reader.remaining > 0 ? reader.integer(4) : 0; count > 0; count--)
      times.push([reader.text(), reader.integer(8)]);
    checkVersion('streams-commit', times.find(([name]) => name === VERSION)?.[1], "the application's committed times");
    while (reader.remaining > 0) {
      const timeMs = reader.integer(8);
      for (let count = reader.integer(4); count > 0; count--) times.push([nameOfHash(reader.raw(HASH_SIZE)), timeMs]);
    }
    return { partitionTimeMs, times };
  } catch (error) {
    if (error instanceof CorruptDataError) return NONE;
    throw error;
  }
}
