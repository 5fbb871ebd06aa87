/** Sets up TLS for an SSL or SASL_SSL listener from the listener's `ssl.*` settings. */
import { ConfigError } from '@skarab/base';
import type { BrokerConfig, Endpoint } from '@skarab/config';
import type { Acceptor, TlsSettings, TransportFactory } from '@skarab/network';
import { type ClientAuth, type FileReader, replacementFault, type ServerTls, serverTlsOptions } from '@skarab/security';
import type { OnAuthenticated } from '../dispatch/authentication-step.ts';
import { meaningOfHandshakeFailure } from './handshake-failure.ts';
import type { TlsUse } from './tls-use.ts';

const HANDSHAKE_TIMEOUT_MS = 30_000;
const CLIENT_AUTH_OID = '1.3.6.1.5.5.7.3.2';

/** Returns the earliest expiry time of all certificates in a keystore, in milliseconds since the epoch. */
export function expiryMs({ keys }: ServerTls['keyStore']): number {
  return Math.min(...keys.flatMap(({ chain }) => chain).map(({ validTo }) => Date.parse(validTo)));
}

export class ListenerTls implements TlsUse {
  readonly listener: string;
  readonly #endpoint: Endpoint;
  readonly #acceptor: Acceptor;
  readonly #readFile: FileReader;
  #loaded: ServerTls;

  /** @throws ConfigError if the keys, certificates or rules of the listener cannot be used. */
  constructor(
    endpoint: Endpoint,
    config: BrokerConfig,
    readFile: FileReader,
    newAcceptor: (settings: Omit<TlsSettings, 'clock'>) => Acceptor,
    onAuthenticated: OnAuthenticated,
  ) {
    const { listener, securityProtocol } = endpoint;
    this.listener = listener;
    this.#endpoint = endpoint;
    this.#readFile = readFile;
    this.#loaded = this.#load(config);

    this.#acceptor = newAcceptor({
      options: this.#loaded.options,
      principalRules: config.forListener(listener).get('ssl.principal.mapping.rules'),
      handshakeTimeoutMs: HANDSHAKE_TIMEOUT_MS,
      onHandshake: (remoteAddress, failure) => {
        const source = { remoteAddress, listenerName: listener };
        if (failure !== undefined)
          onAuthenticated(source, `TLS handshake failed: ${meaningOfHandshakeFailure(failure)}`);
        else if (securityProtocol === 'SSL') onAuthenticated(source, undefined);
      },
    });
  }

  get validUntilMs(): number {
    return expiryMs(this.#loaded.keyStore);
  }

  get transport(): TransportFactory {
    return this.#acceptor.transport;
  }

  prepare(next: BrokerConfig): () => void {
    const loaded = this.#load(next);
    const fault = replacementFault(this.#loaded.keyStore, loaded.keyStore, next.forListener(this.listener));
    if (fault !== undefined) throw new ConfigError('ssl.keystore.location', null, '', fault);
    return () => {
      this.#acceptor.replaceOptions(loaded.options);
      this.#loaded = loaded;
    };
  }

  #load(config: BrokerConfig): ServerTls {
    const configs = config.forListener(this.listener);
    const clientAuth = clientAuthOf(this.#endpoint, config);
    const loaded = serverTlsOptions(configs, clientAuth, this.#readFile);
    if (clientAuth !== 'none' && this.listener === config.listeners.interBroker.name) checkClientUsage(loaded);
    return loaded;
  }
}

/**
 * With mTLS between brokers, a node's certificate is also its client certificate. Without this check, a renewal that
 * is valid only for servers would seem to work until the replica fetchers reconnect.
 *
 * @throws ConfigError
 */
function checkClientUsage({ keyStore }: ServerTls): void {
  // Node calls the extended key usage `keyUsage`. A certificate without that extension is valid for any purpose.
  if (keyStore.keys.some(({ chain }) => chain[0]?.keyUsage?.includes(CLIENT_AUTH_OID) ?? true)) return;
  const text = 'Extended key usage does not permit use for TLS client authentication.';
  const advice = 'Brokers need it for mTLS with each other; issue the certificate with serverAuth and clientAuth.';
  throw new ConfigError('ssl.keystore.location', null, '', `${text} ${advice}`);
}

/**
 * Returns whether clients must present a certificate. A SASL listener requests a certificate only if the setting has
 * that listener's prefix. It ignores the setting without a prefix.
 */
function clientAuthOf({ listener, securityProtocol }: Endpoint, config: BrokerConfig): ClientAuth {
  const configs = config.forListener(listener);
  const isOwn = config.originals.has(`${configs.prefix}ssl.client.auth`);
  return securityProtocol === 'SSL' || isOwn ? (configs.get('ssl.client.auth') as ClientAuth) : 'none';
}
