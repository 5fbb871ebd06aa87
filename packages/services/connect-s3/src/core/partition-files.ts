/**
 * Distributes the records of one partition among files, with one file per directory. All open files are closed
 * together, so each set of files covers one contiguous offset range. core/plan.ts explains how this gives exactly-once
 * delivery.
 *
 * This class does no I/O, and gets the time as an argument. Closed sets are appended to the list `closed`. The caller
 * uploads them in order, and removes them from that list.
 */
import { Buffer } from 'node:buffer';
import { DataError, type LogPosition, type SinkRecord } from '@skarab/connector';
import type { S3Settings } from '../s3-settings.ts';
import type { Partitioner, RecordLocation } from './partitioner.ts';
import type { Plan, RecoveredPlan } from './plan.ts';
import { encodeParts, type Formats, RecordFile } from './record-file.ts';

/** The settings, partitioner and formats that all partitions of a task share. */
export interface FileLayout {
  readonly settings: S3Settings;
  readonly partitioner: Partitioner;
  readonly formats: Formats;
}

/** The files of one partition that have been closed, and are ready to be uploaded. */
export interface ClosedFiles {
  readonly fromOffset: number;
  /**
   * The plan to store before uploading the files. It is undefined if these are the missing files of a plan that is
   * already stored.
   */
  readonly plan: Plan | undefined;
  readonly files: readonly RecordFile[];
  readonly size: number;
}

interface OpenFiles {
  readonly fromOffset: number;
  /** The timestamp of the first record, if the partitioner is time-based. */
  readonly firstTimeMs: number | undefined;
  /** The wall-clock time at which the files are rotated. */
  readonly dueMs: number;
  readonly byDirectory: Map<string, RecordFile>;
  recordCount: number;
}

/** The maximum size of an object key without its extension. S3 allows 1,024 bytes, including the extension. */
const MAX_STEM_SIZE = 1000;

export class PartitionFiles {
  readonly closed: ClosedFiles[] = [];
  /** The number of records that were skipped because they are already in the bucket. */
  skippedCount = 0;
  readonly #layout: FileLayout;
  /** The plan stored by the partition's previous owner. It is cleared once consumption has passed its end. */
  #recovered: RecoveredPlan | undefined;
  #open: OpenFiles | undefined;
  #startOffset: number | undefined;
  #nextOffset = 0;
  #maxTimestamp = -1;
  /** The position of the last record. */
  #log: LogPosition | undefined;
  #generation: number;

  constructor(layout: FileLayout, recovered: RecoveredPlan | undefined) {
    this.#layout = layout;
    this.#recovered = recovered;
    this.#generation = recovered?.plan.generation ?? 0;
  }

  /** The memory used by the open files, in bytes. */
  get openSize(): number {
    let size = 0;
    for (const file of this.#open?.byDirectory.values() ?? []) size += file.size;
    return size;
  }

  /**
   * Whether there are open files that `close` may rotate. Files that are being rebuilt from the previous owner's plan
   * do not count. They close only at the plan's last offset.
   */
  get canClose(): boolean {
    return this.#open !== undefined && this.#recovered === undefined;
  }

  /** The time at which the open files are due for rotation, or Infinity. Call `advance` then. */
  get dueMs(): number {
    return this.canClose ? this.#open!.dueMs : Number.POSITIVE_INFINITY;
  }

  /** The offset of the first record that is not in the bucket yet, or undefined if all are. */
  get pendingOffset(): number | undefined {
    return (this.closed[0] ?? this.#open)?.fromOffset;
  }

  /**
   * Adds a record to its file.
   *
   * @throws DataError if the record is invalid. Its offset still counts as consumed.
   */
  add(record: SinkRecord, nowMs: number): void {
    const { offset } = record.origin;
    if (this.#isOfAnotherLog(record.origin)) this.#resetOffsetRange();
    if (this.#recovered !== undefined && !covers(this.#recovered.plan, record)) this.#finishRecoveredPlan(offset);
    this.#startOffset ??= offset;
    try {
      if (record.value === null && !this.#writesTombstone()) return;
      const location = this.#layout.partitioner.locate(record, nowMs);
      if (this.#recovered === undefined) this.#append(record, location, nowMs);
      else this.#replay(this.#recovered, record, location);
    } finally {
      this.#nextOffset = offset + 1;
      this.#log = record.origin;
      this.#maxTimestamp = Math.max(this.#maxTimestamp, record.timestamp ?? -1);
    }
    const isFull = (this.#open?.recordCount ?? 0) >= this.#layout.settings['flush.size'];
    this.advance(offset + 1, isFull ? Number.POSITIVE_INFINITY : nowMs);
  }

  /**
   * Closes the open files if they are due for rotation. Files that are being rebuilt from the previous owner's plan are
   * closed when the consumer's position reaches the plan's end.
   */
  advance(position: number, nowMs: number): void {
    if (this.#recovered !== undefined && position >= this.#recovered.plan.nextOffset)
      this.#finishRecoveredPlan(position);
    if (nowMs >= this.dueMs) this.close();
  }

  /**
   * Closes the open files, and creates the `Plan` that lists their names and their offset range. It does nothing unless
   * `canClose` is true.
   */
  close(): void {
    if (!this.canClose) return;
    const { fromOffset, byDirectory } = this.#open!;
    const files = Array.from(byDirectory.values(), ({ directory, stem, keys }) => ({ directory, stem, keys }));
    const startOffset = this.#startOffset!;
    const log = {
      topicId: this.#log?.topicId,
      leaderEpoch: this.#log?.leaderEpoch,
      generation: this.#generation || undefined,
    };
    this.#finish({
      ...log,
      startOffset,
      fromOffset,
      nextOffset: this.#nextOffset,
      maxTimestamp: this.#maxTimestamp,
      files,
    });
  }

  /**
   * Whether a record shows that the topic was recreated or truncated, since the last record or since the stored plan.
   */
  #isOfAnotherLog({ offset, topicId, leaderEpoch = -1 }: LogPosition): boolean {
    const plan = this.#recovered?.plan;
    const knownId = (this.#log ?? plan)?.topicId;
    if (offset < this.#nextOffset || (knownId !== undefined && topicId !== undefined && knownId !== topicId))
      return true;
    return (
      plan !== undefined && offset < plan.nextOffset && leaderEpoch > (plan.leaderEpoch ?? Number.POSITIVE_INFINITY)
    );
  }

  /** Starts a new offset range for another log. The open files are closed and kept. */
  #resetOffsetRange(): void {
    if (this.#recovered !== undefined) this.#finishRecoveredPlan(-1);
    this.close();
    this.#startOffset = undefined;
    this.#maxTimestamp = -1;
    this.#generation++;
  }

  #finish(plan: Plan | undefined): void {
    if (this.#open === undefined) return;
    const { fromOffset, byDirectory } = this.#open;
    this.closed.push({ fromOffset, plan, files: [...byDirectory.values()], size: this.openSize });
    this.#open = undefined;
  }

  /**
   * Finishes the plan that the partition's previous owner has stored. A `position` before the plan's end means that the
   * topic now has different records, so the plan's offset range is discarded.
   */
  #finishRecoveredPlan(position: number): void {
    const { plan } = this.#recovered!;
    this.#finish(undefined);
    this.#recovered = undefined;
    if (position < plan.nextOffset) return;
    this.#startOffset = plan.startOffset;
    this.#maxTimestamp = Math.max(this.#maxTimestamp, plan.maxTimestamp);
  }

  #writesTombstone(): boolean {
    const behavior = this.#layout.settings['behavior.on.null.values'];
    if (behavior === 'fail')
      throw new DataError('The record is a tombstone; set behavior.on.null.values to ignore or write');
    return behavior === 'write';
  }

  #append(record: SinkRecord, location: RecordLocation, nowMs: number): void {
    const { settings, formats } = this.#layout;
    const existing = this.#open?.byDirectory.get(location.directory);
    const projected = existing === undefined ? record : existing.project(record, settings);
    if (projected === undefined || this.#mustCloseBefore(location, existing === undefined)) this.close();
    const kept = this.#open?.byDirectory.get(location.directory);
    const file = kept ?? new RecordFile(location.directory, this.#buildStem(record, location), record);
    file.append(encodeParts(kept === undefined ? record : projected!, formats));
    this.#keep(file, record, location, nowMs);
  }

  /**
   * Handles a record that the previous owner of the partition had already planned to upload. If the record's file is
   * missing from the bucket, the record is added to the file. Otherwise, the record is skipped.
   */
  #replay({ plan, missing }: RecoveredPlan, record: SinkRecord, location: RecordLocation): void {
    const { settings, formats } = this.#layout;
    // If the plan has only one file, use that file without comparing directories. With wall-clock partitioning, a plan
    // always has one file, and its directory cannot be computed again.
    const planned =
      plan.files.length === 1 ? plan.files[0] : plan.files.find((one) => one.directory === location.directory);
    if (record.origin.offset < plan.fromOffset || missing.length === 0 || (planned && !missing.includes(planned))) {
      // Encode the record anyway, so that a bad record is rejected again. Its first rejection may not have reached the
      // dead letter queue.
      encodeParts(record, formats);
      this.skippedCount++;
      return;
    }
    const { directory, stem } = planned ?? { directory: location.directory, stem: this.#buildStem(record, location) };
    const file = this.#open?.byDirectory.get(directory) ?? new RecordFile(directory, stem, record);
    const projected = file.project(record, settings);
    if (projected === undefined)
      throw new DataError(`The record does not have the schema of ${stem}, which was planned with other settings`);
    file.append(encodeParts(projected, formats));
    this.#keep(file, record, location, 0);
  }

  #keep(file: RecordFile, record: SinkRecord, location: RecordLocation, nowMs: number): void {
    this.#open ??= {
      fromOffset: record.origin.offset,
      firstTimeMs: location.timeMs,
      dueMs: this.#layout.partitioner.nextRotationMs(nowMs),
      byDirectory: new Map(),
      recordCount: 0,
    };
    this.#open.byDirectory.set(file.directory, file);
    this.#open.recordCount++;
  }

  #mustCloseBefore({ timeMs }: RecordLocation, isNewDirectory: boolean): boolean {
    const { settings, partitioner } = this.#layout;
    if (this.#open === undefined) return false;
    const { firstTimeMs, byDirectory } = this.#open;
    if (isNewDirectory && (partitioner.usesWallClock || byDirectory.size === settings['partitioner.max.open.files']))
      return true;
    const intervalMs = settings['rotate.interval.ms'];
    if (intervalMs <= 0 || timeMs === undefined || firstTimeMs === undefined) return false;
    return timeMs - firstTimeMs >= intervalMs || (isNewDirectory && settings['rotate.file.on.partition.change']);
  }

  /**
   * Builds the object key without its extension. The key contains the original topic name. Transforms may route two
   * topics to one directory, and their files must not overwrite each other.
   */
  #buildStem({ origin }: SinkRecord, { directory }: RecordLocation): string {
    const { settings } = this.#layout;
    const offset = String(origin.offset).padStart(settings['filename.offset.zero.pad.width'], '0');
    const parts = [origin.topic, origin.partition, offset, ...(this.#generation > 0 ? [`g${this.#generation}`] : [])];
    const stem = keyOf(settings, directory, parts.join(settings['file.delim']));
    if (Buffer.byteLength(stem) <= MAX_STEM_SIZE && stem.isWellFormed()) return stem;
    throw new DataError(`The name of the record's file would not be valid Unicode of at most ${MAX_STEM_SIZE} bytes`);
  }
}

/** Joins path segments into an object key under `topics.dir`. */
export function keyOf(settings: S3Settings, ...path: string[]): string {
  return (settings['topics.dir'] === '' ? path : [settings['topics.dir'], ...path]).join(settings['directory.delim']);
}

function covers(plan: Plan, { origin: { offset }, timestamp = -1 }: SinkRecord): boolean {
  return offset >= plan.startOffset && offset < plan.nextOffset && timestamp <= plan.maxTimestamp;
}
