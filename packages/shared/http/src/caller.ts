import { ANONYMOUS, type Principal } from '@skarab/security';

/** The sender of a request. */
export interface Caller {
  readonly principal: Principal;
  /**
   * The caller's password or token. A service can use it to access the broker on the caller's behalf. Keep it secret.
   */
  readonly credentials?: CallerCredentials;
  /**
   * When the caller's token or certificate expires, in ms since the epoch. A service closes the caller's streams at
   * that time.
   */
  readonly expiresAtMs?: number;
  /**
   * Returns true once the user is removed or has a new password, or the token's signing key is withdrawn. A service
   * then ends the caller's streams.
   */
  readonly isRevoked?: (() => boolean) | undefined;
}

/** The secret with which a caller has authenticated. */
export type CallerCredentials =
  | { readonly kind: 'password'; readonly username: string; readonly password: string }
  /** `latest` is set if the service refreshes the caller's token itself. It resolves with the current token. */
  | { readonly kind: 'token'; readonly token: string; readonly latest?: () => Promise<string> };

/** The caller of every request that is not authenticated. */
export const ANONYMOUS_CALLER: Caller = { principal: ANONYMOUS };
