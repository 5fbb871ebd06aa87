/** What the listeners and links of a node share when they use TLS. */
import type { BrokerConfig } from '@skarab/config';

/** One use of the `ssl.*` configurations of a listener. */
export interface TlsUse {
  readonly listener: string;
  /** When the first certificate that this node presents expires; undefined if another use has the same ones. */
  readonly validUntilMs?: number;
  /** Reads keys and certificates. Returns a function that applies them to new connections. Errors: ConfigError if they cannot be used. */
  prepare(next: BrokerConfig): () => void;
}
