/**
 * Sets aside records that must be removed from a log, but that may be the only copy.
 *
 * Suppose that recovery finds one flipped bit in the first of three segments. The log must end before the damaged
 * batch, because consumers and followers cannot skip a gap. JVM Kafka deletes all records that follow, although they
 * may be the only copy:
 *
 * ```
 *  orders-0/                       0.log ══════╳═════   40.log ══════════   80.log ═════
 *  orders-0/                       0.log ══════
 *  orders-0.<unique>-stray/        0.log       ╳═════   40.log ══════════   80.log ═════
 * ```
 * Whole segments are moved to the quarantine directory. Only the end of the damaged segment is copied. Neither Skarab
 * nor JVM Kafka serves a directory with the suffix `-stray`, and `kafka-dump-log.sh` can read its files.
 *
 * The quarantine never takes space that live data needs. Records that do not fit are lost as in Kafka, and logged.
 */
import { Buffer } from 'node:buffer';
import { StorageError } from '@skarab/base';
import { isOutOfSpace, type StorageFile } from '@skarab/storage';
import { encodePartitionMetadata } from './checkpoint-text.ts';
import { LOG_SUFFIX, PARTIAL_COPY, PARTITION_METADATA, segmentFileName, transientDirectoryName } from './file-names.ts';
import type { LogSegment } from './log-segment.ts';
import type { LogState } from './log-state.ts';
import type { Steps } from './steps.ts';

const PIECE_SIZE = 1024 * 1024;

export class Quarantine {
  readonly #state: LogState;
  readonly #reason: string;
  /** The quarantine directory; undefined until there are records to keep. */
  #directory: string | undefined;

  /** `reason` completes the sentence "quarantined records of a log because …". */
  constructor(state: LogState, reason: string) {
    this.#state = state;
    this.#reason = reason;
  }

  /**
   * Copies the bytes of a segment from `start` on, unless they are all zero or do not fit. The caller then truncates
   * the segment.
   *
   * @throws StorageError
   */
  *copyTail(segment: LogSegment, start: number): Steps<void> {
    const { environment, config } = this.#state;
    const { log, size } = segment;
    const piece = new Uint8Array(Math.min(PIECE_SIZE, size - start));
    const zeros = Buffer.alloc(piece.length);
    let copy: StorageFile | undefined;

    try {
      for (let position = start; position < size; position += piece.length) {
        const target = piece.subarray(0, Math.min(piece.length, size - position));
        const bytes = piece.subarray(0, yield { file: log, target, position });
        if (!zeros.subarray(0, bytes.length).equals(bytes)) {
          // Check before each piece, because other logs grow meanwhile. A preallocated file may be mostly empty.
          this.#checkRoom(config.preallocate ? bytes.length : size - position);
          copy ??= environment.storage.file(`${this.#open()}/${PARTIAL_COPY}`);
          copy.write([bytes], position - start);
        } else if (copy === undefined && config.preallocate) return;
      }

      if (copy === undefined) return;
      yield { sync: copy };
      copy.close();
      copy.rename(this.#pathOf(segment));
    } catch (error) {
      if (!isOutOfSpace(error)) throw error;
      copy?.delete();
      this.#giveUp(segment, size - start);
      return;
    }
    this.#register();
  }

  /**
   * Moves the `.log` files of segments to the quarantine directory. The caller then removes the segments from the log.
   *
   * @throws StorageError
   */
  take(segments: readonly LogSegment[]): void {
    const left = segments.filter(({ size }) => size > 0);
    const count = left.length;
    if (count === 0) return;

    try {
      this.#open();
      // Move from the last segment to the first, so that a crash in between leaves no gap.
      for (const segment of left.toReversed()) {
        segment.closeFiles();
        this.#state.environment.storage.rename(segment.log.path, this.#pathOf(segment));
        left.pop();
      }
    } catch (error) {
      if (!isOutOfSpace(error)) throw error;
    }
    if (left.length < count) this.#register();
    for (const segment of left) this.#giveUp(segment, segment.size);
  }

  #checkRoom(bytes: number): void {
    const { environment, logDir } = this.#state;
    if (!environment.isOnline(logDir)) throw new StorageError(logDir, 'OFFLINE', `Log directory ${logDir} is offline`);
    if (bytes > environment.spaceOf(logDir).measure().surplusBytes)
      throw new StorageError(logDir, 'ENOSPC', `${logDir} has no room for a copy`);
  }

  #pathOf({ baseOffset }: LogSegment): string {
    return `${this.#directory}/${segmentFileName(baseOffset, LOG_SUFFIX)}`;
  }

  /** Returns the quarantine directory. Creates one if there is none yet, or if it has been evicted since. */
  #open(): string {
    const { environment, logDir, topicPartition } = this.#state;
    if (this.#directory === undefined || !environment.quarantine.has(this.#directory)) {
      this.#directory = `${logDir}/${transientDirectoryName(topicPartition, 'stray', environment.random)}`;
      environment.storage.makeDirectory(this.#directory);
    }
    return this.#directory;
  }

  #register(): void {
    const { environment, topicId } = this.#state;
    try {
      if (topicId !== null)
        environment.storage.replaceFile(`${this.#directory}/${PARTITION_METADATA}`, encodePartitionMetadata(topicId));
    } catch (error) {
      if (!isOutOfSpace(error)) throw error;
    }
    environment.quarantine.add(this.#directory!, this.#reason);
  }

  #giveUp({ baseOffset }: LogSegment, sizeInBytes: number): void {
    const { environment, logDir, name } = this.#state;
    environment.logger.error(
      { log: name, baseOffset, sizeInBytes, reason: this.#reason },
      'deleting records instead of quarantining them, because the disk has no room for them',
    );
    if (this.#directory === undefined || environment.quarantine.has(this.#directory)) return;
    environment.remove([this.#directory], logDir);
    this.#directory = undefined;
  }
}
