/**
 * Reads stores in Java's own format JKS. Source: sun.security.provider.JavaKeyStore.
 */
import { Buffer } from 'node:buffer';
import type { KeyObject, X509Certificate } from 'node:crypto';
import { CorruptDataError, crypto } from '@skarab/base';
import { type CertificateStore, certificateOf, type KeyEntry, privateKeyOf } from './certificate-store.ts';
import { elementsOf, octetsOf, readDer } from './der.ts';
import { StorePasswordError, utf16PasswordOf } from './store-encryption.ts';

const MAGIC = 0xfeedfeed;
const KEY_ENTRY = 1;
const TRUSTED_CERTIFICATE = 2;
const DIGEST_BYTES = 20;
const WHITENER = 'Mighty Aphrodite';

export function isJks(bytes: Buffer): boolean {
  return bytes.length > 4 && bytes.readUInt32BE(0) === MAGIC;
}

/** Without a password, the integrity is not checked. Errors: StorePasswordError, CorruptDataError. */
export function readJks(
  bytes: Buffer,
  password: string | undefined,
  keyPassword: string | undefined,
): CertificateStore {
  if (password !== undefined) checkDigest(bytes, password);
  const reader = new JksReader(bytes);
  const keys: KeyEntry[] = [];
  const trusted: X509Certificate[] = [];
  for (let remaining = reader.count; remaining > 0; remaining--) {
    const tag = reader.int32();
    const alias = reader.text();
    reader.skip(8); // the time of its creation
    if (tag === TRUSTED_CERTIFICATE) trusted.push(reader.certificate());
    else if (tag === KEY_ENTRY) {
      const protectedKey = reader.block();
      const privateKey = (): KeyObject => privateKeyOf(decryptKey(protectedKey, keyPassword ?? ''));
      keys.push({ alias, privateKey, chain: Array.from({ length: reader.int32() }, () => reader.certificate()) });
    } else throw new CorruptDataError(`unknown entry ${tag} in a JKS store`);
  }
  return { keys, trusted };
}

class JksReader {
  readonly count: number;
  readonly #bytes: Buffer;
  readonly #version: number;
  #position = 4;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
    this.#version = this.int32();
    this.count = this.int32();
  }

  int32(): number {
    return this.#take(4).readInt32BE(0);
  }

  text(): string {
    return this.#take(this.#take(2).readUInt16BE(0)).toString('utf8');
  }

  skip(length: number): void {
    this.#take(length);
  }

  block(): Buffer {
    return this.#take(this.int32());
  }

  certificate(): X509Certificate {
    if (this.#version === 2) this.text(); // the type, which is always X.509
    return certificateOf(this.block());
  }

  #take(length: number): Buffer {
    const end = this.#position + length;
    if (length < 0 || end > this.#bytes.length)
      throw new CorruptDataError('truncated JKS store', { position: this.#position });
    const taken = this.#bytes.subarray(this.#position, end);
    this.#position = end;
    return taken;
  }
}

function checkDigest(bytes: Buffer, password: string): void {
  const content = bytes.subarray(0, -DIGEST_BYTES);
  const digest = crypto().createHash('sha1').update(utf16PasswordOf(password)).update(WHITENER).update(content);
  if (!digest.digest().equals(bytes.subarray(-DIGEST_BYTES))) throw new StorePasswordError();
}

/** The key is combined with a stream of digests, each of the password and the digest before it. Source: sun.security.provider.KeyProtector. */
function decryptKey(protectedKey: Buffer, password: string): Buffer {
  const content = octetsOf(elementsOf(readDer(protectedKey))[1]);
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
