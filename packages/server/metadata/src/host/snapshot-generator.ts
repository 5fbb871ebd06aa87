/**
 * Writes a metadata snapshot when the log has grown enough or enough time has passed since the last one. Yields to the
 * event loop between batches.
 *
 * Source: org.apache.kafka.image.publisher.SnapshotGenerator, org.apache.kafka.image.publisher.SnapshotEmitter.
 */
import { type Clock, type Logger, nextTurn } from '@skarab/base';
import type { SnapshotBuilder } from '@skarab/raft';
import { imageRecords, type MetadataImage } from '../core/image/metadata-image.ts';
import { encodeMetadataRecord } from '../core/record/serde.ts';

export interface SnapshotLimits {
  /** `metadata.log.max.record.bytes.between.snapshots`. */
  readonly maxBytes: number;
  /** `metadata.log.max.snapshot.interval.ms`; 0 disables snapshots by time. */
  readonly maxIntervalMs: number;
}

/** Begins a snapshot of the metadata up to an offset. Returns null if that snapshot already exists. */
type BeginSnapshot = (
  id: { readonly offset: number; readonly epoch: number },
  lastContainedLogTimestampMs: number,
) => SnapshotBuilder | null;

const RECORDS_PER_BATCH = 1024;

export class SnapshotGenerator {
  readonly #limits: SnapshotLimits;
  readonly #begin: BeginSnapshot;
  readonly #clock: Clock;
  readonly #logger: Logger;
  #bytes = 0;
  #lastMs: number;
  #writing: Promise<void> | null = null;
  #isStopped = false;

  constructor(limits: SnapshotLimits, begin: BeginSnapshot, clock: Clock, logger: Logger) {
    this.#limits = limits;
    this.#begin = begin;
    this.#clock = clock;
    this.#logger = logger;
    this.#lastMs = clock.monotonicMs();
  }

  /** Resets the byte count and the time since the last snapshot, because a snapshot was loaded. */
  onSnapshotLoaded(): void {
    this.#reset();
  }

  /**
   * Call this when `sizeInBytes` more bytes of the log are committed. `image` is the resulting image. Starts a snapshot
   * if a limit is reached.
   */
  onProgress(image: MetadataImage, sizeInBytes: number): void {
    this.#bytes += sizeInBytes;
    const reason = this.#reason();
    if (reason === null || this.#writing !== null || this.#isStopped || !image.provenance.isOffsetBatchAligned) return;
    if (image.features.metadataVersion === null) return;
    this.#reset();
    this.#logger.info({ offset: image.provenance.lastContainedOffset, reason }, 'writing metadata snapshot');
    this.#writing = this.#write(image).finally(() => {
      this.#writing = null;
    });
  }

  /** Aborts an unfinished snapshot; resolves when nothing is being written. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#writing;
  }

  async #write(image: MetadataImage): Promise<void> {
    const { lastContainedOffset, lastContainedEpoch, lastContainedLogTimeMs } = image.provenance;
    let builder: SnapshotBuilder | null = null;

    try {
      builder = this.#begin({ offset: lastContainedOffset + 1, epoch: lastContainedEpoch }, lastContainedLogTimeMs);
      if (builder === null) return;
      for (const values of chunks(image)) {
        builder.append(values);
        await nextTurn(this.#clock);
        if (this.#isStopped) {
          builder.abort();
          return;
        }
      }
      await builder.freeze();
    } catch (error) {
      this.#logger.error({ error }, 'cannot write metadata snapshot');
      builder?.abort();
    }
  }

  #reason(): string | null {
    const { maxBytes, maxIntervalMs } = this.#limits;
    if (this.#bytes >= maxBytes) return `we have replayed at least ${maxBytes} bytes`;
    const isDue = maxIntervalMs > 0 && this.#clock.monotonicMs() - this.#lastMs >= maxIntervalMs;
    return isDue ? `we have waited at least ${Math.floor(maxIntervalMs / 60_000)} minute(s)` : null;
  }

  #reset(): void {
    this.#bytes = 0;
    this.#lastMs = this.#clock.monotonicMs();
  }
}

function* chunks(image: MetadataImage): Generator<Uint8Array[]> {
  let values: Uint8Array[] = [];
  for (const record of imageRecords(image)) {
    values.push(encodeMetadataRecord(record));
    if (values.length < RECORDS_PER_BATCH) continue;
    yield values;
    values = [];
  }
  if (values.length > 0) yield values;
}
