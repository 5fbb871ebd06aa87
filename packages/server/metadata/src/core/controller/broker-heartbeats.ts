/**
 * The active controller's in-memory state about brokers: last contact, applied metadata offset, and controlled
 * shutdown. This state is lost when the controller loses the leadership, and the next controller rebuilds it from the
 * next heartbeats.
 *
 * Source: org.apache.kafka.controller.BrokerHeartbeatManager, BrokerHeartbeatTracker.
 */
import { assert } from '@skarab/base';
import type { BrokerHeartbeatRequest } from '@skarab/protocol';
import { toNumber } from '../int64.ts';

/** The state that a heartbeat response assigns to a broker. */
export type BrokerControlState = 'FENCED' | 'UNFENCED' | 'CONTROLLED_SHUTDOWN' | 'SHUTDOWN_NOW';

interface HeartbeatState {
  fenced: boolean;
  /** The last metadata offset that the broker reported. */
  metadataOffset: number;
  /**
   * The metadata offset that all active brokers must have applied before this broker may stop; -1 if this broker is not
   * shutting down.
   */
  controlledShutdownOffset: number;
}

export interface BrokerIdAndEpoch {
  readonly id: number;
  readonly epoch: number;
}

interface Session extends BrokerIdAndEpoch {
  /**
   * The time of the first heartbeat. Undefined for a session that the controller started without a heartbeat when it
   * became active.
   */
  readonly firstContactMs?: number;
  lastContactMs: number;
  /**
   * True if this controller has received a heartbeat in this session, and `suspect` has not been called since.
   * When a controller becomes active, it starts sessions without a heartbeat. Those sessions are unconfirmed at first.
   */
  isConfirmed: boolean;
}

/** Tracks the heartbeats of all brokers. All times are milliseconds on a monotonic clock. */
export class BrokerHeartbeats {
  readonly #sessionTimeoutMs: number;
  readonly #brokers = new Map<number, HeartbeatState>();
  /**
   * The sessions by `id:epoch`, so that a late heartbeat of an old incarnation doesn't extend the session of the new
   * one.
   */
  readonly #sessions = new Map<string, Session>();

  constructor(sessionTimeoutMs: number) {
    this.#sessionTimeoutMs = sessionTimeoutMs;
  }

  /** Records a heartbeat from the broker with this ID and broker epoch. */
  track(broker: BrokerIdAndEpoch, nowMs: number): void {
    const key = `${broker.id}:${broker.epoch}`;
    const session = this.#sessions.get(key);
    if (session === undefined) {
      this.#sessions.set(key, { ...broker, firstContactMs: nowMs, lastContactMs: nowMs, isConfirmed: true });
      return;
    }
    session.lastContactMs = nowMs;
    session.isConfirmed = true;
  }

  /**
   * Starts a session for a broker incarnation without a heartbeat. The broker is assumed to be alive, because the
   * previous controller had not fenced it.
   */
  assumeAlive(broker: BrokerIdAndEpoch, nowMs: number): void {
    this.#sessions.set(`${broker.id}:${broker.epoch}`, { ...broker, lastContactMs: nowMs, isConfirmed: false });
  }

  /**
   * Marks the broker's session as unconfirmed, because its process may have ended. The session continues, but a new
   * process that has the same log directories may now register without waiting for the session to expire.
   */
  suspect(broker: BrokerIdAndEpoch): void {
    const session = this.#sessions.get(`${broker.id}:${broker.epoch}`);
    if (session !== undefined) session.isConfirmed = false;
  }

  /** The broker incarnations whose session has not been confirmed by a heartbeat. */
  get unconfirmed(): readonly BrokerIdAndEpoch[] {
    return [...this.#sessions.values()].filter(({ isConfirmed }) => !isConfirmed);
  }

  /**
   * Whether this controller has received a heartbeat from this broker incarnation, and `suspect` has not been called
   * since.
   */
  isConfirmed(broker: BrokerIdAndEpoch): boolean {
    return this.#sessions.get(`${broker.id}:${broker.epoch}`)?.isConfirmed === true;
  }

  /** Returns the time of the last heartbeat, or undefined if the broker has no session. */
  lastContactMs(broker: BrokerIdAndEpoch): number | undefined {
    return this.#sessions.get(`${broker.id}:${broker.epoch}`)?.lastContactMs;
  }

  /** Returns the IDs of the brokers whose session began after `timeMs`. */
  joinedAfter(timeMs: number): Set<number> {
    const sessions = [...this.#sessions.values()];
    return new Set(sessions.filter(({ firstContactMs = timeMs }) => firstContactMs > timeMs).map(({ id }) => id));
  }

  /**
   * Expires the session of an incarnation immediately. If the broker is still alive, its next heartbeat unfences it.
   */
  endSession(broker: BrokerIdAndEpoch): void {
    const session = this.#sessions.get(`${broker.id}:${broker.epoch}`);
    if (session !== undefined) session.lastContactMs = Number.NEGATIVE_INFINITY;
  }

  /** Whether the session of the incarnation has not expired. */
  hasValidSession(broker: BrokerIdAndEpoch, nowMs: number): boolean {
    const session = this.#sessions.get(`${broker.id}:${broker.epoch}`);
    return session !== undefined && !this.#isExpired(session, nowMs);
  }

  /** Removes and returns one incarnation with an expired session. */
  takeExpired(nowMs: number): BrokerIdAndEpoch | undefined {
    for (const [key, session] of this.#sessions) {
      if (!this.#isExpired(session, nowMs)) continue;
      this.#sessions.delete(key);
      return { id: session.id, epoch: session.epoch };
    }
    return undefined;
  }

  #isExpired(session: Session, nowMs: number): boolean {
    return session.lastContactMs + this.#sessionTimeoutMs < nowMs;
  }

  /** Starts tracking a broker, or updates whether it is fenced. Call this after its registration has changed. */
  register(id: number, fenced: boolean): void {
    const broker = this.#brokers.get(id);
    if (broker === undefined) this.#brokers.set(id, { fenced, metadataOffset: -1, controlledShutdownOffset: -1 });
    else this.touch(id, fenced, broker.fenced === fenced ? -1 : broker.metadataOffset);
  }

  /**
   * Records the state that a broker has reported. Fencing a broker ends its controlled shutdown, so the response to its
   * next heartbeat lets it stop immediately.
   */
  touch(id: number, fenced: boolean, metadataOffset: number): void {
    const broker = this.#get(id);
    broker.fenced = fenced;
    broker.metadataOffset = metadataOffset;
    if (fenced) broker.controlledShutdownOffset = -1;
  }

  fence(id: number): void {
    const broker = this.#brokers.get(id);
    if (broker !== undefined) broker.fenced = true;
  }

  remove(id: number): void {
    this.#brokers.delete(id);
  }

  /**
   * Sets the offset that all active brokers must apply before the broker may stop. Only the first call has an effect.
   */
  setControlledShutdownOffset(id: number, offset: number): void {
    const broker = this.#get(id);
    assert(!broker.fenced, 'a fenced broker cannot be in controlled shutdown');
    if (broker.controlledShutdownOffset < 0) broker.controlledShutdownOffset = offset;
  }

  /** Returns the brokers that are not shutting down. */
  *usable(): Generator<{ readonly id: number; readonly fenced: boolean }> {
    for (const [id, broker] of this.#brokers) {
      if (broker.controlledShutdownOffset < 0) yield { id, fenced: broker.fenced };
    }
  }

  /** Returns the broker's states before and after a heartbeat. */
  nextState(
    request: BrokerHeartbeatRequest,
    registrationOffset: number,
    hasLeaderships: boolean,
  ): { readonly current: BrokerControlState; readonly next: BrokerControlState } {
    const broker = this.#get(request.brokerId);
    if (broker.controlledShutdownOffset >= 0) {
      const mayStop = !hasLeaderships && broker.controlledShutdownOffset <= this.#lowestActiveOffset();
      return { current: 'CONTROLLED_SHUTDOWN', next: mayStop ? 'SHUTDOWN_NOW' : 'CONTROLLED_SHUTDOWN' };
    }
    if (broker.fenced) return { current: 'FENCED', next: nextOfFenced(request, registrationOffset) };
    return { current: 'UNFENCED', next: nextOfUnfenced(request, hasLeaderships) };
  }

  #lowestActiveOffset(): number {
    let lowest = Number.MAX_SAFE_INTEGER;
    for (const broker of this.#brokers.values()) {
      const active = !broker.fenced && broker.controlledShutdownOffset < 0;
      if (active && broker.metadataOffset < lowest) lowest = broker.metadataOffset;
    }
    return lowest;
  }

  #get(id: number): HeartbeatState {
    const broker = this.#brokers.get(id);
    assert(broker !== undefined, `broker ${id} is not registered`);
    return broker;
  }
}

function nextOfFenced(request: BrokerHeartbeatRequest, registrationOffset: number): BrokerControlState {
  if (request.wantShutDown) return 'SHUTDOWN_NOW';
  const isCaughtUp = toNumber(request.currentMetadataOffset) >= registrationOffset;
  return !request.wantFence && isCaughtUp ? 'UNFENCED' : 'FENCED';
}

function nextOfUnfenced(request: BrokerHeartbeatRequest, hasLeaderships: boolean): BrokerControlState {
  if (request.wantFence) return request.wantShutDown ? 'SHUTDOWN_NOW' : 'FENCED';
  if (!request.wantShutDown) return 'UNFENCED';
  return hasLeaderships ? 'CONTROLLED_SHUTDOWN' : 'SHUTDOWN_NOW';
}
