/**
 * The simulated network: connections between processes, over links that can be blocked in one or both directions.
 *
 * The bytes of a connection arrive in order; different connections have different delays. When a blocked link is
 * restored, its connections either deliver their pending bytes or are reset. The peers of a dead process are notified
 * as soon as they can be reached.
 */
import { type Clock, type Random, TransportError } from '@skarab/base';
import { type BoundPort, MemoryListener } from '@skarab/broker/testing';
import type { Address, Dialer, SocketChannel, SocketEvents } from '@skarab/connections';
import type { ListenerOptions, ServerListener } from '@skarab/network';
import { SimDns } from './dns.ts';
import type { NetworkConditions } from './lane.ts';
import type { Trace } from './trace.ts';
import { Wire } from './wire.ts';

/** Probability that a connection survives a blocked link. */
const SURVIVAL_SHARE = 0.5;

export class SimNetwork {
  readonly clock: Clock;
  readonly random: Random;
  readonly trace: Trace;
  readonly dns: SimDns;
  conditions: NetworkConditions = { maxLatencyMs: 3, lossShare: 0.005, retransmitMs: 200 };
  readonly #listeners = new Map<number, { readonly listener: MemoryListener; readonly process: number }>();
  readonly #wires = new Set<Wire>();
  readonly #blocked = new Set<string>();
  readonly #paused = new Set<number>();

  constructor(clock: Clock, random: Random, trace: Trace, dnsCacheMs?: number) {
    this.dns = new SimDns(clock, dnsCacheMs);
    this.clock = clock;
    this.random = random;
    this.trace = trace;
  }

  /** Returns the dialer of a process. */
  createDialer(process: number): Dialer {
    return { dial: (address, events) => this.#dial(process, address, events) };
  }

  /** Returns the function with which a process creates its listeners. */
  listenerOf(process: number): (options: ListenerOptions) => ServerListener {
    return (options) => new MemoryListener(options, (listener, port) => this.#bind(process, listener, port));
  }

  /** Blocks one direction between two processes. */
  block(from: number, to: number): void {
    this.trace.add(this.clock.monotonicMs(), `block ${from} ${to}`);
    this.#blocked.add(`${from}>${to}`);
  }

  /** Blocks all links between two groups of processes. */
  split(these: readonly number[], those: readonly number[]): void {
    for (const a of these) {
      for (const b of those) {
        this.block(a, b);
        this.block(b, a);
      }
    }
  }

  /** Restores all links. */
  heal(): void {
    this.trace.add(this.clock.monotonicMs(), 'heal');
    this.#blocked.clear();
    for (const wire of [...this.#wires]) {
      if (!wire.isHolding) continue;
      if (this.random.next() < SURVIVAL_SHARE) wire.release();
      else wire.reset('connection reset');
    }
  }

  /** Resets all connections; new ones can be opened. */
  reset(): void {
    this.trace.add(this.clock.monotonicMs(), 'reset');
    for (const wire of [...this.#wires]) wire.reset('connection reset');
  }

  pause(process: number): void {
    this.#paused.add(process);
  }

  resume(process: number): void {
    this.#paused.delete(process);
    for (const wire of [...this.#wires]) if (wire.from === process || wire.to === process) wire.release();
  }

  /** Closes the listeners and connections of a dead process. Its peers are notified as soon as they can be reached. */
  kill(process: number): void {
    this.#paused.delete(process);
    for (const [port, bound] of this.#listeners) if (bound.process === process) this.#listeners.delete(port);
    for (const wire of [...this.#wires]) {
      if (wire.from === process) wire.endByClient(true);
      else if (wire.to === process) wire.endByServer(true);
    }
  }

  isBlocked(from: number, to: number): boolean {
    return this.#blocked.has(`${from}>${to}`);
  }

  isPaused(process: number): boolean {
    return this.#paused.has(process);
  }

  /** Returns the listener at a port, if any. */
  listenerAt(port: number): MemoryListener | undefined {
    return this.#listeners.get(port)?.listener;
  }

  forget(wire: Wire): void {
    this.#wires.delete(wire);
  }

  #dial(from: number, { host, port }: Address, events: SocketEvents): SocketChannel {
    if (this.dns.isStale(host)) return this.dns.dialStale(host, events);
    const wire = new Wire(this, { from, to: Math.floor(port / 10) - 2000, port }, events);
    this.#wires.add(wire);
    return wire;
  }

  #bind(process: number, listener: MemoryListener, port: number): BoundPort {
    if (this.#listeners.has(port)) throw new TransportError('LISTEN', `port ${port} is in use`);
    this.#listeners.set(port, { listener, process });
    const free = (): void => {
      if (this.#listeners.get(port)?.listener === listener) this.#listeners.delete(port);
    };
    return { port, free };
  }
}

/** Returns the port of a process's listener. The port encodes the process number. */
export function portOf(process: number, index: number): number {
  return (2000 + process) * 10 + index;
}
