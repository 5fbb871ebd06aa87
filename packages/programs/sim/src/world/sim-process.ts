/**
 * One run of a service's process, with its clock and its connections. It can be frozen and killed, even in the middle
 * of an event loop iteration.
 *
 * An event is one of three things: a timer fires, the process writes to a connection, or something arrives on a
 * connection.
 */
import type { Clock } from '@skarab/base';
import { ProcessClock } from '@skarab/broker/testing';
import type { Address, Dialer, SocketChannel, SocketEvents } from '@skarab/connections';
import { Changes } from './changes.ts';
import type { SimNetwork } from './network.ts';

/** A moment just before or after a process changes something outside itself. */
export interface Step {
  /** Names the change, such as `Produce of CLIENT_ID`. */
  readonly change: string;
  readonly isDone: boolean;
  /** The broker's port, if the change is a request to a broker. */
  readonly port?: number;
}

/** Each callback may kill or freeze the process, or kill a broker. */
export interface ProcessWatcher {
  onEvent(process: SimProcess): void;
  onStep(process: SimProcess, step: Step): void;
}

export class SimProcess {
  /** Identifies the machine on the network. */
  readonly id: number;
  readonly clock: Clock;
  readonly dialer: Dialer = { dial: (address, events) => this.#dial(address, events) };
  readonly #network: SimNetwork;
  readonly #timers: ProcessClock;
  readonly #watcher: ProcessWatcher;
  /** The events that are queued for a frozen process, in order. Undefined once the process has caught up. */
  #held: (() => void)[] | undefined;
  #isFrozen = false;
  #isAlive = true;

  constructor(network: SimNetwork, id: number, watcher: ProcessWatcher) {
    const timers = new ProcessClock(network.clock);
    this.id = id;
    this.#network = network;
    this.#timers = timers;
    this.#watcher = watcher;

    this.clock = {
      nowMs: () => timers.nowMs(),
      monotonicMs: () => timers.monotonicMs(),
      soon: (callback) => timers.soon(() => this.#whenAwake(callback)),
      after: (delayMs, callback) => {
        let due: (() => void) | undefined = callback;
        const timer = timers.after(delayMs, () => this.#event(() => due?.()));
        const cancel = (): void => {
          due = undefined;
          timer.cancel();
        };
        return { cancel };
      },
    };
  }

  /**
   * Whether the process is alive. The promises of a dead process still settle until the end of the event loop
   * iteration, so code with external effects must check this first.
   */
  get isAlive(): boolean {
    return this.#isAlive;
  }

  get isFrozen(): boolean {
    return this.#isFrozen;
  }

  /** Kills the process. What it has already sent still arrives. */
  kill(): void {
    if (!this.#isAlive) return;
    this.#isAlive = false;
    this.#timers.kill();
    this.#network.kill(this.id);
  }

  /**
   * Suspends the process like SIGSTOP. Anything that it writes in the rest of this event loop iteration is sent only
   * after `thaw`.
   */
  freeze(): void {
    this.#isFrozen = true;
    this.#held ??= [];
  }

  /** Resumes the process. Each queued event gets its own turn of the event loop. */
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

  /** Reports a step to the watcher, which may kill or freeze the process. */
  takeStep(step: Step): void {
    if (this.#isAlive) this.#watcher.onStep(this, step);
  }

  #event(event: () => void): void {
    if (this.#isAlive) this.#watcher.onEvent(this);
    this.#whenAwake(event);
  }

  #whenAwake(event: () => void): void {
    if (!this.#isAlive) return;
    if (this.#held === undefined) event();
    else this.#held.push(event);
  }

  #dial(address: Address, events: SocketEvents): SocketChannel {
    if (!this.#isAlive) return { write: () => {}, close: () => {} };
    let isClosed = false;
    const { port } = address;
    const changes = new Changes();

    const wire = this.#network.createDialer(this.id).dial(address, {
      onOpen: () => this.#event(() => isClosed || events.onOpen()),
      onBytes: (bytes, length) => {
        const listener = this.#network.listenerAt(port);
        for (const change of changes.inResponses(bytes)) this.takeStep({ change, isDone: true, port });
        // Drop the response if the broker has died at this step. The broker has then made the change, but its response
        // is lost.
        if (this.#network.listenerAt(port) !== listener) return;
        this.#event(() => isClosed || events.onBytes(bytes, length));
      },
      onClosed: (...cause) => isClosed || this.#event(() => isClosed || onClosed(...cause)),
    });

    const onClosed: SocketEvents['onClosed'] = (...cause) => {
      isClosed = true;
      events.onClosed(...cause);
    };

    return {
      write: (chunks, onWritten) => {
        for (const change of changes.inRequests(chunks)) this.takeStep({ change, isDone: false, port });
        this.#whenAwake(() => {
          wire.write(chunks, onWritten);
          this.#watcher.onEvent(this);
        });
      },
      close: () => {
        if (isClosed) return;
        isClosed = true;
        this.#whenAwake(() => wire.close());
        events.onClosed('closed by this side');
      },
    };
  }
}
