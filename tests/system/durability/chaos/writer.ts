/**
 * The interface of the clients in chaos runs.
 *
 * A client numbers the records of each of its partitions from 0 on. It writes them in order with an idempotent producer
 * and acks=all, retries until they are acknowledged, and reports their offsets.
 */
import type { ClusterWatch } from '../../../harness/cluster/cluster-watch.ts';

/**
 * The records `number` to `number + count - 1` of a partition are acknowledged, at consecutive offsets from `offset`
 * on.
 */
export interface Acknowledged {
  readonly partition: number;
  readonly number: number;
  readonly count: number;
  readonly offset: number;
}

export interface LoadControl {
  /** Stops new records; pending ones are still retried. */
  readonly stopped: AbortSignal;
  /** Gives up pending records, too. */
  readonly abandoned: AbortSignal;
}

/** The values of records come from `recordValue` in ../ledger.ts. */
export interface WriterTask extends LoadControl {
  readonly topic: string;
  /** Consecutive numbers; no other client writes to these partitions. */
  readonly partitions: readonly number[];
  readonly bootstrapServers: string;
  readonly watch: ClusterWatch;
  readonly seed: number;
  readonly onAcknowledged: (records: Acknowledged) => void;
  /** Called for errors that the client retries. */
  readonly onError: (what: string) => void;
  /**
   * Called if the client stops retrying a record, which may or may not be in the log, or if the client fails as a
   * whole.
   */
  readonly onGivenUp: (what: string) => void;
}

export interface Client {
  readonly name: string;
  /**
   * Writes until it is stopped and no record is pending.
   *
   * @throws Violation if a record is lost or moved.
   */
  write(task: WriterTask): Promise<void>;
}
