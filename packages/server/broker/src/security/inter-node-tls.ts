/**
 * Sets up TLS for this node's connections to other nodes. It uses this node's own `ssl.*` settings for the listener
 * that it connects to.
 */
import type { BrokerConfig } from '@skarab/config';
import { type ClientTls, type Dialer, tlsDialer } from '@skarab/connections';
import type { ClientTlsOptions } from '@skarab/network';
import { type FileReader, loadClientTls } from '@skarab/security';
import type { TlsUse } from './tls-use.ts';

export class InterNodeTls implements TlsUse {
  readonly dialer: Dialer = tlsDialer(() => this.#settings);
  readonly listener: string;
  readonly #readFile: FileReader;
  #settings: ClientTls & ClientTlsOptions;

  /**
   * @throws ConfigError if the stores cannot be used, or if nodes with this configuration would not trust each other.
   */
  constructor(listener: string, config: BrokerConfig, readFile: FileReader) {
    this.listener = listener;
    this.#readFile = readFile;
    this.#settings = this.#load(config);
  }

  /** The settings for the next connection, in the form that a thread takes. */
  get options(): ClientTlsOptions {
    const { options, isHostVerified } = this.#settings;
    return { options, isHostVerified };
  }

  prepare(next: BrokerConfig): () => void {
    const settings = this.#load(next);
    return () => {
      this.#settings = settings;
    };
  }

  #load(config: BrokerConfig): ClientTls & ClientTlsOptions {
    const configs = config.forListener(this.listener);
    // On the inter-broker listener, this node is both client and server.
    const isServed = this.listener === config.listeners.interBroker.name;
    return {
      ...loadClientTls(configs, this.#readFile, isServed),
      isHostVerified: configs.get('ssl.endpoint.identification.algorithm') !== '',
    };
  }
}
