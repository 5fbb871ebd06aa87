/**
 * The effects of the raft core, which the host must execute in order. The comment of each effect says what must be
 * durable before the next effect runs.
 */
import type { ControlMessage } from './control-message.ts';
import type { ElectionState } from './election-state.ts';
import type { OffsetAndEpoch } from './offset-and-epoch.ts';
import type { NodeAddress, RaftRequest, RaftResponse } from './raft-messages.ts';

/** Bytes that the host adds to a response. */
export type ResponseBytes =
  /** Whole batches of the log, starting at `offset`, with a total size of about `maxBytes`. */
  | { readonly kind: 'log'; readonly offset: number; readonly maxBytes: number }
  /** A chunk of a snapshot. */
  | { readonly kind: 'snapshot'; readonly id: OffsetAndEpoch; readonly position: number; readonly maxBytes: number };

export type RaftEffect =
  /** Write `quorum-state`; it must be durable before the next effect. */
  | { readonly kind: 'storeElection'; readonly election: ElectionState }
  /** Append one control batch to the log, then report `appended`. */
  | { readonly kind: 'appendControl'; readonly epoch: number; readonly messages: readonly ControlMessage[] }
  /** Start a new epoch in the log at `startOffset`. */
  | { readonly kind: 'beginEpoch'; readonly epoch: number; readonly startOffset: number }
  /**
   * Append batches from the leader of `epoch`, then report `appended`. The batches continue the log, and none has an
   * epoch later than `epoch`.
   */
  | { readonly kind: 'appendFetched'; readonly epoch: number; readonly records: Uint8Array }
  /** Remove all records from `offset` on; they are not in the leader's log. */
  | { readonly kind: 'truncate'; readonly offset: number }
  /**
   * The leader's log diverges at `offset`, which is below `committedOffset`. The leader's log belongs to a different
   * cluster history, so this node must stop.
   */
  | { readonly kind: 'reportOtherHistory'; readonly offset: number; readonly committedOffset: number }
  /** Report that this replica, which had lost committed records, has fetched all of them again. */
  | { readonly kind: 'reportCaughtUp' }
  /** Start writing a snapshot from the leader; an unfinished one is aborted. */
  | { readonly kind: 'beginSnapshot'; readonly id: OffsetAndEpoch }
  /** Write a chunk of the snapshot. */
  | { readonly kind: 'appendSnapshot'; readonly position: number; readonly bytes: Uint8Array }
  /** The snapshot is complete: make it durable, replace the whole log with it, and report `snapshotLoaded`. */
  | { readonly kind: 'finishSnapshot'; readonly id: OffsetAndEpoch }
  /** Abort the unfinished snapshot. */
  | { readonly kind: 'abortSnapshot' }
  /** Everything before `offset` is committed. */
  | { readonly kind: 'advanceHighWatermark'; readonly offset: number }
  /**
   * The leader has changed. If this node is the new leader, the state machine must not be told until it has received
   * all records before `epochStartOffset`.
   */
  | {
      readonly kind: 'changeLeader';
      readonly leaderId: number | null;
      readonly epoch: number;
      readonly epochStartOffset: number;
    }
  /** Send a request to another node, and report its `response`. */
  | {
      readonly kind: 'send';
      readonly requestId: number;
      readonly destination: NodeAddress;
      readonly request: RaftRequest;
    }
  /** Respond to a request. */
  | {
      readonly kind: 'respond';
      readonly token: number;
      readonly response: RaftResponse;
      readonly bytes: ResponseBytes | null;
    }
  /** The graceful shutdown is complete; the node may stop. */
  | { readonly kind: 'completeShutdown' };
