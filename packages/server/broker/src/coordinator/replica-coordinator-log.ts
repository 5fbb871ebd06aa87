/** Implements `CoordinatorLog` on top of this broker's replicas of the coordinator's internal topic. */
import { type Clock, nextTurn, StateError, sleep, toBytes } from '@skarab/base';
import type { PartitionLog } from '@skarab/log';
import { ErrorCode } from '@skarab/protocol';
import { iterateBatches, type RecordBatch } from '@skarab/records';
import { ColdRead, tryReading } from '@skarab/storage';
import type { ReplicaSet } from '../replica/replica-set.ts';
import type { AppendedBatch, CoordinatorLog } from './coordinator-log.ts';

/** The maximum number of bytes to read in one event loop iteration, even if `loadBufferBytes` is larger. */
const MAX_READ_BYTES = 1 << 20;
const ALL_REPLICAS = -1;
const PAUSED_RETRY_MS = 10;

export class ReplicaCoordinatorLog implements CoordinatorLog {
  readonly topic: string;
  readonly #replicas: ReplicaSet;
  readonly #clock: Clock;
  readonly #readBytes: number;

  /** `loadBufferBytes` is the number of bytes to read at a time while a partition is loaded. */
  constructor(topic: string, replicas: ReplicaSet, clock: Clock, loadBufferBytes: number) {
    this.topic = topic;
    this.#replicas = replicas;
    this.#clock = clock;
    this.#readBytes = Math.min(loadBufferBytes, MAX_READ_BYTES);
  }

  append(
    index: number,
    leaderEpoch: number,
    { bytes, ...options }: AppendedBatch,
  ): { readonly nextOffset: number } | { readonly errorCode: ErrorCode } {
    const partition = this.#replicas.get(this.topic, index);
    if (partition === undefined || partition.leaderEpoch !== leaderEpoch)
      return { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER };
    const result = partition.append(bytes, ALL_REPLICAS, 'coordinator', options);
    return 'errorMessage' in result ? { errorCode: result.errorCode } : { nextOffset: result.nextOffset };
  }

  async readAll(
    index: number,
    onBatch: (batch: RecordBatch, highWatermark: number) => boolean,
  ): Promise<{ highWatermark: number; logEndOffset: number }> {
    const partition = this.#replicas.get(this.topic, index);
    if (partition === undefined) throw new StateError(`partition ${this.topic}-${index} has no replica on this broker`);

    // Load up to the staged end offset, which includes batches that are not flushed yet. With flush.messages, this
    // replica may still have such batches from previous leaders.
    const { stagedEndOffset } = partition.log;
    const isBehind = (): boolean =>
      partition.log.logEndOffset < Math.min(stagedEndOffset, partition.log.stagedEndOffset);
    while (isBehind()) {
      if (partition.log.state.isClosed) throw new StateError(`partition ${this.topic}-${index} is closed`);
      await flush(partition.log);
      // The log is briefly paused while it finishes moving to another log directory.
      if (isBehind()) await sleep(this.#clock, PAUSED_RETRY_MS);
    }

    let offset = partition.log.logStartOffset;

    while (offset < partition.log.logEndOffset) {
      // Get the log again for each read, because a move to another log directory may replace the log object.
      const { log } = partition;
      const read = tryReading(() => {
        const options = { startOffset: offset, maxBytes: this.#readBytes, minOneMessage: true };
        const { errorCode, records } = log.read({ ...options, upperBound: 'logEnd' });
        return { errorCode, bytes: toBytes(records) };
      });
      if (read instanceof ColdRead) {
        await read.load();
        continue;
      }
      if (read.errorCode !== ErrorCode.NONE)
        throw new StateError(`cannot read ${this.topic}-${index} from offset ${offset}`);
      // An empty read ends the loading, because compaction may have removed all records from this offset on.
      if (read.bytes.length === 0) break;

      const previous = offset;
      for (const batch of iterateBatches(read.bytes)) {
        offset = batch.nextOffset;
        if (!onBatch(batch, log.highWatermark)) return { highWatermark: log.highWatermark, logEndOffset: offset };
      }

      if (offset === previous) throw new StateError(`no batch at offset ${offset} of ${this.topic}-${index}`);
      await nextTurn(this.#clock);
    }

    return { highWatermark: partition.log.highWatermark, logEndOffset: partition.log.logEndOffset };
  }

  /** Deletes the records below an offset, if this broker is the leader and the offset is committed. */
  deleteBefore(index: number, offset: number): void {
    const partition = this.#replicas.get(this.topic, index);
    if (partition?.isLeader === true) partition.deleteRecordsBefore(offset);
  }

  maxBatchBytes(): number {
    return this.#replicas.ofTopic(this.topic)[0]?.log.config.maxMessageBytes ?? MAX_READ_BYTES;
  }
}

/**
 * Resolves once all accepted batches are flushed and visible.
 *
 * @throws StorageError
 */
function flush(log: PartitionLog): Promise<void> {
  return new Promise((resolve, reject) => {
    log.flush((error) => (error === null ? resolve() : reject(error)));
  });
}
