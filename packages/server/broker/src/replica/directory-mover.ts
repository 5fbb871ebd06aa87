/**
 * Moves replicas between the log directories of this broker while appends continue (KIP-113).
 *
 * A move has these steps:
 * 1. Copy the log into the new directory, chunk by chunk. The copy is called the future log.
 * 2. When the future log has caught up, report the new directory to the controller (KIP-858).
 * 3. When the controller has accepted the directory, flush the future log once.
 * 4. Pause the current log, copy its last records, and replace it with the future log.
 *
 * Copying continues during steps 2 and 3. It yields to the event loop between chunks, and pauses while the quota is
 * exceeded. Each pair of directories has one move at a time, so a hanging disk stops only its own moves. A move that a
 * restart has interrupted is resumed.
 * Source: kafka.server.ReplicaAlterLogDirsThread, kafka.server.ReplicaManager (alterReplicaLogDirs).
 */
import { type Clock, type Logger, nextTurn, StateError, StorageError, sleep, stackOf, type Uuid } from '@skarab/base';
import type { LogManager, PartitionLog } from '@skarab/log';
import type { Partition } from './partition.ts';
import type { ReplicationQuota } from './replication-quota.ts';

interface DirectoryMoverOptions {
  readonly logs: LogManager;
  /**
   * Reports the new directory of a replica to the controller; `onAssigned` is called once the controller has accepted
   * it.
   */
  readonly assign: (partition: Partition, directoryId: Uuid, onAssigned?: () => void) => void;
  /** Limits the rate of all moves together. */
  readonly quota: Pick<ReplicationQuota, 'record' | 'isExceeded'>;
  /** How long copying pauses when the quota is exceeded (`replica.fetch.backoff.ms`). */
  readonly backoffMs: () => number;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Move {
  readonly partition: Partition;
  readonly future: PartitionLog;
  /** The progress of reporting the new directory to the controller: not sent, sent, or accepted. */
  assignment: 'none' | 'reported' | 'accepted';
  /** True once most of the future log has been flushed to disk. */
  isSettled: boolean;
  /**
   * The number of bytes to copy per step. The number doubles whenever a step fails to reduce the future log's lag, for
   * example because each write to the new disk is slow.
   */
  chunkBytes: number;
  /** The future log's lag behind the current log, in offsets, measured before the last chunk was copied. */
  lag: number;
}

const CHUNK_BYTES = 1 << 20;
/**
 * The largest chunk that is copied in one step. Producers get errors when a disk's write backlog reaches twice this
 * size.
 */
const MAX_CHUNK_BYTES = 8 << 20;
/** How often a move checks whether the controller has accepted the new directory. */
const ASSIGNMENT_WAIT_MS = 10;

export class DirectoryMover {
  readonly #options: DirectoryMoverOptions;
  readonly #queue = new Set<Move>();
  readonly #running = new Set<Move>();
  /** The log operations that are still running. */
  readonly #operations = new Set<Promise<unknown>>();
  #isStopped = false;

  constructor(options: DirectoryMoverOptions) {
    this.#options = options;
  }

  /**
   * Starts moving a replica to `directory`. If the replica is already being moved to a different directory, cancels
   * that move.
   *
   * @throws StateError if the move cannot be started.
   * @throws StorageError if a disk operation fails, or if any log directory is offline.
   */
  move(partition: Partition, directory: string): void {
    const { logs } = this.#options;
    const { topicPartition } = partition.log;
    const future = logs.getFuture(topicPartition);
    if (future?.logDir === directory) return;
    if (future !== undefined) logs.moves.delete(topicPartition);
    if (partition.log.logDir !== directory) this.#add(partition, logs.moves.begin(topicPartition, directory));
  }

  /** Resumes a move that a restart interrupted. */
  resume(partition: Partition, future: PartitionLog): void {
    this.#add(partition, future);
  }

  /**
   * Stops copying. Unfinished moves resume when the broker next starts. Resolves once all running log operations have
   * finished.
   */
  async stop(): Promise<void> {
    this.#isStopped = true;
    // Rejections are ignored here, because each operation's caller handles them.
    await Promise.allSettled(this.#operations);
  }

  #add(partition: Partition, future: PartitionLog): void {
    this.#queue.add({
      partition,
      future,
      assignment: 'none',
      isSettled: false,
      chunkBytes: CHUNK_BYTES,
      lag: Number.POSITIVE_INFINITY,
    });
    this.#startMoves();
  }

  #startMoves(): void {
    for (const move of this.#queue) {
      if (this.#running.values().some((running) => mustWaitFor(move, running))) continue;
      this.#queue.delete(move);
      this.#running.add(move);
      void this.#run(move);
    }
  }

  async #run(move: Move): Promise<void> {
    const hasMoved = await this.#complete(move);
    if (!hasMoved && !this.#isStopped) this.#revertAssignment(move);
    this.#running.delete(move);
    this.#startMoves();
  }

  /** Runs a move to its end. Returns true if the replica has moved, and false if the move failed or was cancelled. */
  async #complete(move: Move): Promise<boolean> {
    const { logger } = this.#options;
    const { topic, index: partition } = move.partition;
    try {
      while (this.#isCurrent(move)) if (await this.#advance(move)) return true;
    } catch (error) {
      // An error fails only this move. The queued moves still run.
      const isExpected = error instanceof StateError || error instanceof StorageError;
      logger.error({ topic, partition, error: isExpected ? error.message : stackOf(error) }, 'cannot move a replica');
      // If the directory has failed, its future log is gone already.
      if (this.#isCurrent(move)) this.#cancel(move);
    }
    return false;
  }

  #cancel({ future }: Move): void {
    try {
      this.#options.logs.moves.delete(future.topicPartition);
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
    }
  }

  #isCurrent({ partition, future }: Move): boolean {
    return !this.#isStopped && !partition.isOffline && this.#options.logs.getFuture(future.topicPartition) === future;
  }

  /** Runs the next step of a move; returns whether it was the last. */
  async #advance(move: Move): Promise<boolean> {
    const { logs, quota, backoffMs, clock, logger } = this.#options;
    const { partition, future } = move;
    const { topicPartition } = future;
    if (partition.log.logEndOffset > future.logEndOffset && quota.isExceeded(clock.monotonicMs())) {
      move.chunkBytes = CHUNK_BYTES;
      move.lag = Number.POSITIVE_INFINITY;
      await sleep(this.#options.clock, backoffMs());
      return false;
    }

    const { logEndOffset } = partition.log;
    const lag = logEndOffset - future.logEndOffset;
    if (lag > 0 && lag >= move.lag) move.chunkBytes = Math.min(2 * move.chunkBytes, MAX_CHUNK_BYTES);
    move.lag = lag;
    quota.record(await this.#track(logs.moves.copy(topicPartition, move.chunkBytes)), clock.monotonicMs());
    if (future.logEndOffset < logEndOffset) {
      await nextTurn(clock);
      return false;
    }

    if (move.assignment !== 'accepted') {
      this.#assign(move);
      await sleep(this.#options.clock, ASSIGNMENT_WAIT_MS);
      return false;
    }

    if (!move.isSettled) {
      await this.#track(logs.moves.settle(topicPartition));
      move.isSettled = true;
      return false;
    }

    if (!this.#isCurrent(move)) return false;
    await this.#track(logs.moves.catchUp(topicPartition));
    // Continue even if the mover was stopped meanwhile. The current log has been paused so that the future log can
    // catch up, and `maybeReplace` resumes it.
    if (logs.getFuture(topicPartition) !== future || partition.isOffline) return false;

    const log = logs.moves.maybeReplace(topicPartition);
    if (log === null) return false;
    partition.replaceLog(log);
    logger.info(
      { topic: partition.topic, partition: partition.index, directory: log.logDir },
      'replica moved to new log directory',
    );
    return true;
  }

  /**
   * Reports the new directory to the controller before the replica has moved there. Otherwise, if the new directory
   * failed right after the move, the controller would not know that this replica is affected.
   */
  #assign(move: Move): void {
    if (move.assignment !== 'none') return;
    const { logs, assign } = this.#options;
    const directoryId = logs.directoryId(move.future.logDir);
    move.assignment = directoryId === null ? 'accepted' : 'reported';
    if (directoryId !== null) assign(move.partition, directoryId, () => (move.assignment = 'accepted'));
  }

  /**
   * Reports the replica's current directory to the controller again, because the move has ended without moving the
   * replica.
   */
  #revertAssignment({ partition, assignment }: Move): void {
    const { logs, assign } = this.#options;
    const directoryId = logs.directoryId(partition.log.logDir);
    if (assignment !== 'none' && directoryId !== null) assign(partition, directoryId);
  }

  #track<Result>(work: Promise<Result>): Promise<Result> {
    const onEnd = (): boolean => this.#operations.delete(work);
    this.#operations.add(work);
    work.then(onEnd, onEnd);
    return work;
  }
}

/**
 * Returns whether a move must wait for a running move. There are two cases:
 * - Both moves are between the same two directories.
 * - Both moves are of the same replica. A cancelled move must revert its directory assignment before the next move
 *   reports a new one.
 */
function mustWaitFor({ partition, future }: Move, running: Move): boolean {
  if (partition.topic === running.partition.topic && partition.index === running.partition.index) return true;
  return future.logDir === running.future.logDir && partition.log.logDir === running.partition.log.logDir;
}
