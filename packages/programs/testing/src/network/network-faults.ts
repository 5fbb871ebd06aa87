/** The faults of the network between clients and brokers. Connections between brokers are not affected. */

/** Selects connections. All conditions must hold. An empty filter selects all clients of all brokers. */
export interface ClientFilter {
  /** The `client.id`, which the broker learns from the first request of a connection. */
  readonly clientId?: string;
  /** Only connections to this broker of a cluster. */
  readonly brokerId?: number;
}

/** Call `heal()` to end the fault, or declare it with `using`. */
export interface NetworkFault extends Disposable {
  /** Ends this fault. Other faults stay in effect. */
  heal(): void;
}

/**
 * Disturbs the network between clients and brokers. A fault affects all clients unless a filter selects some, and lasts
 * until it is healed.
 */
export interface NetworkFaults {
  /** Closes the open connections. A new connection is closed when it sends its first request. */
  cut(clients?: ClientFilter): NetworkFault;
  /**
   * Keeps connections open, but nothing arrives in either direction, as if a cable were unplugged. After healing,
   * everything arrives late.
   */
  silence(clients?: ClientFilter): NetworkFault;
  /** Delivers all bytes `latencyMs` later, in each direction. */
  delay(latencyMs: number, clients?: ClientFilter): NetworkFault;
  /** Limits the speed of each connection, in each direction. */
  limit(bytesPerSecond: number, clients?: ClientFilter): NetworkFault;
  /** Ends all faults. */
  heal(): void;
}
