/** What tiered storage needs from the broker. */
import type { Clock, Logger, Random, Uuid } from '@skarab/base';
import type { BrokerConfig } from '@skarab/config';
import type { LogHistory, PartitionLog } from '@skarab/log';
import type { Api } from '@skarab/protocol';
import type { TieringCounts } from './core/tiering-counts.ts';
import type { SegmentStore } from './objects/segment-store.ts';

/** A replica on this broker. */
export interface TieredReplica {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly index: number;
  /** The replica's current log. It is replaced when the replica moves to another log directory. */
  readonly log: PartitionLog;
  readonly isLeader: boolean;
  readonly leaderEpoch: number;
  readonly registration: { readonly replicas: readonly number[] };
  /**
   * True for a leader whose log directory may have been lost, or restored with old data. The leader serves no requests
   * until `resumeAfter` is called.
   */
  readonly isAwaitingHistory: boolean;
  /**
   * Lets a leader that `isAwaitingHistory` serve requests again. If `history` is null, the existing log is kept.
   * Otherwise the log restarts after the remote records that `history` describes.
   */
  resumeAfter(history: LogHistory | null): Promise<void>;
  /**
   * Asks the controller for a leader epoch of at least `epoch`. Resolves once the controller has responded, even with
   * an error.
   */
  requestLeaderEpoch(epoch: number): Promise<void>;
  /** Raises the log start offset, if the high watermark and the disk allow it. */
  deleteRecordsBefore(offset: number): unknown;
}

/** The cluster, as far as this broker knows it. */
export interface TieringCluster {
  /**
   * Returns the ID of the metadata topic and the leader of each of its partitions, or -1 for a partition without a
   * leader. Returns undefined if the topic does not exist.
   */
  metadataTopic(): { readonly id: Uuid; readonly leaders: readonly number[] } | undefined;
  /**
   * Returns the IDs of all topics. The returned object is immutable, and the same object is returned until the topics
   * change.
   */
  topicIds(): { has(id: Uuid): boolean; keys(): Iterable<Uuid> };
  hasTopic(id: Uuid): boolean;
  /** Resolves once this broker has applied all metadata that the controller had committed at the time of the call. */
  catchUp(): Promise<void>;
  /**
   * Returns the offset up to which the log cleaner has compacted a replica; null if the replica was never compacted on
   * this broker.
   */
  cleanedOffset(replica: TieredReplica): number | null;
  /** Resolves once the log start offset of a replica is durable. */
  persistLogStart(replica: TieredReplica): Promise<void>;
}

/** Connections to all brokers, this one included. */
export interface Brokers {
  send<Request, Response>(brokerId: number, api: Api<Request, Response>, request: NoInfer<Request>): Promise<Response>;
}

/** A limit for bytes per second. */
export interface ByteQuota {
  record(bytes: number, nowMs: number): void;
  isExceeded(nowMs: number): boolean;
}

/** The dependencies that all classes in `host/` share. */
export interface TieringEnvironment {
  /** Returns the current broker configuration. */
  readonly config: () => BrokerConfig;
  readonly cluster: TieringCluster;
  readonly store: SegmentStore;
  readonly quotas: { readonly copy: ByteQuota; readonly fetch: ByteQuota };
  readonly counts: TieringCounts;
  /** The current time, as used for retention. */
  readonly nowMs: () => number;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Aborted when the broker stops. */
  readonly signal: AbortSignal;
}
