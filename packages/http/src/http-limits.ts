/** What a server accepts from its clients. */
export interface HttpLimits {
  /** Time limit for receiving the headers; the response is then 408. */
  readonly headersMs: number;
  /** Time limit for receiving a body that is read as a whole; the response is then 408. */
  readonly requestMs: number;
  /** The response to a request with larger headers is 431. */
  readonly maxHeaderBytes: number;
  /** The response to a request with a larger body is 413. */
  readonly maxBodyBytes: number;
  /** Of a message on a WebSocket, which is closed after a larger one. Default: `maxBodyBytes`. */
  readonly maxMessageBytes?: number;
  /** Of the bodies of all requests in progress, unless they are read as a stream. The response to more is 503. Public routes have a quarter of this for themselves. */
  readonly maxTotalBodyBytes: number;
  /** A further connection replaces one of a stranger or of an address with far more, or is closed immediately. */
  readonly maxConnections: number;
  /** Further connections of an IPv4 address or an IPv6 network are closed immediately. */
  readonly maxConnectionsPerAddress: number;
  /** A connection is closed if its client takes nothing of a response for this time. */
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
