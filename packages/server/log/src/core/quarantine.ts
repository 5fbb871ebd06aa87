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
 * nor JVM Kafka serves or deletes a directory with the suffix `-stray`, and `kafka-dump-log.sh` can read its files.
 */
import { Buffer } from 'node:buffer';
import { encodePartitionMetadata } from './checkpoint-text.ts';
import { LOG_SUFFIX, PARTITION_METADATA, segmentFileName, transientDirectoryName } from './file-names.ts';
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
   * Copies the bytes of a segment from `start` on, unless they are all zero. The caller then truncates the segment.
   *
   * @throws StorageError
   */
  *copyTail(segment: LogSegment, start: number): Steps<void> {
    const { log, size } = segment;
    const piece = new Uint8Array(Math.min(PIECE_SIZE, size - start));
    const zeros = Buffer.alloc(piece.length);
    let copy: typeof log | undefined;

    for (let position = start; position < size; position += piece.length) {
      const length = yield { file: log, target: piece.subarray(0, Math.min(piece.length, size - position)), position };
      const bytes = piece.subarray(0, length);
      if (!zeros.subarray(0, length).equals(bytes)) {
        copy ??= this.#state.environment.storage.file(this.#pathOf(segment));
        copy.write([bytes], position - start);
      } else if (copy === undefined && this.#state.config.preallocate) return;
    }

    if (copy === undefined) return;
    yield { sync: copy };
    copy.close();
  }

  /**
   * Moves the `.log` files of segments to the quarantine directory. The caller then removes the segments from the log.
   *
   * @throws StorageError
   */
  take(segments: readonly LogSegment[]): void {
    // Move from the last segment to the first, so that a crash in between leaves no gap.
    for (const segment of segments.toReversed()) {
      if (segment.size === 0) continue;
      segment.closeFiles();
      this.#state.environment.storage.rename(segment.log.path, this.#pathOf(segment));
    }
  }

  #pathOf({ baseOffset }: LogSegment): string {
    this.#directory ??= this.#createDirectory();
    return `${this.#directory}/${segmentFileName(baseOffset, LOG_SUFFIX)}`;
  }

  #createDirectory(): string {
    const { environment, logDir, name, topicId, topicPartition } = this.#state;
    const directory = `${logDir}/${transientDirectoryName(topicPartition, 'stray', environment.random)}`;
    environment.storage.makeDirectory(directory);
    if (topicId !== null)
      environment.storage.replaceFile(`${directory}/${PARTITION_METADATA}`, encodePartitionMetadata(topicId));
    environment.onQuarantined(name, directory, this.#reason);
    return directory;
  }
}
