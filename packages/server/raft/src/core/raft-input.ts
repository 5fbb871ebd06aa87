/**
 * Inputs of the raft core, processed one at a time: the effects of each input are executed before the next input.
 *
 * `appended` and `flushed` are exceptions to this rule, because they report the result of an effect.
 */
import type { ElectionState } from './election-state.ts';
import type { OffsetAndEpoch } from './offset-and-epoch.ts';
import type { NodeAddress, RaftRequest, RaftResponse, RequestContext } from './raft-messages.ts';

/** Why a request got no response: 'refused' if the connection was refused, and 'broken' for any other failure. */
export type RequestFailure = 'refused' | 'broken';

export type RaftInput =
  /**
   * Starts the replica from its current log and the stored election state. For `hasLostRecords`, see
   * `Quorum.hasLostRecords`.
   */
  | { readonly kind: 'start'; readonly election: ElectionState | null; readonly hasLostRecords?: boolean }
  /** The log has grown; the new batches are not durable yet. */
  | { readonly kind: 'appended' }
  /** The log is durable up to `endOffset`. */
  | { readonly kind: 'flushed'; readonly endOffset: number }
  /** A snapshot from the leader has replaced the whole log. */
  | { readonly kind: 'snapshotLoaded'; readonly id: OffsetAndEpoch }
  /** A request from another node. The `respond` effect for this request carries the same token. */
  | {
      readonly kind: 'request';
      readonly token: number;
      readonly context: RequestContext;
      readonly request: RaftRequest;
    }
  /**
   * The response to a request that this replica has sent. If the request failed, the response is an error response that
   * was created locally, and `failure` says why (see `RaftTransport`).
   */
  | {
      readonly kind: 'response';
      readonly requestId: number;
      readonly source: NodeAddress;
      readonly response: RaftResponse;
      readonly failure: RequestFailure | null;
    }
  /** The state machine asks this replica to resign as the leader of `epoch`. */
  | { readonly kind: 'resign'; readonly epoch: number }
  /** The node is about to stop; a leader has until `deadlineMs` to hand over. */
  | { readonly kind: 'shutdown'; readonly deadlineMs: number }
  /** The deadline of `nextDeadlineMs` has passed. */
  | { readonly kind: 'tick' };
