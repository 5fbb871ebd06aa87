/**
 * The state machine of one partition of `__transaction_state`.
 *
 * It replays records, and resumes prepared transactions after the partition is loaded. It also periodically aborts
 * timed-out transactions and expires unused transactional IDs. Deciders have their own files.
 * Source: kafka.coordinator.transaction.TransactionStateManager.
 */
import type { CoordinatorShard, ShardEnvironment } from '../runtime/coordinator-shard.ts';
import { abortTimedOut } from './abort-timed-out.ts';
import { startAllMarkers } from './complete-transaction.ts';
import { expireIds } from './expire-ids.ts';
import { PendingMarkers } from './pending-markers.ts';
import type { TransactionRecord } from './records/transaction-record.ts';
import type { TransactionDependencies } from './transaction-dependencies.ts';
import type { WriteMarkersEffect } from './transaction-effects.ts';
import { TransactionStore } from './transaction-store.ts';

const ABORT_KEY = 'abort timed-out transactions';
const EXPIRE_KEY = 'expire transactional IDs';

/** Options shared by all shards of a coordinator. */
export interface TransactionShardOptions
  extends Pick<TransactionDependencies, 'config' | 'takeProducerId' | 'transactionVersion'> {
  readonly nextMarkerAttempt: () => number;
  readonly emit: (effect: WriteMarkersEffect) => void;
}

export class TransactionShard implements CoordinatorShard<TransactionRecord> {
  readonly deps: TransactionDependencies;

  constructor(environment: ShardEnvironment<TransactionRecord>, options: TransactionShardOptions) {
    const { timeline, timers, logger, partition, leaderEpoch } = environment;
    const { config, takeProducerId, transactionVersion, nextMarkerAttempt: nextAttempt, emit } = options;
    const markers = new PendingMarkers({ partition, leaderEpoch, nextAttempt, emit });
    const store = new TransactionStore(timeline);
    this.deps = { store, markers, timers, config, takeProducerId, transactionVersion, logger };
  }

  replay({ transactionalId, metadata }: TransactionRecord): void {
    this.deps.store.put(transactionalId, metadata);
  }

  /** Does nothing: the coordinator's topic has no transactional records. */
  replayEndTransactionMarker(): void {}

  onLoaded(nowMs: number): void {
    startAllMarkers(this.deps, nowMs);
    this.#scheduleAborts(nowMs);
    this.#scheduleExpiry(nowMs);
  }

  /** Does nothing, because this shard holds no waiting requests. */
  onUnloaded(): void {}

  #scheduleAborts(nowMs: number): void {
    const intervalMs = this.deps.config.abortTimedOutIntervalMs;
    this.deps.timers.schedule(ABORT_KEY, nowMs + intervalMs, null, (dueMs) => {
      this.#scheduleAborts(dueMs);
      return abortTimedOut(this.deps, dueMs);
    });
  }

  #scheduleExpiry(nowMs: number): void {
    const intervalMs = this.deps.config.removeExpiredIntervalMs;
    this.deps.timers.schedule(EXPIRE_KEY, nowMs + intervalMs, null, (dueMs) => {
      this.#scheduleExpiry(dueMs);
      return expireIds(this.deps, dueMs);
    });
  }
}
