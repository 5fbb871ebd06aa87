/**
 * The identity of a client or broker. Source: org.apache.kafka.common.security.auth.KafkaPrincipal.
 */

/** A principal, which is written as `User:alice`. */
export interface Principal {
  readonly type: string;
  readonly name: string;
  /**
   * Set if the client authenticated with a delegation token. Such a client is not allowed to request further tokens
   * (KIP-48).
   */
  readonly isTokenAuthenticated?: true;
}

/** The only type of principal that Kafka itself creates. */
export const USER_TYPE = 'User';

/** The principal of unauthenticated clients. */
export const ANONYMOUS: Principal = { type: USER_TYPE, name: 'ANONYMOUS' };

/**
 * Returns whether a principal is ANONYMOUS. It compares by value, because the principal may be a copy from another
 * thread, from an Envelope request or from the metadata.
 */
export function isAnonymous({ type, name }: Principal): boolean {
  return type === ANONYMOUS.type && name === ANONYMOUS.name;
}

/** Returns the form `User:alice`. */
export function formatPrincipal(principal: Principal): string {
  return `${principal.type}:${principal.name}`;
}

/** Parses the form `User:alice`; undefined if there is no colon. Source: SecurityUtils.parseKafkaPrincipal. */
export function parsePrincipal(text: string): Principal | undefined {
  const colon = text.indexOf(':');
  return colon === -1 ? undefined : { type: text.slice(0, colon), name: text.slice(colon + 1) };
}
