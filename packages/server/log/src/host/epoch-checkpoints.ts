/**
 * Writes changed leader epochs to `leader-epoch-checkpoint`. The writes are durable and run in the background, one per
 * log at a time.
 *
 * The file may lag behind the log end, because recovery can read the epochs from the batches. It must not lag behind
 * the recovery point. So a flush starts the write immediately, and waits for `settled`.
 *
 * All other writes are delayed a little. When a thousand partitions are created or recovered, requests are then served
 * first. One write can also cover the changes of both the recovery and the following election.
 */
import { ConcurrencyLimits, StorageError } from '@skarab/base';
import { deferring } from '@skarab/storage';
import { encodeEpochs } from '../core/checkpoint-text.ts';
import { LEADER_EPOCH_CHECKPOINT } from '../core/file-names.ts';
import type { LogEnvironment } from '../core/log-environment.ts';
import type { PartitionLog } from '../core/partition-log.ts';

/** Maximum number of concurrent writes in one log directory. */
const MAX_WRITES = 16;
/** How long a write is delayed, to include later changes. */
const DELAY_MS = 1000;

type EpochCheckpointsOwner = Pick<LogEnvironment, 'storage' | 'later'>;

export class EpochCheckpoints {
  readonly #owner: EpochCheckpointsOwner;
  readonly #limits = new ConcurrencyLimits(MAX_WRITES);
  readonly #onError: (log: PartitionLog, error: StorageError) => void;
  readonly #dirty = new Set<PartitionLog>();
  readonly #writing = new Map<PartitionLog, Promise<void>>();
  /**
   * The write in flight in each partition directory. If a topic is recreated, the deleted log's write may still be in
   * flight. It would rename the new log's temporary file, so the new log waits for it.
   */
  readonly #inFlight = new Map<string, Promise<void>>();
  #isScheduled = false;

  constructor(owner: EpochCheckpointsOwner, onError: (log: PartitionLog, error: StorageError) => void) {
    this.#owner = owner;
    this.#onError = onError;
  }

  /** Schedules the write of a log's changed epochs. */
  onChanged(log: PartitionLog): void {
    this.#dirty.add(log);
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#owner.later(DELAY_MS, () => {
      this.#isScheduled = false;
      for (const dirty of this.#dirty) this.#begin(dirty);
    });
  }

  /**
   * Starts the log's delayed write now. Returns a promise that resolves once the file is up to date, or undefined if
   * the file is already up to date.
   */
  settled(log: PartitionLog): Promise<void> | undefined {
    if (this.#dirty.has(log)) this.#begin(log);
    return this.#writing.get(log);
  }

  #begin(log: PartitionLog): void {
    if (log.state.isClosed) this.#dirty.delete(log);
    else if (!this.#writing.has(log)) this.#writing.set(log, this.#write(log));
  }

  async #write(log: PartitionLog): Promise<void> {
    const { state } = log;

    try {
      while (this.#dirty.delete(log) && !state.isClosed) {
        const { directory } = state;
        while (this.#inFlight.has(directory)) await this.#inFlight.get(directory)!.catch(() => {});
        try {
          const written = this.#limits.of(log.logDir).run(() => this.#replace(log, directory));
          this.#inFlight.set(directory, written);
          await written;
        } catch (error) {
          if (!(error instanceof StorageError)) throw error;
          // The partition directory was renamed during the write: retry in the new one.
          if (directory !== state.directory) this.#dirty.add(log);
          else if (!state.isClosed) this.#onError(log, error);
        } finally {
          this.#inFlight.delete(directory);
        }
      }
    } finally {
      this.#writing.delete(log);
    }
  }

  async #replace(log: PartitionLog, directory: string): Promise<void> {
    const { state } = log;
    const { storage } = this.#owner;
    const path = `${directory}/${LEADER_EPOCH_CHECKPOINT}`;
    const replace = (): Promise<void> => storage.replaceFileDurably(path, encodeEpochs(state.epochs.entries));
    if (directory === state.directory) await deferring(storage, directory, replace);
    else this.#dirty.add(log);
  }
}
