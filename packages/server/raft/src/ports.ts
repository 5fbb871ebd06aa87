/**
 * Ports of the raft host: the metadata log and the transport to other nodes. Files (snapshots, `quorum-state`) go
 * through the storage port of `@skarab/log`.
 */
import type { StorageError } from '@skarab/base';
import type { OffsetAndEpoch } from './core/offset-and-epoch.ts';
import type { NodeAddress, RaftRequest, RaftResponse } from './core/raft-messages.ts';

/** The metadata log. All methods are synchronous except `flush` and `close`. */
export interface RaftLog {
  /** Offset of the first record in the log. */
  readonly startOffset: number;
  /** Offset of the next batch, including staged ones. */
  readonly endOffset: number;
  /**
   * The epoch of the last batch. If a later epoch has begun at the end of the log but has no batch yet, that epoch
   * instead. It is 0 for a log that never had an epoch.
   */
  readonly lastEpoch: number;
  /**
   * Stages one batch. All batches of an event loop iteration are written together. The batch must already contain its
   * epoch and its base offset, which must equal `endOffset`.
   *
   * @throws StorageError if a disk operation fails.
   */
  append(batch: Uint8Array, epoch: number): void;
  /**
   * Stages whole batches fetched from the leader of `epoch`. No batch may have a later epoch, and the first must start
   * at `endOffset`.
   *
   * @throws StorageError if a disk operation fails.
   */
  appendFetched(batches: Uint8Array, epoch: number): void;
  /**
   * Writes the staged batches and calls back when they are durable. The callback's `endOffset` is the log end offset at
   * the time of the `flush` call, even if the log has been truncated since.
   */
  flush(onFlushed: (error: StorageError | null, endOffset: number) => void): void;
  /**
   * Returns about `maxBytes` of whole batches, starting with the batch that contains `offset`. Returns at least one
   * batch, unless `offset` is the end of the log.
   */
  read(offset: number, maxBytes: number): Uint8Array;
  updateHighWatermark(offset: number): void;
  /** Records that a new epoch begins at `startOffset`. */
  beginEpoch(epoch: number, startOffset: number): void;
  /**
   * Finds the log's latest epoch that is not greater than `epoch`. Returns that epoch with its end offset, or null if
   * the log has no such epoch.
   */
  endOffsetForEpoch(epoch: number): OffsetAndEpoch | null;
  /** Removes all records from `offset` on, and the epochs that began there. */
  truncateTo(offset: number): void;
  /** Deletes the whole segments before `offset`. A snapshot must already cover their records. */
  deleteBefore(offset: number): void;
  /** Empties the log and restarts it at `offset`, the end of a snapshot that is ahead of the log. */
  truncateFullyAndStartAt(offset: number): void;
  readonly sizeInBytes: number;
  close(): Promise<void>;
}

/** Sends requests to the controller listeners of other nodes. */
export interface RaftTransport {
  /**
   * Sends a request at most once and resolves with the response. Any error not listed here means that the node is
   * unreachable or that the connection broke.
   *
   * @throws ApiError UNSUPPORTED_VERSION if the node supports no version that can express the request (a pre-vote needs
   * Vote version 2).
   * @throws ApiError REQUEST_TIMED_OUT if no response arrives within `timeoutMs`.
   * @throws KafkaError REFUSED if the address refuses the connection, which suggests that the process has ended.
   */
  send(destination: NodeAddress, request: RaftRequest, timeoutMs: number): Promise<RaftResponse>;
}
