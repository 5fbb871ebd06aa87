/**
 * Reads stores in Java's own format JKS. Source: sun.security.provider.JavaKeyStore.
 */

import { Buffer } from 'node:buffer';
import type { KeyObject, X509Certificate } from 'node:crypto';
import { CorruptDataError, crypto } from '@skarab/base';
import { ByteCursor } from '../byte-cursor.ts';
import { readDer, readElements, readOctets } from '../core/der/reader.ts';
import { type CertificateStore, type KeyEntry, parseCertificate, parsePrivateKey } from './certificate-store.ts';
import { StorePasswordError, utf16PasswordOf } from './store-encryption.ts';

const MAGIC = 0xfeedfeed;
const KEY_ENTRY = 1;
const TRUSTED_CERTIFICATE = 2;
const DIGEST_BYTES = 20;
const WHITENER = 'Mighty Aphrodite';

export function isJks(bytes: Buffer): boolean {
  return bytes.length > 4 && bytes.readUInt32BE(0) === MAGIC;
}

/**
 * Without a password, the integrity is not checked.
 *
 * @throws StorePasswordError
 * @throws CorruptDataError
 */
export function readJks(
  bytes: Buffer,
  password: string | undefined,
  keyPassword: string | undefined,
): CertificateStore {
  if (password !== undefined) checkDigest(bytes, password);
  const cursor = new ByteCursor(bytes, 4, 'truncated JKS store');
  const int32 = (): number => cursor.take(4).readInt32BE(0);
  const version = int32();

  const certificate = (): X509Certificate => {
    if (version === 2) cursor.counted(2); // the type, which is always X.509
    return parseCertificate(cursor.counted(4));
  };
  const keys: KeyEntry[] = [];
  const trusted: X509Certificate[] = [];

  for (let remaining = int32(); remaining > 0; remaining--) {
    const tag = int32();
    const alias = cursor.counted(2).toString('utf8');
    cursor.take(8); // the time of its creation
    if (tag === TRUSTED_CERTIFICATE) trusted.push(certificate());
    else if (tag === KEY_ENTRY) {
      const protectedKey = cursor.counted(4);
      const privateKey = (): KeyObject => parsePrivateKey(decryptKey(protectedKey, keyPassword ?? ''));
      keys.push({ alias, privateKey, chain: Array.from({ length: int32() }, certificate) });
    } else throw new CorruptDataError(`unknown entry ${tag} in a JKS store`);
  }

  return { keys, trusted };
}

function checkDigest(bytes: Buffer, password: string): void {
  const content = bytes.subarray(0, -DIGEST_BYTES);
  const digest = crypto().createHash('sha1').update(utf16PasswordOf(password)).update(WHITENER).update(content);
  if (!digest.digest().equals(bytes.subarray(-DIGEST_BYTES))) throw new StorePasswordError();
}

/**
 * Decrypts a JKS key by XOR with a stream of digests. Each digest covers the password and the previous digest.
 * Source: sun.security.provider.KeyProtector.
 */
function decryptKey(protectedKey: Buffer, password: string): Buffer {
  const content = readOctets(readElements(readDer(protectedKey))[1]);
  const secret = utf16PasswordOf(password);
  let stream = content.subarray(0, DIGEST_BYTES);
  const key = Buffer.from(content.subarray(DIGEST_BYTES, -DIGEST_BYTES));
  for (let i = 0; i < key.length; i++) {
    const position = i % DIGEST_BYTES;
    if (position === 0) stream = crypto().createHash('sha1').update(secret).update(stream).digest();
    key[i]! ^= stream[position]!;
  }
  const digest = crypto().createHash('sha1').update(secret).update(key).digest();
  if (!digest.equals(content.subarray(-DIGEST_BYTES))) throw new StorePasswordError();
  return key;
}
