/** Measures the free space of a log directory, and the reserve that must stay free. */
import { StorageError } from '@skarab/base';
import type { Storage } from '@skarab/storage';

const MIB = 1024 * 1024;
const MIN_RESERVE_BYTES = 16 * MIB;
const MAX_RESERVE_BYTES = 1024 * MIB;
const UNLIMITED = { totalBytes: Number.MAX_SAFE_INTEGER, usableBytes: Number.MAX_SAFE_INTEGER };

interface DiskSpaceOwner {
  readonly storage: Storage;
}

export class DiskSpace {
  /** The size of the logs in the directory. */
  logBytes = 0;
  totalBytes = UNLIMITED.totalBytes;
  freeBytes = UNLIMITED.usableBytes;
  readonly #logDir: string;
  readonly #owner: DiskSpaceOwner;

  constructor(logDir: string, owner: DiskSpaceOwner) {
    this.#logDir = logDir;
    this.#owner = owner;
    this.measure();
  }

  /** It grows with the logs and not with the volume, so that a small node runs on a large disk that is nearly full. */
  get reserveBytes(): number {
    const minBytes = Math.min(MIN_RESERVE_BYTES, this.totalBytes / 8);
    return Math.floor(Math.min(Math.max(this.logBytes / 20, minBytes), MAX_RESERVE_BYTES));
  }

  /** The free space that live data does not need soon. If it is negative, the quarantine must shrink. */
  get surplusBytes(): number {
    return this.freeBytes - 2 * this.reserveBytes;
  }

  measure(): this {
    const { storage } = this.#owner;
    const { totalBytes, usableBytes } = readSpace(storage, this.#logDir);
    this.totalBytes = totalBytes;
    this.freeBytes = usableBytes - (storage.backlog?.(this.#logDir).bytes ?? 0);
    return this;
  }
}

/** Some network file systems do not report their size. They must not count as full. */
function readSpace(storage: Storage, logDir: string): ReturnType<Storage['space']> {
  try {
    const space = storage.space(logDir);
    return space.totalBytes > 0 ? space : UNLIMITED;
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    return UNLIMITED;
  }
}
