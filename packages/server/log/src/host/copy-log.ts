/**
 * Copies a log to its future log, piece by piece, while the log remains in use.
 *
 * Reads that may wait for the disk are asynchronous. Their result is discarded if one of the logs was truncated in the
 * meantime.
 */
import { readBytes, StateError, StorageError, toBytes } from '@skarab/base';
import { EMPTY_BYTES, ErrorCode, errorName, type RecordsPayload } from '@skarab/protocol';
import { ColdRead, tryReading } from '@skarab/storage';
import type { PartitionLog } from '../core/partition-log.ts';
import type { AppendResult, ReadResult } from '../core/results.ts';
import type { LogHost } from './log-host.ts';

/** The bytes that are read and appended at a time. */
const PIECE_BYTES = 1 << 20;

/** A log and its future log. */
export interface LogCopy {
  readonly log: PartitionLog;
  readonly future: PartitionLog;
}

/**
 * Copies the next bytes: up to `maxBytes`, but at least one batch. Returns the number of bytes copied, which is 0 if
 * the future log has caught up. Each call waits for the future log's disk only once, so a larger `maxBytes` is faster
 * on a disk with high write latency.
 *
 * @throws StateError if the log is damaged, or the disk of the future log has no room.
 * @throws StorageError if a file operation fails.
 */
export async function copyNext(host: LogHost, copy: LogCopy, maxBytes: number): Promise<number> {
  let copied = 0;
  for (let left = maxBytes; left > 0; left -= PIECE_BYTES) {
    const next = (): ReadResult | ColdRead => {
      align(host, copy);
      return tryReading(() => readNext(copy, Math.min(left, PIECE_BYTES)));
    };
    let read = next();
    while (read instanceof ColdRead) {
      await read.load();
      read = next();
    }
    const version = versionOf(copy);
    const bytes = await readUnlessTruncated(host, copy, read.records);
    copied += bytes.length;
    if (versionOf(copy) !== version) break;
    appendCopy(host, copy, bytes);
    if (bytes.length === 0 || copied >= maxBytes) break;
  }
  await whenWritten(host, copy.future);
  // The future log's start offset can advance only over records that are already visible in it.
  if (versionOf(copy) !== -1) copy.future.followStart(copy.log);
  return copied;
}

/**
 * Waits until the pending writes of a log's directory have completed, so that the copy does not run ahead of its disk.
 *
 * @throws StorageError
 */
async function whenWritten(host: LogHost, { logDir }: PartitionLog): Promise<void> {
  await host.storage.whenWritten?.(logDir)?.catch((error: StorageError) => {
    host.onStorageError(logDir, error);
    throw error;
  });
}

/**
 * Copies up to `maxBytes` synchronously. Use it only for the last bytes of the log, which were written recently.
 *
 * @throws the same errors as `copyNext`.
 */
export function copyRemaining(host: LogHost, copy: LogCopy, maxBytes: number): void {
  align(host, copy);
  const { records } = readNext(copy, maxBytes);
  appendCopy(host, copy, toBytes(records));
}

/**
 * Returns a value that changes when the log or its future log is truncated or closed. Bytes that were read before such
 * a change must not be appended.
 */
function versionOf({ log, future }: LogCopy): number {
  if (log.state.isClosed || future.state.isClosed) return -1;
  return log.state.truncationCount + future.state.truncationCount;
}

function align(host: LogHost, { log, future }: LogCopy): void {
  host.writer.writeNow(log);
  future.followStart(log);
}

function readNext({ log, future }: LogCopy, maxBytes: number): ReadResult {
  const read = log.read({
    startOffset: future.stagedEndOffset,
    maxBytes,
    minOneMessage: true,
    upperBound: 'written',
  });
  if (read.errorCode !== ErrorCode.NONE) {
    throw new StateError(`Cannot read offset ${future.stagedEndOffset} of ${log.name}: ${errorName(read.errorCode)}`);
  }
  return read;
}

/** Reads the bytes of `records`. Returns no bytes if the log was truncated during the read. */
async function readUnlessTruncated(host: LogHost, copy: LogCopy, records: RecordsPayload): Promise<Uint8Array> {
  const version = versionOf(copy);
  try {
    return await readBytes(records);
  } catch (error) {
    if (versionOf(copy) !== version) return EMPTY_BYTES;
    if (error instanceof StorageError) host.onStorageError(copy.log.logDir, error);
    throw error;
  }
}

function appendCopy(host: LogHost, { log, future }: LogCopy, bytes: Uint8Array): void {
  if (bytes.length > 0) {
    const append = (): AppendResult => future.appendAsFollower(bytes, { leaderEpoch: log.latestEpoch ?? 0 });
    let result = append();
    // The log starts or ends in the middle of this batch. Copy the whole batch to the future log anyway. Take the
    // batch's first offset from the append result, because the header of a compressed v0 or v1 message has only the
    // last offset.
    if (result.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      if (future.isEmpty) future.truncateFullyAndStartAt(result.firstOffset);
      else future.truncateTo(result.firstOffset);
      result = append();
    }

    if (result.errorCode !== ErrorCode.NONE) {
      throw new StateError(
        `Cannot copy offset ${future.stagedEndOffset} of ${log.name}: ${result.errorMessage ?? errorName(result.errorCode)}`,
      );
    }

    host.writer.writeNow(future);
  } else if (future.stagedEndOffset < log.state.writtenEndOffset) {
    // No records are left to copy: compaction or a truncation has removed the ones before the log end offset. So set
    // the future log's end offset to that offset directly.
    future.state.setEnd(log.state.writtenEndOffset);
  }

  future.followStart(log);
}
