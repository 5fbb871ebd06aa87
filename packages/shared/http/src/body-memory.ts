/**
 * Limits the total memory of the request bodies that are buffered for handlers.
 *
 * One client may use all of the memory while no other client needs it. When the memory runs out, the server can make
 * room by aborting an unfinished body of the client that uses the most memory. See `DISPLACING_RATIO` for when it does
 * so.
 */
import { HttpError } from './http-error.ts';

export interface Body {
  /** The client to which the memory is charged: the caller's principal, or the network of an anonymous caller. */
  readonly owner: string;
  /** The value of Content-Length, or 0 if the request has none. */
  readonly expectedBytes: number;
  /** Returns whether the client has yet to send part of the body. */
  readonly isUnfinished: () => boolean;
  /** Aborts the request. */
  readonly abort: () => void;
}

interface Share {
  bytes: number;
  readonly bodies: Map<Body, number>;
}

/**
 * A body is aborted to make room for another body only if the aborted body, or its client, needs this many times as
 * much memory as the other. Without this margin, bodies would keep aborting each other during an overload, and none
 * would finish.
 */
const DISPLACING_RATIO = 2;

export class BodyMemory {
  #leftBytes: number;
  /** The memory in use, by owner. */
  readonly #shares = new Map<string, Share>();

  constructor(maxBytes: number) {
    this.#leftBytes = maxBytes;
  }

  /**
   * Reserves `bytes` more for a body, and may abort other bodies to make room.
   *
   * @throws HttpError 503 if there is no room.
   */
  take(body: Body, bytes: number): void {
    while (bytes > this.#leftBytes) {
      const displaced = this.#displacedBy(body, bytes);
      if (displaced === undefined)
        throw new HttpError(503, 'too many large requests at once', { 'retry-after': '1', connection: 'close' });
      this.release(displaced);
      displaced.abort();
    }
    const share = this.#shares.get(body.owner) ?? { bytes: 0, bodies: new Map<Body, number>() };
    this.#shares.set(body.owner, share);
    share.bodies.set(body, (share.bodies.get(body) ?? 0) + bytes);
    share.bytes += bytes;
    this.#leftBytes -= bytes;
  }

  /** Frees all memory of a body. Further calls have no effect. */
  release(body: Body): void {
    const share = this.#shares.get(body.owner);
    const bytes = share?.bodies.get(body);
    if (share === undefined || bytes === undefined) return;
    share.bodies.delete(body);
    share.bytes -= bytes;
    this.#leftBytes += bytes;
    if (share.bodies.size === 0) this.#shares.delete(body.owner);
  }

  #displacedBy(body: Body, bytes: number): Body | undefined {
    const own = this.#shares.get(body.owner);
    let largest = own;
    for (const share of this.#shares.values()) if (share.bytes > (largest?.bytes ?? 0)) largest = share;
    if (largest === undefined) return undefined;
    const neededBytes = Math.max(body.expectedBytes, (own?.bodies.get(body) ?? 0) + bytes);
    const isUnfair = largest !== own && largest.bytes > DISPLACING_RATIO * ((own?.bytes ?? 0) + neededBytes);
    let displaced: Body | undefined;
    let mostBytes = isUnfair ? 0 : DISPLACING_RATIO * neededBytes;
    for (const [other, size] of largest.bodies)
      if (size > mostBytes && other.isUnfinished()) [displaced, mostBytes] = [other, size];
    return displaced;
  }
}
