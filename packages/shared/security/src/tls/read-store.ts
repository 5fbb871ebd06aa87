/**
 * Reads a key store or trust store in one of Java's formats.
 */
import type { Buffer } from 'node:buffer';
import type { CertificateStore } from './certificate-store.ts';
import { isJks, readJks } from './jks.ts';
import { readPkcs12 } from './pkcs12.ts';

/**
 * Reads a JKS or PKCS #12 store. As in Java, the format is detected from the content, not from the configured type.
 * `password` may be undefined for a JKS trust store. `keyPassword` decrypts the private keys.
 *
 * @throws StorePasswordError
 * @throws CorruptDataError
 */
export function readStore(bytes: Buffer, password: string | undefined, keyPassword = password): CertificateStore {
  return isJks(bytes) ? readJks(bytes, password, keyPassword) : readPkcs12(bytes, password, keyPassword);
}
