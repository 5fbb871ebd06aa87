/**
 * Writes a snapshot from records that the state machine provides.
 *
 * Source: org.apache.kafka.snapshot.RecordsSnapshotWriter.
 */
import type { Clock } from '@skarab/base';
import type { OffsetAndEpoch } from '../core/offset-and-epoch.ts';
import { SnapshotBatches, type SnapshotHeader } from '../core/snapshot-batches.ts';
import type { SnapshotFileWriter } from './snapshot-files.ts';

export class SnapshotBuilder {
  readonly id: OffsetAndEpoch;
  readonly #file: SnapshotFileWriter;
  readonly #batches: SnapshotBatches;
  readonly #clock: Clock;
  readonly #onFrozen: () => void;

  constructor(
    file: SnapshotFileWriter,
    id: OffsetAndEpoch,
    header: SnapshotHeader,
    clock: Clock,
    onFrozen: () => void,
  ) {
    this.id = id;
    this.#file = file;
    this.#clock = clock;
    this.#onFrozen = onFrozen;
    this.#batches = new SnapshotBatches(id.epoch);
    file.append(this.#batches.header(header, clock.nowMs()));
  }

  /** Writes records as one batch, or several if they exceed the maximum batch size. */
  append(values: Iterable<Uint8Array>): void {
    for (const bytes of this.#batches.data(values, this.#clock.nowMs())) this.#file.append(bytes);
  }

  /** Finishes the snapshot; resolves once it is durable. */
  async freeze(): Promise<void> {
    this.#file.append(this.#batches.footer(this.#clock.nowMs()));
    await this.#file.freeze();
    this.#onFrozen();
  }

  abort(): void {
    this.#file.abort();
  }
}
