/**
 * One life of a service's process, with its clock and its connections. It can be frozen and killed, also in the middle of a turn.
 *
 * A step is a timer that fires, bytes that the process has sent, or an event of a connection that it is about to receive.
 */
import type { Clock } from '@skarab/base';
import { ProcessClock } from '@skarab/broker/testing';
import type { Address, Conversation, ConversationEvents, Dialer } from '@skarab/connections';
import type { SimNetwork } from './network.ts';

export class SimProcess {
  /** Identifies the machine on the network. */
  readonly id: number;
  readonly clock: Clock;
  readonly dialer: Dialer = { dial: (address, events) => this.#dial(address, events) };
  readonly #network: SimNetwork;
  readonly #timers: ProcessClock;
  readonly #onStep: (process: SimProcess) => void;
  /** What has happened to a frozen process, in order. It is undefined once the process has caught up. */
  #held: (() => void)[] | undefined;
  #isFrozen = false;
  #isAlive = true;

  /** `onStep` may kill or freeze the process. */
  constructor(network: SimNetwork, id: number, onStep: (process: SimProcess) => void) {
    const timers = new ProcessClock(network.clock);
    this.id = id;
    this.#network = network;
    this.#timers = timers;
    this.#onStep = onStep;
    this.clock = {
      nowMs: () => timers.nowMs(),
      monotonicMs: () => timers.monotonicMs(),
      soon: (callback) => timers.soon(() => this.#whenAwake(callback)),
      after: (delayMs, callback) => {
        let due: (() => void) | undefined = callback;
        const timer = timers.after(delayMs, () => this.#step(() => due?.()));
        const cancel = (): void => {
          due = undefined;
          timer.cancel();
        };
        return { cancel };
      },
    };
  }

  /** The promises of a dead process still settle until the end of the turn, so whatever has an effect outside must ask this. */
  get isAlive(): boolean {
    return this.#isAlive;
  }

  get isFrozen(): boolean {
    return this.#isFrozen;
  }

  /** What the process has sent still arrives. */
  kill(): void {
    if (!this.#isAlive) return;
    this.#isAlive = false;
    this.#timers.kill();
    this.#network.kill(this.id);
  }

  /** Suspends the process like SIGSTOP. What it writes in the rest of the turn leaves only after `thaw`. */
  freeze(): void {
    this.#isFrozen = true;
    this.#held ??= [];
  }

  /** Each event that has waited gets a turn of its own. */
  thaw(): void {
    const held = this.#held;
    if (held === undefined || !this.#isFrozen) return;
    this.#isFrozen = false;
    const next = (): void => {
      if (this.#isFrozen) return;
      const event = held.shift();
      if (event === undefined) this.#held = undefined;
      else {
        event();
        this.#timers.after(0, next);
      }
    };
    this.#timers.after(0, next);
  }

  #step(event: () => void): void {
    if (this.#isAlive) this.#onStep(this);
    this.#whenAwake(event);
  }

  #whenAwake(event: () => void): void {
    if (!this.#isAlive) return;
    if (this.#held === undefined) event();
    else this.#held.push(event);
  }

  #dial(address: Address, events: ConversationEvents): Conversation {
    if (!this.#isAlive) return { write: () => {}, close: () => {} };
    let isClosed = false;
    const wire = this.#network.dialerOf(this.id).dial(address, {
      onOpen: () => this.#step(() => isClosed || events.onOpen()),
      onBytes: (...bytes) => this.#step(() => isClosed || events.onBytes(...bytes)),
      onClosed: (...cause) => isClosed || this.#step(() => isClosed || onClosed(...cause)),
    });
    const onClosed: ConversationEvents['onClosed'] = (...cause) => {
      isClosed = true;
      events.onClosed(...cause);
    };
    return {
      write: (chunks, onWritten) =>
        this.#whenAwake(() => {
          wire.write(chunks, onWritten);
          this.#onStep(this);
        }),
      close: () => {
        if (isClosed) return;
        isClosed = true;
        this.#whenAwake(() => wire.close());
        events.onClosed('closed by this side');
      },
    };
  }
}
