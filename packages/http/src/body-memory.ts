/**
 * Limits the memory for the bodies of all requests in progress that are read as a whole.
 *
 * Any client may use all of it while no other needs it. When it runs out, the client that has the most loses an unfinished body, if that makes room for
 * a client or a body that needs much less.
 */
import { HttpError } from './http-error.ts';

export interface Body {
  /** The caller or its network. */
  readonly owner: string;
  /** As the request has announced it; 0 if it has not. */
  readonly expectedBytes: number;
  /** Whether its client has yet to send some of it. */
  readonly isUnfinished: () => boolean;
  /** Ends its request. */
  readonly abort: () => void;
}

interface Share {
  bytes: number;
  readonly bodies: Map<Body, number>;
}

/** Clients and bodies of a similar size don't displace each other, or none would be finished during an overload. */
const DISPLACING_RATIO = 2;

export class BodyMemory {
  #leftBytes: number;
  /** By owner. */
  readonly #shares = new Map<string, Share>();

  constructor(maxBytes: number) {
    this.#leftBytes = maxBytes;
  }

  /** Errors: HttpError 503. */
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
