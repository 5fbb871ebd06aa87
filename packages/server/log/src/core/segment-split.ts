/**
 * Splits a segment whose offsets are out of range for its indexes, as old brokers could leave them (KAFKA-6264).
 *
 * ```
 *  0.log [0 … 2^31+5 …]     ─►     0.log.cleaned [0 …]   2147483653.log.cleaned [2^31+5 …]
 * ```
 * All bytes are copied unchanged, including those after the last complete batch, which recovery will truncate.
 *
 * The first new segment keeps the old segment's base offset, even if it receives no batch. A swap replaces only the
 * segments within the offset range of the new files, so that range must include the old segment.
 *
 * This file only writes the new segments; the callers swap them in. The work runs as a generator (see `steps.ts`).
 * Source: org.apache.kafka.storage.internals.log.LocalLog (splitOverflowedSegment).
 */
import { readSaturatedInt64 } from '@skarab/base';
import { type CleanedSegmentOptions, CleanedSegmentWriter } from './cleaner/cleaned-segment-writer.ts';
import type { LogSegment } from './log-segment.ts';
import type { Steps } from './steps.ts';
import { eachWholeBatch } from './whole-batches.ts';

/** Thrown if a segment must be split before it can be used. */
export class SegmentOverflow extends Error {
  override readonly name = 'SegmentOverflow';
  readonly segment: LogSegment;

  constructor(segment: LogSegment, offset: number) {
    super(`Offset ${offset} is out of range for the indexes of ${segment.log.path}`);
    this.segment = segment;
  }
}

export type SplitTarget = Omit<CleanedSegmentOptions, 'baseOffset'>;

/**
 * Writes the new segments as `.cleaned` files, without syncing them.
 *
 * @throws StorageError if a file operation fails. The new files are deleted first.
 */
export function* splitSegment(segment: LogSegment, target: SplitTarget): Steps<readonly CleanedSegmentWriter[]> {
  const split = new Split(segment, target);
  try {
    const end = yield* eachWholeBatch(segment.log, 0, segment.size, (batch, _position, size, bytes, at) => {
      // A message of an older format contains only its last offset.
      const lastOffset = batch?.lastOffset ?? readSaturatedInt64(bytes, at);
      split.append(bytes.subarray(at, at + size), batch?.baseOffset ?? lastOffset, lastOffset);
      return true;
    });
    yield* split.appendRest(end);
    split.complete();
  } catch (error) {
    for (const writer of split.writers) writer.delete();
    throw error;
  }
  return split.writers;
}

/**
 * True if the last offset of a segment is out of range for its indexes.
 *
 * @throws CorruptDataError
 * @throws StorageError
 */
export function hasOverflow(segment: LogSegment): boolean {
  const nextOffset = segment.readNextOffset();
  return nextOffset > segment.baseOffset && !segment.offsetIndex.canAppendOffset(nextOffset - 1);
}

class Split {
  readonly writers: CleanedSegmentWriter[] = [];
  readonly #segment: LogSegment;
  readonly #target: SplitTarget;

  constructor(segment: LogSegment, target: SplitTarget) {
    this.#segment = segment;
    this.#target = target;
    this.#begin(segment.baseOffset);
  }

  append(bytes: Uint8Array, baseOffset: number, lastOffset: number): void {
    if (!this.#last.offsetIndex.canAppendOffset(lastOffset)) this.#begin(baseOffset);
    this.#last.append([bytes]);
  }

  /** Copies the bytes after the last complete batch. */
  *appendRest(position: number): Steps<void> {
    const { log, size } = this.#segment;
    const buffer = new Uint8Array(Math.min(1 << 20, size - position));
    for (let at = position; at < size; ) {
      const target = buffer.subarray(0, Math.min(buffer.length, size - at));
      const length = yield { file: log, target, position: at };
      if (length === 0) return;
      this.#last.appendDamaged(target.subarray(0, length));
      at += length;
    }
  }

  /** Assigns the aborted transactions to the segments that contain their markers, and completes the indexes. */
  complete(): void {
    const txns = this.#segment.txnIndex.all();
    for (const [index, writer] of this.writers.entries()) {
      const end = this.writers[index + 1]?.baseOffset ?? Number.POSITIVE_INFINITY;
      writer.appendAborted(txns.filter(({ lastOffset }) => lastOffset >= writer.baseOffset && lastOffset < end));
      writer.becomeInactive();
    }
  }

  get #last(): CleanedSegmentWriter {
    return this.writers.at(-1)!;
  }

  #begin(baseOffset: number): void {
    this.writers.push(new CleanedSegmentWriter({ ...this.#target, baseOffset }));
  }
}
