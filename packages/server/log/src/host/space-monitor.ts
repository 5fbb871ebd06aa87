/**
 * Watches the free space of one directory, keeps its ballast, and applies the limits of its quarantine.
 *
 * When space runs short, it first frees what would be deleted soon anyway: expired segments, and files that wait for
 * `file.delete.delay.ms`. Quarantined records go last, because they may be the only copy.
 */
import { stackOf, type Timer } from '@skarab/base';
import type { LogUsage } from '@skarab/config';
import type { LogHost } from './log-host.ts';

/** The logs in the directory. */
interface MonitoredLogs {
  usage(): LogUsage;
  applyRetention(): Promise<void>;
}

const CHECK_INTERVAL_MS = 1000;
/** The sizes of more logs than this are added up less often, so that idle logs cost no CPU time. */
const LOGS_PER_CHECK = 250;
/** The ballast grows only while the free space is this multiple of it, so that it never fills the disk itself. */
const MIN_FREE_BALLASTS = 1.5;

export class SpaceMonitor {
  readonly #host: LogHost;
  readonly #logDir: string;
  readonly #logs: MonitoredLogs | undefined;
  #timer: Timer | undefined;
  #checksToSkip = 0;

  /** Omit `logs` for a directory that has only the metadata log. */
  constructor(host: LogHost, logDir: string, logs?: MonitoredLogs) {
    this.#host = host;
    this.#logDir = logDir;
    this.#logs = logs;
    this.#schedule(0);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  get #isActive(): boolean {
    return this.#timer !== undefined && this.#host.isOnline(this.#logDir);
  }

  #schedule(delayMs: number): void {
    const { clock, logger } = this.#host;
    this.#timer = clock.after(delayMs, () => {
      if (!this.#isActive) return;
      void this.#check()
        .catch((error) => logger.error({ logDir: this.#logDir, error: stackOf(error) }, 'cannot free disk space'))
        .then(() => this.#isActive && this.#schedule(CHECK_INTERVAL_MS));
    });
  }

  async #check(): Promise<void> {
    const host = this.#host;
    const logDir = this.#logDir;
    const usage = this.#checksToSkip-- > 0 ? undefined : this.#logs?.usage();
    if (usage !== undefined) this.#checksToSkip = Math.floor(usage.count / LOGS_PER_CHECK);
    const space = host.spaceOf(logDir).measure(usage);
    if (space.surplusBytes < 0) {
      await this.#logs?.applyRetention();
      if (this.#isActive) await host.deleteNow(logDir);
      space.measure();
    }

    while (this.#isActive) {
      const due = host.quarantine.findDue(logDir, space);
      if (due === undefined) break;
      // Count the space instead of measuring it, because some file systems report freed space only later.
      await host.quarantine.remove(due.entry, due.cause);
      space.freeBytes += due.entry.sizeInBytes;
    }

    space.measure().review();
    let isAdjusted = false;
    while (!isAdjusted && this.#isActive && space.freeBytes > MIN_FREE_BALLASTS * space.ballastBytes)
      isAdjusted = await host.storage.adjustBallast(logDir, space.ballastBytes);
  }
}
