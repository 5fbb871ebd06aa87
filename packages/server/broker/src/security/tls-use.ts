/** The interface that a node's TLS listeners and outgoing TLS connections share. */
import type { BrokerConfig } from '@skarab/config';

/** A listener, or the outgoing connections to a listener, configured by that listener's `ssl.*` settings. */
export interface TlsUse {
  readonly listener: string;
  /**
   * The earliest expiry time of the certificates that this node presents; undefined if another `TlsUse` presents the
   * same certificates.
   */
  readonly validUntilMs?: number;
  /**
   * Reads keys and certificates. Returns a function that applies them to new connections.
   *
   * @throws ConfigError if they cannot be used.
   */
  prepare(next: BrokerConfig): () => void;
}
