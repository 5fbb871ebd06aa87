/** Declares and loads a prefixed variant of Kafka's `ssl.*` settings, such as `http.ssl.*`. */
import { type PluginSettings, setting } from '@skarab/connector';
import type { TlsFiles } from '@skarab/http-client';

const group = 'TLS';
const optional = { default: null, group, importance: 'LOW' } as const;
const storeType = (store: string) =>
  setting.choice(`The format of the ${store}.`, ['JKS', 'PKCS12', 'PEM'], { ...optional, default: 'JKS' });

const SETTINGS = {
  'ssl.truststore.location': setting.string(
    'The file with the trusted certificates. Without it, those of the system are trusted.',
    optional,
  ),
  'ssl.truststore.password': setting.password('The password of the truststore.', optional),
  'ssl.truststore.type': storeType('truststore'),
  'ssl.truststore.certificates': setting.password('The trusted certificates in PEM, instead of a file.', optional),
  'ssl.keystore.location': setting.string(
    'The file with the private key and the certificate of this client.',
    optional,
  ),
  'ssl.keystore.password': setting.password('The password of the keystore.', optional),
  'ssl.keystore.type': storeType('keystore'),
  'ssl.keystore.key': setting.password('The private key in PEM, instead of a file.', optional),
  'ssl.keystore.certificate.chain': setting.password('The certificates of that key, in PEM.', optional),
  'ssl.key.password': setting.password('The password of the private key.', optional),
};

const FIXED: Readonly<Record<string, unknown>> = {
  'ssl.protocol': 'TLSv1.3',
  'ssl.enabled.protocols': [],
  'ssl.cipher.suites': [],
};

/** Declares the truststore and keystore settings, with `prefix` before each name. */
export function tlsSettings(prefix: string): Readonly<Record<`${string}ssl.${string}`, PluginSettings[string]>> {
  return Object.fromEntries(Object.entries(SETTINGS).map(([name, declared]) => [prefix + name, declared]));
}

/**
 * Loads the keystore and truststore that are configured in the settings from `tlsSettings(prefix)`.
 *
 * @throws ConfigError
 */
export async function loadTls(prefix: string, values: Readonly<Record<string, unknown>>): Promise<TlsFiles> {
  if (Object.keys(SETTINGS).every((name) => name.endsWith('.type') || values[prefix + name] === null)) return {};
  const { clientTlsContext, StoreFiles } = await import('@skarab/security');
  const get = (name: string): never => (FIXED[name] ?? values[prefix + name] ?? null) as never;
  return { secureContext: clientTlsContext({ get }, new StoreFiles().read, false) };
}
