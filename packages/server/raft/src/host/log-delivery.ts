/**
 * Delivers committed batches to the listener in chunks. If the log no longer has the records that the listener needs, a
 * snapshot is delivered first.
 *
 * While this node leads, `nextOffset` also advances with the listener's own appends.
 * Source: KafkaRaftClient (updateListenersProgress).
 */
import { finishNow, type Logger, type Steps } from '@skarab/base';
import { iterateBatches } from '@skarab/records';
import { type CommittedBatch, committedBatch } from '../core/committed-batch.ts';
import { BOOTSTRAP_SNAPSHOT_ID, compareOffsetAndEpoch, snapshotName } from '../core/offset-and-epoch.ts';
import type { RaftLog } from '../ports.ts';
import type { RaftListener } from './listener.ts';
import type { SnapshotFiles } from './snapshot-files.ts';

/** The number of bytes to read from the log at a time. That is a few hundred records. A larger batch is read whole. */
const CHUNK_SIZE = 64 * 1024;

export class LogDelivery {
  readonly #log: RaftLog;
  readonly #snapshots: SnapshotFiles;
  readonly #listener: RaftListener;
  readonly #logger: Logger;
  #nextOffset = 0;

  constructor(log: RaftLog, snapshots: SnapshotFiles, listener: RaftListener, logger: Logger) {
    this.#log = log;
    this.#snapshots = snapshots;
    this.#listener = listener;
    this.#logger = logger;
  }

  /** The first offset that the listener lacks. */
  get nextOffset(): number {
    return this.#nextOffset;
  }

  /**
   * Delivers the newest snapshot, if there is one. The records of the bootstrap snapshot are not committed: the first
   * leader appends them to the log.
   */
  *deliverSnapshot(): Steps<void> {
    const id = this.#snapshots.latest;
    if (id === null || compareOffsetAndEpoch(id, BOOTSTRAP_SNAPSHOT_ID) === 0) return;
    this.#logger.info({ snapshot: snapshotName(id) }, 'loading metadata snapshot');
    yield* this.#listener.handleSnapshot({
      id,
      lastContainedLogTimestampMs: this.#snapshots.timestampOf(id),
      batches: this.#snapshots.batches(id),
    });
    this.#nextOffset = id.offset;
  }

  /** Delivers all batches before the offset `end()`, and yields after each chunk. `end()` may grow in the meantime. */
  *deliverTo(end: () => number): Steps<void> {
    for (let offset = end(); this.#nextOffset < offset; offset = end()) {
      if (this.#nextOffset < this.#log.startOffset) {
        yield* this.deliverSnapshot();
        yield;
        continue;
      }
      const bytes = this.#log.read(this.#nextOffset, CHUNK_SIZE);
      const batches: CommittedBatch[] = [];
      for (const batch of iterateBatches(bytes)) {
        if (batch.lastOffset < this.#nextOffset) continue;
        if (batch.baseOffset >= offset) break;
        batches.push(committedBatch(batch));
      }
      yield* this.#deliver(batches);
      yield;
    }
  }

  /** Delivers a control batch, which has no values. It must directly follow the last batch that the listener has. */
  deliverControl(batch: CommittedBatch): void {
    finishNow(this.#deliver([batch]));
  }

  *#deliver(batches: readonly CommittedBatch[]): Steps<void> {
    const last = batches.at(-1);
    if (last === undefined) return;
    yield* this.#listener.handleBatches(batches);
    this.#nextOffset = last.lastOffset + 1;
  }

  /** Skips batches up to `offset` that the listener has appended itself. */
  skipTo(offset: number): void {
    this.#nextOffset = offset;
  }
}
