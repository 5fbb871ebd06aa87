/**
 * Loads the key store and the trust store that `ssl.*` configurations name.
 * Source: org.apache.kafka.common.security.ssl.DefaultSslEngineFactory.
 */
import type { Buffer } from 'node:buffer';
import type { X509Certificate } from 'node:crypto';
import { ConfigError, getOrInsert, messageOf } from '@skarab/base';
import type { BrokerConfigValues } from '@skarab/config';
import { type CertificateStore, type KeyEntry, trustedCertificates } from './certificate-store.ts';
import { certificatesIn, privateKeysIn } from './pem.ts';
import { readStore } from './read-store.ts';
import { StorePasswordError } from './store-encryption.ts';

/** The effective `ssl.*` configurations, such as those of one listener. */
export interface SslConfigs {
  get<K extends keyof BrokerConfigValues & string>(name: K): BrokerConfigValues[K];
}

/**
 * Returns the contents of a file.
 *
 * @throws the errors of node:fs.
 */
export type FileReader = (path: string) => Buffer;

type Option = 'ssl.keystore' | 'ssl.truststore';

const PEM = 'PEM';
/** Explanations for the error codes that node:crypto reports for encrypted keys. */
const PASSWORD_FAULTS: Readonly<Record<string, string>> = {
  ERR_OSSL_CRYPTO_INTERRUPTED_OR_CANCELLED: 'the key is encrypted; set ssl.key.password',
  ERR_OSSL_BAD_DECRYPT: 'ssl.key.password is wrong',
};

/**
 * A cache of decrypted stores, keyed by the file's buffer and then by purpose and passwords. Decryption takes tens of
 * milliseconds, which callers avoid by passing the same buffer again.
 */
const decryptedStores = new WeakMap<Buffer, Map<string, CertificateStore>>();

/**
 * Loads the key store. Returns undefined if no key store is configured.
 *
 * @throws ConfigError
 */
export function loadKeyStore(configs: SslConfigs, readFile: FileReader): CertificateStore | undefined {
  const type = configs.get('ssl.keystore.type');
  const path = configs.get('ssl.keystore.location');
  const password = configs.get('ssl.keystore.password') ?? undefined;
  const keyPassword = configs.get('ssl.key.password') ?? undefined;
  const key = configs.get('ssl.keystore.key');

  const chain = configs.get('ssl.keystore.certificate.chain');
  if (key !== null) {
    const fault =
      (type !== PEM && `SSL private key can be specified only for PEM, but key store type is ${type}.`) ||
      (chain === null && 'SSL private key is specified, but certificate chain is not specified.') ||
      (path !== null && 'Both SSL key store location and separate private key are specified.') ||
      (password !== undefined &&
        'SSL key store password cannot be specified with PEM format, only key password may be specified.');
    if (fault) throw ruleFault('ssl.keystore.key', fault);
    return loadPem('ssl.keystore.key', () => ({ keys: [keyEntryOf(key, chain ?? '', keyPassword)], trusted: [] }));
  }

  if (chain !== null)
    throw ruleFault(
      'ssl.keystore.certificate.chain',
      'SSL certificate chain is specified, but private key is not specified',
    );

  if (path === null) {
    if (password === undefined) return undefined;
    throw ruleFault('ssl.keystore.location', 'SSL key store is not specified, but key store password is specified.');
  }

  if (type !== PEM) {
    if (password !== undefined) return loadFile('ssl.keystore', type, path, readFile, password, keyPassword);
    throw ruleFault('ssl.keystore.password', 'SSL key store is specified, but key store password is not specified.');
  }

  if (password !== undefined)
    throw ruleFault(
      'ssl.keystore.password',
      'SSL key store password cannot be specified with PEM format, only key password may be specified',
    );

  const text = readText('ssl.keystore', type, path, readFile);
  return loadPem(`ssl.keystore.location (${path})`, () => ({
    keys: [keyEntryOf(text, text, keyPassword)],
    trusted: [],
  }));
}

/**
 * Returns the trusted certificates, or undefined if no trust store is configured, in which case the platform's CAs
 * apply.
 *
 * @throws ConfigError
 */
export function loadTrustStore(configs: SslConfigs, readFile: FileReader): readonly X509Certificate[] | undefined {
  const type = configs.get('ssl.truststore.type');
  const path = configs.get('ssl.truststore.location');
  const password = configs.get('ssl.truststore.password') ?? undefined;
  const certificates = configs.get('ssl.truststore.certificates');
  if (certificates !== null) {
    const fault =
      (type !== PEM && `SSL trust store certs can be specified only for PEM, but trust store type is ${type}.`) ||
      (path !== null && 'Both SSL trust store location and separate trust certificates are specified.') ||
      (password !== undefined && 'SSL trust store password cannot be specified for PEM format.');
    if (fault) throw ruleFault('ssl.truststore.certificates', fault);
    return loadPem('ssl.truststore.certificates', () => someCertificatesIn(certificates));
  }

  if (path === null) {
    if (password === undefined) return undefined;
    throw ruleFault(
      'ssl.truststore.location',
      'SSL trust store is not specified, but trust store password is specified.',
    );
  }

  if (type === PEM) {
    if (password !== undefined)
      throw ruleFault('ssl.truststore.password', 'SSL trust store password cannot be specified for PEM format.');
    const text = readText('ssl.truststore', type, path, readFile);
    return loadPem(`ssl.truststore.location (${path})`, () => someCertificatesIn(text));
  }

  const trusted = trustedCertificates(loadFile('ssl.truststore', type, path, readFile, password));
  if (trusted.length > 0) return trusted;
  const advice = 'import them with keytool -importcert, or use a PEM file and ssl.truststore.type=PEM';
  throw loadFault('ssl.truststore', type, path, `it contains no trusted certificates; ${advice}`);
}

function loadFile(
  option: Option,
  type: string,
  path: string,
  readFile: FileReader,
  password: string | undefined,
  keyPassword?: string,
): CertificateStore {
  const bytes = readBytes(option, type, path, readFile);
  if (bytes.includes('-----BEGIN ')) throw loadFault(option, type, path, `it is a PEM file; set ${option}.type=PEM`);
  try {
    return decryptOnce(bytes, JSON.stringify([option, password, keyPassword]), () => {
      const store = readStore(bytes, password, keyPassword);
      return option === 'ssl.keystore' ? withDecryptedKeys(store) : store;
    });
  } catch (error) {
    throw loadFault(option, type, path, reasonOf(option, error));
  }
}

function decryptOnce(bytes: Buffer, use: string, decrypt: () => CertificateStore): CertificateStore {
  const stores = getOrInsert(decryptedStores, bytes, () => new Map());
  return getOrInsert(stores, use, decrypt);
}

function withDecryptedKeys({ keys, trusted }: CertificateStore): CertificateStore {
  const decrypted = keys.map((entry) => {
    const key = entry.privateKey();
    return { ...entry, privateKey: () => key };
  });
  return { keys: decrypted, trusted };
}

function reasonOf(option: Option, error: unknown): string {
  if (!(error instanceof StorePasswordError)) return `it is damaged or in another format (${messageOf(error)})`;
  return option === 'ssl.keystore'
    ? 'ssl.keystore.password or ssl.key.password is wrong'
    : 'ssl.truststore.password is wrong or missing';
}

function readBytes(option: Option, type: string, path: string, readFile: FileReader): Buffer {
  try {
    return readFile(path);
  } catch (error) {
    throw loadFault(option, type, path, messageOf(error));
  }
}

function readText(option: Option, type: string, path: string, readFile: FileReader): string {
  return readBytes(option, type, path, readFile).toString('utf8');
}

/** Runs `load`, and adds the name of the configuration to its errors. */
function loadPem<Result>(source: string, load: () => Result): Result {
  try {
    return load();
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    throw ruleFault(source, `Invalid PEM in ${source}: ${PASSWORD_FAULTS[code] ?? message}`);
  }
}

function keyEntryOf(keyText: string, chainText: string, password: string | undefined): KeyEntry {
  const [key, ...others] = privateKeysIn(keyText, password);
  if (key === undefined) throw new Error('Private key not provided');
  if (others.length > 0) throw new Error(`Expected one private key, but found ${others.length + 1}`);
  const chain = someCertificatesIn(chainText);
  if (!chain[0]!.checkPrivateKey(key)) throw new Error('the first certificate does not belong to the private key');
  return { alias: 'kafka', privateKey: () => key, chain };
}

function someCertificatesIn(text: string): X509Certificate[] {
  const certificates = certificatesIn(text);
  if (certificates.length === 0) throw new Error('At least one certificate expected, but none found');
  return certificates;
}

function loadFault(option: Option, type: string, path: string, reason: string): ConfigError {
  return ruleFault(`${option}.location`, `Failed to load SSL keystore ${path} of type ${type}: ${reason}`);
}

function ruleFault(option: string, text: string): ConfigError {
  return new ConfigError(option, null, '', text);
}
