/** The interface for the client side of SASL mechanisms. Source: javax.security.sasl.SaslClient. */

/** Authenticates connections to a server, as one user. */
export interface SaslClient {
  /** As in `sasl.mechanism`. */
  readonly mechanism: string;
  /** Begins the authentication of a connection to `host`. */
  begin(host: string, port?: number): SaslClientExchange;
}

/**
 * One authentication on one connection. It computes the client's SASL token in response to each token from the broker.
 */
export interface SaslClientExchange {
  /**
   * Returns the next token for the server, or undefined if nothing is left to send. `challenge` is the server's last
   * token; empty at first.
   *
   * @throws KafkaError if there are no credentials, or if the server has not proved its identity.
   */
  respond(challenge: Uint8Array): Promise<Uint8Array | undefined>;
  /** Called if the server rejects a token or does not respond to it. */
  onFailed?(error: Error): void;
}
