/**
 * The disk of a simulated node: flushes take time, and unflushed data is lost when the process dies.
 */
import { type Random, sleep } from '@skarab/base';
import { MemoryStorage, type StorageFile } from '@skarab/storage';
import { MemoryRaftLog } from '../memory-raft-log.ts';
import type { ProcessClock } from './simulated-clock.ts';

/** Maximum duration of a normal flush. */
const FLUSH_MS = 4;
const SLOW_FLUSH_MS = 60;

function flushTimeMs(random: Random): number {
  return random.int(20) === 0 ? random.int(SLOW_FLUSH_MS) : random.int(FLUSH_MS);
}

export class SimulatedLog extends MemoryRaftLog {
  readonly #clock: ProcessClock;
  readonly #random: Random;

  constructor(clock: ProcessClock, random: Random) {
    super();
    this.flushesAutomatically = false;
    this.#clock = clock;
    this.#random = random;
  }

  override flush(onFlushed: Parameters<MemoryRaftLog['flush']>[0]): void {
    super.flush(onFlushed);
    this.#clock.after(flushTimeMs(this.#random), () => this.completeFlush());
  }
}

/** Files that survive the process. */
export class SimulatedStorage extends MemoryStorage {
  readonly #random: Random;
  #clock: ProcessClock;

  constructor(clock: ProcessClock, random: Random) {
    super({ nowMs: () => this.#clock.nowMs() });
    this.#clock = clock;
    this.#random = random;
  }

  /** Hands the files over to a new process. */
  attachTo(clock: ProcessClock): void {
    this.#clock = clock;
  }

  override file(path: string): StorageFile {
    const file = super.file(path);
    file.sync = () => this.#waitForDevice();
    return file;
  }

  override async replaceFileDurably(path: string, bytes: Uint8Array): Promise<void> {
    await this.#waitForDevice();
    this.replaceFile(path, bytes);
  }

  override async syncDirectory(): Promise<void> {}

  #waitForDevice(): Promise<void> {
    return sleep(this.#clock, flushTimeMs(this.#random));
  }
}
