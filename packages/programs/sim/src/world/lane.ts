/**
 * One direction of a connection. Like TCP, it delivers bytes in order. Packet loss causes a delay, and bytes on a
 * blocked link arrive once it is restored.
 */
import type { Clock, Random } from '@skarab/base';

export interface NetworkConditions {
  readonly maxLatencyMs: number;
  /** Probability of a packet loss, and the delay until the retransmission. */
  readonly lossShare: number;
  readonly retransmitMs: number;
}

export interface Link {
  readonly isBlocked: () => boolean;
  readonly isPaused: () => boolean;
}

export class Lane {
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #conditions: () => NetworkConditions;
  readonly #link: Link;
  /** Deliveries that wait for a blocked link or a paused process, in order. */
  #held: (() => void)[] = [];
  #lastArrivalMs = 0;

  constructor(clock: Clock, random: Random, conditions: () => NetworkConditions, link: Link) {
    this.#clock = clock;
    this.#random = random;
    this.#conditions = conditions;
    this.#link = link;
  }

  /** Calls `arrive` on delivery. */
  send(arrive: () => void): void {
    const now = this.#clock.monotonicMs();
    this.#lastArrivalMs = Math.max(this.#lastArrivalMs, now + this.#latencyMs());
    this.#clock.after(this.#lastArrivalMs - now, () => this.#arrive(arrive));
  }

  get isHolding(): boolean {
    return this.#held.length > 0;
  }

  /** Called when the link is restored or the process resumes: delivers everything that was waiting. */
  release(): void {
    const held = this.#held;
    this.#held = [];
    for (const arrive of held) this.#arrive(arrive);
  }

  #arrive(arrive: () => void): void {
    if (this.#held.length > 0 || this.#link.isBlocked() || this.#link.isPaused()) this.#held.push(arrive);
    else arrive();
  }

  #latencyMs(): number {
    const { maxLatencyMs, lossShare, retransmitMs } = this.#conditions();
    const isLost = this.#random.next() < lossShare;
    return this.#random.next() * maxLatencyMs + (isLost ? retransmitMs : 0);
  }
}
