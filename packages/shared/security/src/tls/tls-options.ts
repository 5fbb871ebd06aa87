/**
 * Converts Kafka's `ssl.*` configurations to Node's TLS options.
 *
 * As in Java, any certificate in the trust store is a trust anchor, even if it is not a CA certificate. If a key store
 * has several certificates, a client that sends SNI gets the certificate for that host name. Java does the same with
 * `ssl.keymanager.algorithm=PKIX`.
 */
import { Buffer } from 'node:buffer';
import type { KeyObject, X509Certificate } from 'node:crypto';
import type { SecureContext, SecureContextOptions, SecureVersion, TlsOptions } from 'node:tls';
import { ConfigError, crypto } from '@skarab/base';
import { type CertificateStore, isTrustedChain, type KeyEntry } from './certificate-store.ts';
import { toOpenSslName } from './cipher-suites.ts';
import { type FileReader, loadKeyStore, loadTrustStore, type SslConfigs } from './ssl-stores.ts';

/** The supported TLS versions. Java also rejects older versions, even if they are configured. */
const versions: readonly SecureVersion[] = ['TLSv1.2', 'TLSv1.3'];

/** The options of a listener as plain data, which can be sent to a thread. `nodeTlsOptions` completes them. */
export interface ServerTlsOptions extends TlsOptions {
  /** Further keys with their certificates, for clients whose SNI host name the default certificates do not cover. */
  readonly alternatives?: readonly SecureContextOptions[];
}

/** The options of a listener, and the key store that they were made from. */
export interface ServerTls {
  readonly options: ServerTlsOptions;
  readonly keyStore: CertificateStore;
}

/** The values of `ssl.client.auth`. */
export type ClientAuth = 'none' | 'requested' | 'required';

/**
 * Returns the options of a listener.
 *
 * @throws ConfigError
 */
export function serverTlsOptions(configs: SslConfigs, clientAuth: ClientAuth, readFile: FileReader): ServerTls {
  const keyStore = loadKeyStore(configs, readFile);
  if (keyStore === undefined || keyStore.keys.length === 0) {
    const reason = keyStore === undefined ? 'is not set' : 'names a store without a private key';
    const text = `ssl.keystore.location ${reason}: a listener with SSL needs a private key and its certificate`;
    throw new ConfigError('ssl.keystore.location', null, '', text);
  }

  const isRequested = clientAuth !== 'none';
  // If no client certificates are requested, pass an empty list of CAs. Without a list, Node would load all of the
  // platform's CAs.
  const trusted = isRequested ? loadTrustStore(configs, readFile) : [];
  const options = contextOptions(configs, keyStore.keys, trusted);
  const standard = firstOfEachType(keyStore.keys);
  const alternatives = keyStore.keys
    .filter((entry) => entry.chain.length > 0 && !standard.includes(entry))
    .map((entry) => contextOptions(configs, [entry], trusted));
  for (const each of [options, ...alternatives]) newContext(each);

  return {
    keyStore,
    options: {
      ...options,
      alternatives,
      honorCipherOrder: true,
      requestCert: isRequested,
      rejectUnauthorized: clientAuth === 'required',
    },
  };
}

/**
 * Returns the TLS context for connections to other nodes. With `mustTrustItself`, it also checks that two nodes with
 * this configuration can connect to each other.
 *
 * @throws ConfigError
 */
export function clientTlsContext(configs: SslConfigs, readFile: FileReader, mustTrustItself: boolean): SecureContext {
  return loadClientTls(configs, readFile, mustTrustItself).context;
}

/**
 * Like `clientTlsContext`, but also returns the options of the context as plain data, which can be sent to a thread.
 *
 * @throws ConfigError
 */
export function loadClientTls(
  configs: SslConfigs,
  readFile: FileReader,
  mustTrustItself: boolean,
): { readonly context: SecureContext; readonly options: SecureContextOptions } {
  const keys = loadKeyStore(configs, readFile)?.keys ?? [];
  const trusted = loadTrustStore(configs, readFile);
  if (mustTrustItself && trusted !== undefined && !keys.every(({ chain }) => isTrustedChain(chain, trusted))) {
    const text =
      "A client SSLEngine created with the provided settings can't connect to a server SSLEngine created with those settings.";
    const reason = 'The trust store has no certificate that has signed the one in the key store.';
    throw new ConfigError('ssl.truststore.location', null, '', `${text} ${reason}`);
  }
  const options = contextOptions(configs, keys, trusted);
  return { context: newContext(options), options };
}

function contextOptions(
  configs: SslConfigs,
  keys: readonly KeyEntry[],
  trusted: readonly X509Certificate[] | undefined,
): SecureContextOptions {
  const used = firstOfEachType(keys);
  return {
    ...protocolRange(configs),
    ...cipherOption(configs),
    ...(used.length > 0 && {
      key: used.map(({ privateKey }) => pemOf(privateKey())),
      cert: used.map(({ chain }) => chain.join('')),
    }),
    ...(trusted !== undefined && { ca: trusted.map(trustAnchorOf) }),
    allowPartialTrustChain: true,
    // Forbid renegotiation, because a second handshake could bring another certificate, which would not be verified.
    secureOptions: crypto().constants.SSL_OP_NO_RENEGOTIATION,
  };
}

/** OpenSSL's trust settings (X509_CERT_AUX) that make a certificate a trust anchor for TLS servers and clients. */
const TRUSTED_FOR_TLS = Buffer.from('3016301406082b0601050507030106082b06010505070302', 'hex');

/**
 * Returns a certificate of a trust store as PEM. Java trusts an intermediate CA without its root. OpenSSL does so only
 * with `allowPartialTrustChain`, which Node's servers ignore, or if the certificate has explicit trust settings.
 */
function trustAnchorOf(certificate: X509Certificate): string {
  if (certificate.subject === certificate.issuer) return String(certificate);
  const lines = Buffer.concat([certificate.raw, TRUSTED_FOR_TLS])
    .toString('base64')
    .replace(/.{64}(?!$)/g, '$&\n');
  return `-----BEGIN TRUSTED CERTIFICATE-----\n${lines}\n-----END TRUSTED CERTIFICATE-----\n`;
}

/** @throws ConfigError if OpenSSL rejects a key or certificate that Java accepts, such as an RSA key of 1024 bits. */
function newContext(options: SecureContextOptions): SecureContext {
  try {
    return process.getBuiltinModule('node:tls').createSecureContext(options);
  } catch (error) {
    const { reason, message } = error as Error & { readonly reason?: string };
    const text = `OpenSSL rejects the keys or certificates in ssl.keystore or ssl.truststore: ${reason ?? message}`;
    throw new ConfigError('ssl.keystore.location', null, '', text);
  }
}

/**
 * Returns the options for Node's TLS server. With these options, the server selects its certificate by the client's SNI
 * host name.
 *
 * @throws ConfigError
 */
export function nodeTlsOptions({ alternatives = [], ...options }: ServerTlsOptions): TlsOptions {
  if (alternatives.length === 0) return options;
  const standard = hostsOf(options);
  const others = alternatives.map((each) => ({ has: hostsOf(each), context: newContext(each) }));
  return {
    ...options,
    SNICallback: (host, callback) =>
      callback(null, standard(host) ? undefined : others.find(({ has }) => has(host))?.context),
  };
}

/** Returns a function that tells whether any of the certificates is valid for a given host name. */
function hostsOf({ cert = [] }: SecureContextOptions): (host: string) => boolean {
  const certificates = [cert].flat().map((chain) => new (crypto().X509Certificate)(chain));
  return (host) => certificates.some((certificate) => certificate.checkHost(host) !== undefined);
}

/**
 * Returns the first key of each key type. A store can have an RSA key and an EC key, and the client's cipher suites
 * determine which key is used.
 */
function firstOfEachType(keys: readonly KeyEntry[]): KeyEntry[] {
  const complete = keys.filter(({ chain }) => chain.length > 0);
  return [...Map.groupBy(complete, ({ chain }) => chain[0]!.publicKey.asymmetricKeyType).values()].flatMap((same) =>
    same.slice(0, 1),
  );
}

function pemOf(key: KeyObject): string {
  return key.export({ type: 'pkcs8', format: 'pem' }) as string;
}

/** Returns the lowest and highest TLS version. `ssl.protocol` applies only if `ssl.enabled.protocols` is empty. */
function protocolRange(configs: SslConfigs): Pick<SecureContextOptions, 'minVersion' | 'maxVersion'> {
  const enabled = configs.get('ssl.enabled.protocols');
  const highest = configs.get('ssl.protocol') === 'TLSv1.2' ? 'TLSv1.2' : 'TLSv1.3';
  const usable =
    enabled.length === 0 ? versions.filter((one) => one <= highest) : versions.filter((one) => enabled.includes(one));
  const minVersion = usable[0];
  const maxVersion = usable.at(-1);
  if (minVersion !== undefined && maxVersion !== undefined) return { minVersion, maxVersion };
  throw new ConfigError('ssl.enabled.protocols', enabled.join(','), `must include one of ${versions.join(', ')}`);
}

/**
 * Returns Node's option for the configured cipher suites. Suites that OpenSSL does not have are left out, as long as at
 * least one suite remains.
 */
function cipherOption(configs: SslConfigs): Pick<SecureContextOptions, 'ciphers'> {
  const suites = configs.get('ssl.cipher.suites');
  if (suites.length === 0) return {};
  const supported = new Set(process.getBuiltinModule('node:tls').getCiphers());
  const names = suites.map(toOpenSslName).filter((name) => supported.has(name.toLowerCase()));
  if (names.length > 0) return { ciphers: names.join(':') };
  throw new ConfigError('ssl.cipher.suites', suites.join(','), 'none of these cipher suites is available');
}
