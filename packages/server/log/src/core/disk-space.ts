/**
 * Decides which appends a log directory has room for.
 *
 * A broker that uses the last byte of its disk cannot even record the lower retention that would free it. So a reserve
 * stays free, and writers stop one after the other. With a reserve of 96 MiB:
 *
 * ```
 *  free  192 MiB   quarantined records are deleted
 *        120 MiB   moves to the directory fail; producers resume here
 *         96 MiB   producers stop: the directory is full
 *         64 MiB   followers stop, later than their leaders, so that brokers with equal disks stay in sync
 *          6 MiB   offset commits and transaction markers stop
 * ```
 * The rest is for the metadata log, checkpoints and indexes. Appends are counted when they are accepted, so a producer
 * cannot outrun the measurements.
 */
import { type Logger, StorageError } from '@skarab/base';
import { computeReserveBytes, type LogUsage } from '@skarab/config';
import type { Storage } from '@skarab/storage';

/** The multiple of the reserve that each writer must leave free. */
const FLOORS = { move: 1.25, producer: 1, follower: 2 / 3, coordinator: 1 / 16 };
export type SpaceUser = keyof typeof FLOORS;

const MAX_BALLAST_BYTES = 128 * 1024 * 1024;
const UNLIMITED = { totalBytes: Number.MAX_SAFE_INTEGER, usableBytes: Number.MAX_SAFE_INTEGER };

interface DiskSpaceOwner {
  readonly storage: Storage;
  readonly logger: Logger;
  /** Knows the bytes that were accepted, but have not reached the storage yet. */
  readonly writer: { readonly pendingBytes: number };
}

export class DiskSpace {
  totalBytes = 0;
  /** Includes the ballast, and excludes the writes that are pending. */
  freeBytes = 0;
  reserveBytes = 0;
  readonly #logDir: string;
  readonly #owner: DiskSpaceOwner;
  #usage: LogUsage = { count: 0, sizeInBytes: 0 };
  /** The bytes accepted since the last measurement. */
  #unmeasuredBytes = 0;
  /** While the directory is full, the size of the append that did not fit. */
  #rejectedBytes: number | undefined;

  constructor(logDir: string, owner: DiskSpaceOwner) {
    this.#logDir = logDir;
    this.#owner = owner;
    this.measure();
  }

  get isFull(): boolean {
    return this.#rejectedBytes !== undefined;
  }

  /** The free space that live data does not need soon. If it is negative, the quarantine must shrink. */
  get surplusBytes(): number {
    return this.freeBytes - this.reserveBytes - Math.max(this.reserveBytes, this.#rejectedBytes ?? 0);
  }

  /** The part of the reserve that a file protects from other programs. */
  get ballastBytes(): number {
    return Math.min(Math.floor(this.reserveBytes / 2), MAX_BALLAST_BYTES);
  }

  /** What compaction must leave free. On a full disk it may borrow from the reserve, because it frees space. */
  get compactionFloorBytes(): number {
    return this.isFull ? this.reserveBytes / 3 : this.reserveBytes;
  }

  /** Counts an append, or returns false if it does not fit. */
  admit(user: SpaceUser, bytes: number): boolean {
    if (user === 'producer' && this.isFull) return false;
    // If another program has filled the disk since the last measurement, these bytes come out of the ballast.
    if (this.#unmeasuredBytes + bytes > this.ballastBytes / 4 || !this.hasRoom(user, bytes)) this.measure();
    if (!this.hasRoom(user, bytes)) {
      if (user !== 'move') this.#becomeFull(bytes);
      return false;
    }

    this.freeBytes -= bytes;
    this.#unmeasuredBytes += bytes;
    return true;
  }

  hasRoom(user: SpaceUser, bytes: number): boolean {
    return this.freeBytes - bytes >= FLOORS[user] * this.reserveBytes;
  }

  measure(usage = this.#usage): this {
    const { storage, writer } = this.#owner;
    const { totalBytes, usableBytes } = readSpace(storage, this.#logDir);
    this.#usage = usage;
    this.#unmeasuredBytes = 0;
    this.totalBytes = totalBytes;
    this.reserveBytes = computeReserveBytes(totalBytes, usage);
    this.freeBytes = usableBytes - writer.pendingBytes - (storage.backlog?.(this.#logDir).bytes ?? 0);
    return this;
  }

  /** Updates `isFull`. Producers resume only with some room to spare, so that the state does not flap. */
  review(): void {
    const { freeBytes, reserveBytes } = this;
    if (freeBytes < reserveBytes) this.#becomeFull(0);
    if (this.#rejectedBytes === undefined) return;

    // One huge batch must not keep the other producers out.
    if (!this.hasRoom('producer', Math.max(reserveBytes / 4, Math.min(this.#rejectedBytes, reserveBytes)))) return;
    this.#rejectedBytes = undefined;
    this.#owner.logger.info({ logDir: this.#logDir, freeBytes }, 'a log directory has free space again');
  }

  #becomeFull(rejectedBytes: number): void {
    if (this.isFull) return;
    this.#rejectedBytes = rejectedBytes;
    this.#owner.logger.error(
      { logDir: this.#logDir, freeBytes: this.freeBytes, reserveBytes: this.reserveBytes },
      'a log directory is full and accepts no produce requests; lower the retention, move replicas, or enlarge the disk',
    );
  }
}

/** Some network file systems do not report their size. They must not count as full. */
export function readSpace(storage: Storage, logDir: string): ReturnType<Storage['space']> {
  try {
    const space = storage.space(logDir);
    return space.totalBytes > 0 ? space : UNLIMITED;
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    return UNLIMITED;
  }
}
