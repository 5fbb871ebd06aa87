/**
 * One direction of a connection: delivers bytes in order, immediately or under bad conditions.
 */
import { type Clock, systemClock, type Timer } from '@skarab/base';

export interface LineConditions {
  /** Whether delivery is suspended. As with TCP, the bytes that were sent meanwhile arrive later. */
  readonly isSilent: boolean;
  readonly latencyMs: number;
  /** The speed limit of the connection, or `Infinity` for no limit. */
  readonly bytesPerSecond: number;
}

export const GOOD_CONDITIONS: LineConditions = {
  isSilent: false,
  latencyMs: 0,
  bytesPerSecond: Number.POSITIVE_INFINITY,
};

interface Delivery {
  readonly atMs: number;
  readonly deliver: () => void;
}

export class Line {
  readonly #clock: Clock;
  #conditions = GOOD_CONDITIONS;
  #inFlight: Delivery[] = [];
  #timer: Timer | undefined;

  constructor(clock: Clock = systemClock) {
    this.#clock = clock;
  }

  /** True if the next bytes are delivered immediately. */
  get isClear(): boolean {
    return this.#conditions === GOOD_CONDITIONS && this.#inFlight.length === 0;
  }

  /** Sends this number of bytes, and calls `deliver` when they have arrived. */
  send(bytes: number, deliver: () => void): void {
    if (this.isClear) {
      deliver();
      return;
    }
    const { latencyMs, bytesPerSecond } = this.#conditions;
    const startMs = Math.max(this.#clock.monotonicMs() + latencyMs, this.#inFlight.at(-1)?.atMs ?? 0);
    this.#inFlight.push({ atMs: startMs + (bytes * 1000) / bytesPerSecond, deliver });
    this.#deliver();
  }

  /**
   * Changes the conditions for the bytes that are sent from now on. Passing `GOOD_CONDITIONS` also delivers all bytes
   * in flight.
   */
  change(conditions: LineConditions): void {
    this.#conditions = conditions;
    if (conditions === GOOD_CONDITIONS) this.#inFlight = this.#inFlight.map(({ deliver }) => ({ atMs: 0, deliver }));
    this.#deliver();
  }

  /** Drops everything in flight. */
  close(): void {
    this.#timer?.cancel();
    this.#inFlight = [];
  }

  #deliver(): void {
    this.#timer?.cancel();
    for (let next = this.#inFlight[0]; next !== undefined && !this.#conditions.isSilent; next = this.#inFlight[0]) {
      const waitMs = next.atMs - this.#clock.monotonicMs();
      if (waitMs > 0) {
        this.#timer = this.#clock.after(waitMs, () => this.#deliver());
        return;
      }
      this.#inFlight.shift();
      next.deliver();
    }
  }
}
