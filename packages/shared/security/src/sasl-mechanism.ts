/** The interface for the server side of SASL mechanisms. Source: javax.security.sasl.SaslServer. */
import type { Principal } from './principal.ts';

export interface SaslMechanism {
  /** `connections.max.reauth.ms`: the maximum time for which an authentication is valid; 0 for no limit. */
  readonly maxReauthMs: number;
  /** Begins the exchange of one client. */
  begin(): SaslExchange;
}

/** The tokens that one client and this server exchange until the client has authenticated. */
export interface SaslExchange {
  /**
   * Evaluates the client's next token. Calls `onEvaluated` exactly once, synchronously or later; `token` is valid until
   * then.
   */
  evaluate(token: Uint8Array, onEvaluated: (result: SaslResult) => void): void;
}

export type SaslResult =
  /** The client must respond to this token. */
  | { readonly state: 'challenge'; readonly token: Uint8Array }
  /** `lifetimeMs`: how long the client's credentials remain valid, if they expire. */
  | {
      readonly state: 'complete';
      readonly token: Uint8Array;
      readonly principal: Principal;
      readonly lifetimeMs?: number;
      /** Returns true once the credentials have been revoked. It is called for each request. */
      readonly isRevoked?: () => boolean;
    }
  /**
   * `message` is sent to the client, so it must not reveal whether the user exists. Default: Kafka's text for invalid
   * credentials.
   */
  | { readonly state: 'failed'; readonly message?: string };
