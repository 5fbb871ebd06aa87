/**
 * Collects metrics: record counts, commit latency and election latency.
 *
 * Commit latency is sampled, one batch at a time. When the sampled batch is committed, the next appended batch becomes
 * the new sample.
 * Source: KafkaRaftMetrics.
 */
import { ApiKey } from '@skarab/protocol';
import { Summary } from '@skarab/telemetry';
import type { RaftEffect } from '../core/raft-effect.ts';

export class QuorumStatistics {
  /** Records that this node has appended as the leader. */
  recordsAppended = 0;
  /** Records fetched from the leader. */
  recordsFetched = 0;
  /** The time from the append of a batch to its commit, in milliseconds, divided by the batch's number of records. */
  readonly commitMs = new Summary();
  /** Milliseconds from the first request for votes until the leader was known. */
  readonly electionMs = new Summary();
  #commit: { readonly endOffset: number; readonly records: number; readonly startMs: number } | null = null;
  #electionStartMs: number | null = null;

  /** Called after the leader has appended records. `nowMs` is monotonic time. */
  onAppended(endOffset: number, records: number, nowMs: number): void {
    this.recordsAppended += records;
    this.#commit ??= { endOffset, records, startMs: nowMs };
  }

  /** Called after each effect; `newRecords` is the number of records by which the log has grown. */
  onExecuted(effect: RaftEffect, newRecords: number, nowMs: number): void {
    if (effect.kind === 'appendFetched') this.recordsFetched += newRecords;
    else if (effect.kind === 'advanceHighWatermark') this.#onCommitted(effect.offset, nowMs);
    else if (effect.kind === 'send' && effect.request.apiKey === ApiKey.VOTE) this.#electionStartMs ??= nowMs;
    else if (effect.kind === 'changeLeader') this.#onLeaderChanged(effect.leaderId, nowMs);
  }

  #onCommitted(highWatermark: number, nowMs: number): void {
    if (this.#commit === null || highWatermark < this.#commit.endOffset) return;
    const { startMs, records } = this.#commit;
    this.commitMs.observe((nowMs - startMs) / records);
    this.#commit = null;
  }

  #onLeaderChanged(leaderId: number | null, nowMs: number): void {
    // Abandon the current commit measurement, because a former leader does not learn when its appends are committed.
    this.#commit = null;
    if (leaderId === null || this.#electionStartMs === null) return;
    this.electionMs.observe(nowMs - this.#electionStartMs);
    this.#electionStartMs = null;
  }
}
