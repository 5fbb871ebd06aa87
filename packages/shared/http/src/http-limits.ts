/** The limits that a server imposes on its clients. */
export interface HttpLimits {
  /** The time limit for receiving the headers of a request. A slower request gets 408. */
  readonly headersMs: number;
  /** The time limit for receiving a body that is read as a whole. A slower request gets 408. */
  readonly requestMs: number;
  /** The maximum size of a request's headers. A request with larger headers gets 431. */
  readonly maxHeaderBytes: number;
  /** The maximum size of a request's body. A request with a larger body gets 413. */
  readonly maxBodyBytes: number;
  /** The largest message on a WebSocket. A larger message closes the connection. Default: `maxBodyBytes`. */
  readonly maxMessageBytes?: number;
  /**
   * The total size of all pending request bodies, except bodies read as streams. A request that does not fit gets 503.
   * Public routes have a separate pool of a quarter of this size.
   */
  readonly maxTotalBodyBytes: number;
  /**
   * The maximum number of connections. At the limit, a new connection replaces a connection on which no request has
   * been admitted, or a connection from an address that has far more connections. If no such connection exists, the new
   * connection is closed.
   */
  readonly maxConnections: number;
  /**
   * The maximum number of connections from one IPv4 address or IPv6 network. Further connections are closed
   * immediately.
   */
  readonly maxConnectionsPerAddress: number;
  /** A connection is closed if its client reads none of a response for this long. */
  readonly stallMs: number;
}

export const defaultHttpLimits: HttpLimits = {
  headersMs: 5_000,
  requestMs: 30_000,
  maxHeaderBytes: 16 << 10,
  maxBodyBytes: 1 << 20,
  maxTotalBodyBytes: 256 << 20,
  maxConnections: 1_000,
  maxConnectionsPerAddress: Number.POSITIVE_INFINITY,
  stallMs: 60_000,
};
