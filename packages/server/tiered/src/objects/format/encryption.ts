/**
 * Envelope encryption: each segment has its own AES-256-GCM data key, which is stored RSA-encrypted in its manifest. A
 * chunk or index is stored as IV, ciphertext and tag.
 *
 * Source: io.aiven.kafka.tieredstorage.security.
 */
import { Buffer } from 'node:buffer';
import type { KeyObject } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { type Clock, ConfigError, crypto, freeMemory, nextTurn } from '@skarab/base';
import { ObjectStoreError } from '@skarab/object-store';
import { type KeyPairFiles, keyFileSetting } from '../settings/read-properties.ts';
import { pagesOf } from './pieces.ts';

export const IV_SIZE = 12;
export const TAG_SIZE = 16;
const OAEP = { oaepHash: 'sha3-512' };

export interface DataKey {
  readonly key: Uint8Array;
  readonly aad: Uint8Array;
}

/** An encrypted data key as stored in a manifest: `dataKey` is "KEY_PAIR_ID:base64", and `aad` is base64. */
export interface WrappedKey {
  readonly dataKey: string;
  readonly aad: string;
}

export type KeyPairs = ReadonlyMap<string, { readonly publicKey: KeyObject; readonly privateKey: KeyObject }>;

export class KeyRing {
  readonly pairs: KeyPairs;

  /**
   * Reads the RSA key pairs.
   *
   * @throws ConfigError if a file is unreadable, or if a pair cannot decrypt what it encrypts.
   */
  static async read(files: readonly KeyPairFiles[]): Promise<KeyRing> {
    const pairs = await Promise.all(
      files.map(async ({ id, publicFile, privateFile }) => {
        const publicKey = await keyIn(publicFile, keyFileSetting(id, 'public'), crypto().createPublicKey);
        const privateKey = await keyIn(privateFile, keyFileSetting(id, 'private'), crypto().createPrivateKey);
        if (!crypto().createPublicKey(privateKey).equals(publicKey))
          throw new ConfigError(
            keyFileSetting(id, 'private'),
            privateFile,
            `does not belong to the public key in ${publicFile}`,
          );
        return [id, { publicKey, privateKey }] as const;
      }),
    );
    return new KeyRing(new Map(pairs));
  }

  constructor(pairs: KeyPairs) {
    this.pairs = pairs;
  }

  /**
   * Generates a data key with `node:crypto`. The node's injected `Random` is not used, because it may not be
   * cryptographically secure.
   */
  newKey(pairId: string): DataKey & { readonly wrapped: WrappedKey } {
    const key = crypto().randomBytes(32);
    const aad = crypto().randomBytes(32);
    const encrypted = crypto().publicEncrypt({ key: this.pairs.get(pairId)!.publicKey, ...OAEP }, key);
    return { key, aad, wrapped: { dataKey: `${pairId}:${encrypted.toString('base64')}`, aad: aad.toString('base64') } };
  }

  /**
   * Decrypts a data key.
   *
   * @throws ObjectStoreError if the key pair that encrypted it is not configured.
   * @throws Error if that key pair cannot decrypt it.
   */
  unwrap({ dataKey, aad }: WrappedKey): DataKey {
    const [id = '', encrypted = ''] = dataKey.split(':');
    const pair = this.pairs.get(id);
    if (pair === undefined)
      throw new ObjectStoreError(
        'REFUSED',
        `A segment is encrypted with the key pair ${id.slice(0, 100)}; add that to encryption.key.pairs`,
      );
    try {
      const key = crypto().privateDecrypt({ key: pair.privateKey, ...OAEP }, Buffer.from(encrypted, 'base64'));
      return { key, aad: Buffer.from(aad, 'base64') };
    } catch {
      throw new Error(`the key pair ${id} does not decrypt its key`);
    }
  }
}

async function keyIn(file: string, setting: string, parse: (pem: Buffer) => KeyObject): Promise<KeyObject> {
  const key = await readFile(file)
    .then(parse)
    .catch(() => undefined);
  if (key?.asymmetricKeyType !== 'rsa' || key.asymmetricKeyDetails!.modulusLength! < 2048)
    throw new ConfigError(setting, file, 'must be a readable PEM file with an RSA key of at least 2048 bits');
  return key;
}

/**
 * Encrypts `pieces`, and produces the IV, the ciphertext and the authentication tag. Lets the event loop run after each
 * page.
 */
export async function* encrypted(
  pieces: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  { key, aad }: DataKey,
  clock: Clock,
): AsyncGenerator<Uint8Array> {
  const iv = crypto().randomBytes(IV_SIZE);
  const cipher = crypto().createCipheriv('aes-256-gcm', key, iv).setAAD(aad);
  yield iv;
  for await (const piece of pieces)
    for (const page of pagesOf(piece)) {
      yield cipher.update(page);
      await nextTurn(clock);
    }
  cipher.final();
  yield cipher.getAuthTag();
}

/**
 * Decrypts `[iv, ...ciphertext, tag]` in place, and yields to the event loop after each page.
 *
 * @throws Error if the authentication tag does not match.
 */
export async function decrypt(pieces: readonly Uint8Array[], { key, aad }: DataKey, clock: Clock): Promise<void> {
  const cipher = crypto().createDecipheriv('aes-256-gcm', key, pieces[0]!).setAAD(aad).setAuthTag(pieces.at(-1)!);
  for (const piece of pieces.slice(1, -1))
    for (const page of pagesOf(piece)) {
      const plain = cipher.update(page);
      page.set(plain);
      freeMemory(plain);
      await nextTurn(clock);
    }
  cipher.final(); // Verifies the tag.
}
