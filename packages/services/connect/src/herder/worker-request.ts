/** The requests that workers send to their leader, and their signatures. Source: KIP-507. */
import { Buffer } from 'node:buffer';
import { crypto } from '@skarab/base';
import type { SessionKey } from '../core/config-records.ts';
import { ConnectError } from '../core/connect-error.ts';

/** A request of a worker to its leader. */
export interface WorkerRequest {
  /** `tasks` stores a connector's task configurations. `fence` fences the zombie tasks of its previous generation. */
  readonly kind: 'tasks' | 'fence';
  /** The name of the connector. */
  readonly connector: string;
  /** For `tasks`, the task configurations as JSON. For `fence`, it is empty. */
  readonly body: Uint8Array;
  /** The Base64 HMAC of the body, computed with the session key. */
  readonly signature: { readonly algorithm: string; readonly value: string } | undefined;
}

/**
 * Delivers a request to `herder.onWorkerRequest` on the worker with this URL, and resolves or rejects as that call
 * does. Every error is retried, except a `ConnectError` with the status 400 or 413.
 */
export type LeaderPort = (leaderUrl: string, request: WorkerRequest) => Promise<void>;

const hashOf = (algorithm: string): string => algorithm.replace(/^Hmac/i, '').toLowerCase();

const hmac = (algorithm: string, { key }: SessionKey, body: Uint8Array): Buffer =>
  crypto().createHmac(hashOf(algorithm), Buffer.from(key, 'base64')).update(body).digest();

export function sign(body: Uint8Array, algorithm: string, key: SessionKey | undefined): WorkerRequest['signature'] {
  return key && { algorithm, value: hmac(algorithm, key, body).toString('base64') };
}

/**
 * Checks that a request has a signature.
 *
 * @throws ConnectError 400.
 */
export function requireSignature(signature: WorkerRequest['signature']): asserts signature {
  if (signature === undefined) throw new ConnectError(400, 'Internal request missing required signature');
}

/**
 * Verifies a request's signature against the session key and the accepted algorithms.
 *
 * @throws ConnectError
 */
export function checkSignature(
  { body, signature }: WorkerRequest,
  accepted: readonly string[],
  key: SessionKey | undefined,
): void {
  requireSignature(signature);
  if (!accepted.includes(signature.algorithm))
    throw new ConnectError(
      400,
      `This worker accepts only signatures by ${accepted.join(', ')}. Check inter.worker.verification.algorithms.`,
    );

  if (key === undefined) {
    const message =
      'This worker is still starting up and has not been able to read a session key from the config topic yet';
    throw new ConnectError(503, message, { retriable: true });
  }

  const given = Buffer.from(signature.value, 'base64');
  const expected = hmac(signature.algorithm, key, body);
  // The error is retriable, because the session key may have just been rotated.
  if (given.length !== expected.length || !crypto().timingSafeEqual(given, expected))
    throw new ConnectError(403, 'Internal request contained invalid signature.', { retriable: true });
}
