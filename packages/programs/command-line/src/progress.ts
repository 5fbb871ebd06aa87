/** Shows the progress of long work to a person. */
import { type Clock, systemClock } from '@skarab/base';
import type { Output } from './program.ts';

/** Progress is first shown after this delay, so shorter work shows none. */
const FIRST_UPDATE_MS = 1000;
const TERMINAL_UPDATE_MS = 100;
const LOG_UPDATE_MS = 10_000;
const BAR_WIDTH = 20;
const CLEAR_LINE = '\r\x1b[K';

/**
 * On a terminal, progress is one line that is redrawn. Elsewhere it is a line every ten seconds, so that logs stay
 * short.
 *
 * @example
 * const progress = new Progress(stderr);
 * for (const [index, file] of files.entries()) {
 *   progress.update('Copying', index, files.length);
 *   await copy(file);
 * }
 * progress.clear();
 */
export class Progress {
  readonly #output: Output;
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #startMs: number;
  #nextUpdateMs = FIRST_UPDATE_MS;
  #isDrawn = false;

  constructor(output: Output, clock: Pick<Clock, 'monotonicMs'> = systemClock) {
    this.#output = output;
    this.#clock = clock;
    this.#startMs = clock.monotonicMs();
  }

  /** Prints a permanent line, with the time since the start. */
  print(text: string): void {
    this.clear();
    this.#output.write(`[${timeText(this.#elapsedMs).padStart(6)}] ${text}\n`);
  }

  /**
   * Shows that `done` of `total` items are done, and estimates the time left. Most calls print nothing, so it may be
   * called for every item.
   */
  update(what: string, done: number, total: number): void {
    const elapsedMs = this.#elapsedMs;
    if (elapsedMs < this.#nextUpdateMs) return;
    const left = done === 0 ? '' : `, about ${timeText((elapsedMs * (total - done)) / done)} left`;
    this.show(`${what}: ${done} of ${total}${left}`, done / Math.max(total, 1));
  }

  /** Like `update`, for a caller that has its own text and estimate. `share` is from 0 to 1. */
  show(text: string, share: number): void {
    const elapsedMs = this.#elapsedMs;
    if (elapsedMs < this.#nextUpdateMs) return;
    const { isTTY = false, columns = 80 } = this.#output;
    this.#nextUpdateMs = elapsedMs + (isTTY ? TERMINAL_UPDATE_MS : LOG_UPDATE_MS);
    if (isTTY) {
      const bar = '#'.repeat(BAR_WIDTH * share).padEnd(BAR_WIDTH, '-');
      // Shorten the line to the terminal's width, because a line that wraps cannot be redrawn.
      this.#output.write(CLEAR_LINE + `[${bar}] ${text}`.slice(0, columns - 1));
      this.#isDrawn = true;
    } else this.print(text);
  }

  /** Erases the progress line. Call this before printing anything else, and when the work has ended. */
  clear(): void {
    if (this.#isDrawn) this.#output.write(CLEAR_LINE);
    this.#isDrawn = false;
  }

  get #elapsedMs(): number {
    return this.#clock.monotonicMs() - this.#startMs;
  }
}

/** Returns MINUTES:SECONDS. */
function timeText(ms: number): string {
  const seconds = Math.round(ms / 1000);
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
}
