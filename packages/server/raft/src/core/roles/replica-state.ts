/**
 * The leader's view of one replica, voter or observer.
 *
 * Source: org.apache.kafka.raft.LeaderState.ReplicaState.
 */
import type { ReplicaKey } from '../replica-key.ts';
import type { VoterEndpoint } from '../voter-set.ts';

/** The replication progress of one replica. As in DescribeQuorum, a timestamp of -1 means "never" or "unknown". */
export class ReplicaState {
  key: ReplicaKey;
  endpoints: readonly VoterEndpoint[];
  /** Last fetch offset, which is the replica's end offset; null before its first fetch. */
  endOffset: number | null = null;
  lastFetchMs = -1;
  lastCaughtUpMs = -1;
  #leaderEndOffsetAtLastFetch = -1;

  constructor(key: ReplicaKey, endpoints: readonly VoterEndpoint[] = []) {
    this.key = key;
    this.endpoints = endpoints;
  }

  /** Records a fetch from `fetchOffset`: the replica has everything before it. */
  onFetch(nowMs: number, fetchOffset: number, leaderEndOffset: number): void {
    if (fetchOffset >= leaderEndOffset) this.lastCaughtUpMs = Math.max(this.lastCaughtUpMs, nowMs);
    else if (this.#leaderEndOffsetAtLastFetch > 0 && fetchOffset >= this.#leaderEndOffsetAtLastFetch) {
      // The replica has now reached the end offset that the leader had at the replica's previous fetch. So the replica
      // was caught up at the time of that fetch.
      this.lastCaughtUpMs = Math.max(this.lastCaughtUpMs, this.lastFetchMs);
    }
    this.#leaderEndOffsetAtLastFetch = leaderEndOffset;
    this.lastFetchMs = Math.max(this.lastFetchMs, nowMs);
    this.endOffset = fetchOffset;
  }
}
