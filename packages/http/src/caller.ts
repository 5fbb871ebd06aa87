import { ANONYMOUS, type Principal } from '@skarab/security';

/** The sender of a request. */
export interface Caller {
  readonly principal: Principal;
  /** With which a service can act at the broker on behalf of the caller. They are secret. */
  readonly credentials?: CallerCredentials;
  /** Of its token or certificate. A service ends the streams of the caller at this time. */
  readonly expiresAtMs?: number;
  /** Returns true once its user was removed or got another password, or the key of its token was withdrawn. A service then ends its streams. */
  readonly isRevoked?: (() => boolean) | undefined;
}

export type CallerCredentials =
  | { readonly kind: 'password'; readonly username: string; readonly password: string }
  | { readonly kind: 'token'; readonly token: string };

/** Unless the server authenticates its clients. */
export const ANONYMOUS_CALLER: Caller = { principal: ANONYMOUS };
