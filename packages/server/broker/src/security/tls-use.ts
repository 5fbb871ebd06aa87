/** The interface that a node's TLS listeners and outgoing TLS connections share. */
import type { BrokerConfig } from '@skarab/config';

/**
 * One user of TLS: either a listener of this node, or this node's connections to a listener of other nodes. Both are
 * configured by the listener's `ssl.*` settings.
 */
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
