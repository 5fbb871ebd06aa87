/**
 * The metadata that Kafka Streams commits with an offset. It is a Base64 string that encodes the version (1 byte,
 * always 2), the partition time (8 bytes) and an optional list of named timestamps. Java preserves the entries whose
 * names it does not know.
 */
import { Buffer } from 'node:buffer';
import { CorruptDataError } from '@skarab/base';
import { FieldReader, FieldWriter } from './fields.ts';

export interface CommitMetadata {
  /** The highest timestamp processed from this partition, or -1 if it is unknown. */
  readonly partitionTimeMs: number;
  readonly times: readonly (readonly [name: string, timeMs: number])[];
}

/** The name of the entry that holds the watermark of the offset's partition. */
export const WATERMARK = '#watermark';

const NONE: CommitMetadata = { partitionTimeMs: -1, times: [] };

export function writeCommitMetadata({ partitionTimeMs, times }: CommitMetadata): string {
  const writer = new FieldWriter().integer(2, 1).integer(partitionTimeMs, 8);
  if (times.length > 0) writer.integer(times.length, 4);
  for (const [name, timeMs] of times) writer.sized(name).integer(timeMs, 8);
  return writer.finish().toString('base64');
}

/**
 * Parses the metadata of a committed offset. Metadata from another program, such as an offset reset tool, yields no
 * timestamps.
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
    return { partitionTimeMs, times };
  } catch (error) {
    if (error instanceof CorruptDataError) return NONE;
    throw error;
  }
}
