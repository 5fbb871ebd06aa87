/**
 * The Kerberos encryption types that use AES: 17 and 18 with HMAC-SHA1 (RFC 3962), and 19 and 20 with HMAC-SHA2 (RFC
 * 8009).
 *
 * Each way of using a key has a key usage number. Separate keys for encryption, integrity and checksums are derived
 * from the base key and that number (RFC 3961).
 */
import { Buffer } from 'node:buffer';
import { CorruptDataError, crypto } from '@skarab/base';

export interface KerberosKey {
  /** The number of the encryption type. */
  readonly type: number;
  readonly value: Uint8Array;
}

interface EncryptionType {
  readonly keyBytes: number;
  readonly digest: 'sha1' | 'sha256' | 'sha384';
  /** The length of checksums. For the SHA-2 types, it is also the length of the checksum keys. */
  readonly checksumBytes: number;
}

const types: Readonly<Record<number, EncryptionType>> = {
  17: { keyBytes: 16, digest: 'sha1', checksumBytes: 12 },
  18: { keyBytes: 32, digest: 'sha1', checksumBytes: 12 },
  19: { keyBytes: 16, digest: 'sha256', checksumBytes: 16 },
  20: { keyBytes: 32, digest: 'sha384', checksumBytes: 24 },
};

/** The supported types, the strongest one first. */
export const ENCRYPTION_TYPES: readonly number[] = [20, 18, 19, 17];

/** The checksum type of each encryption type. */
export const CHECKSUM_TYPES: Readonly<Record<number, number>> = { 17: 15, 18: 16, 19: 19, 20: 20 };

const BLOCK_BYTES = 16;
const NO_IV = Buffer.alloc(BLOCK_BYTES);
const Purpose = { ENCRYPTION: 0xaa, INTEGRITY: 0x55, CHECKSUM: 0x99 } as const;

/**
 * @throws CorruptDataError if the bytes were not encrypted with this key for this usage, or the type is not supported.
 */
export function decrypt(key: KerberosKey, usage: number, bytes: Uint8Array): Uint8Array {
  const { digest, checksumBytes } = typeOf(key);
  const end = bytes.length - checksumBytes;
  if (end < BLOCK_BYTES) throw new CorruptDataError('encrypted data is too short');
  const encrypted = bytes.subarray(0, end);
  const plain = decryptCts(derive(key, usage, Purpose.ENCRYPTION), encrypted);
  const signed = digest === 'sha1' ? plain : Buffer.concat([NO_IV, encrypted]);
  const expected = signature(key, usage, Purpose.INTEGRITY, signed);
  if (!crypto().timingSafeEqual(bytes.subarray(end), expected)) throw new CorruptDataError('wrong key or altered data');
  return plain.subarray(BLOCK_BYTES);
}

/** Encrypts a message for one key usage. `confounder` is 16 random bytes. */
export function encrypt(key: KerberosKey, usage: number, bytes: Uint8Array, confounder: Uint8Array): Uint8Array {
  const plain = Buffer.concat([confounder, bytes]);
  const encrypted = encryptCts(derive(key, usage, Purpose.ENCRYPTION), plain);
  const signed = typeOf(key).digest === 'sha1' ? plain : Buffer.concat([NO_IV, encrypted]);
  return Buffer.concat([encrypted, signature(key, usage, Purpose.INTEGRITY, signed)]);
}

/** Returns the keyed checksum of `bytes`. It cannot be computed without the key. */
export function checksum(key: KerberosKey, usage: number, bytes: Uint8Array): Uint8Array {
  return signature(key, usage, Purpose.CHECKSUM, bytes);
}

function signature(key: KerberosKey, usage: number, purpose: number, bytes: Uint8Array): Uint8Array {
  const { digest, checksumBytes } = typeOf(key);
  const hmac = crypto().createHmac(digest, derive(key, usage, purpose));
  return hmac.update(bytes).digest().subarray(0, checksumBytes);
}

function typeOf({ type, value }: KerberosKey): EncryptionType {
  const found = types[type];
  if (found?.keyBytes !== value.length) throw new CorruptDataError(`unsupported encryption type ${type}`);
  return found;
}

/** Derives the key for one usage and purpose. */
export function derive(key: KerberosKey, usage: number, purpose: number): Uint8Array {
  const { keyBytes, digest, checksumBytes } = typeOf(key);
  const constant = Buffer.alloc(5);
  constant.writeUInt32BE(usage);
  constant[4] = purpose;
  if (digest === 'sha1') return deriveWithAes(key.value, nFold(constant, BLOCK_BYTES), keyBytes);
  const length = purpose === Purpose.ENCRYPTION ? keyBytes : checksumBytes;
  const bits = Buffer.alloc(4);
  bits.writeUInt32BE(length * 8);
  const hmac = crypto().createHmac(digest, key.value);
  return hmac
    .update(Buffer.of(0, 0, 0, 1))
    .update(constant)
    .update(Buffer.of(0))
    .update(bits)
    .digest()
    .subarray(0, length);
}

function deriveWithAes(key: Uint8Array, constant: Uint8Array, length: number): Uint8Array {
  const first = aes(key, constant, 'encrypt');
  return length === BLOCK_BYTES ? first : Buffer.concat([first, aes(key, first, 'encrypt')]);
}

/** Stretches or compresses `input` to `size` bytes (RFC 3961, section 5.1). */
export function nFold(input: Uint8Array, size: number): Uint8Array {
  const bits = input.length * 8;
  const copies = size / greatestCommonDivisor(size, input.length);
  const total = copies * input.length;
  const bitAt = (index: number): number => (input[index >> 3]! >> (7 - (index & 7))) & 1;
  const sum = new Array<number>(size).fill(0);

  for (let i = 0; i < total; i++) {
    const rotation = 13 * Math.floor(i / input.length);
    let byte = 0;
    for (let bit = 0; bit < 8; bit++) {
      const source = ((i % input.length) * 8 + bit - rotation) % bits;
      byte = byte * 2 + bitAt((source + bits) % bits);
    }
    sum[i % size]! += byte;
  }

  // One's complement addition: the carry out of the first byte is added to the last byte.
  let carry = 0;
  do {
    for (let i = size - 1; i >= 0; i--) {
      const value = sum[i]! + carry;
      sum[i] = value & 0xff;
      carry = value >> 8;
    }
  } while (carry > 0);

  return Uint8Array.from(sum);
}

function greatestCommonDivisor(a: number, b: number): number {
  return b === 0 ? a : greatestCommonDivisor(b, a % b);
}

/** CBC with ciphertext stealing: the last two blocks are swapped, and the last one is shortened. */
function encryptCts(key: Uint8Array, plain: Uint8Array): Uint8Array {
  const blocks = Math.ceil(plain.length / BLOCK_BYTES);
  const padded = Buffer.alloc(blocks * BLOCK_BYTES);
  padded.set(plain);
  const encrypted = aes(key, padded, 'encrypt');
  if (blocks === 1) return encrypted;
  const last = (blocks - 1) * BLOCK_BYTES;
  const shortened = encrypted.subarray(last - BLOCK_BYTES, plain.length - BLOCK_BYTES);
  return Buffer.concat([encrypted.subarray(0, last - BLOCK_BYTES), encrypted.subarray(last), shortened]);
}

function decryptCts(key: Uint8Array, encrypted: Uint8Array): Uint8Array {
  const blocks = Math.ceil(encrypted.length / BLOCK_BYTES);
  if (blocks === 1) return aes(key, encrypted, 'decrypt');
  const last = (blocks - 1) * BLOCK_BYTES;
  const lastBlock = encrypted.subarray(last - BLOCK_BYTES, last);
  const shortened = encrypted.subarray(last);
  const stolen = aes(key, lastBlock, 'decrypt').subarray(shortened.length);
  const ordered = Buffer.concat([encrypted.subarray(0, last - BLOCK_BYTES), shortened, stolen, lastBlock]);
  return aes(key, ordered, 'decrypt').subarray(0, encrypted.length);
}

function aes(key: Uint8Array, bytes: Uint8Array, direction: 'encrypt' | 'decrypt'): Uint8Array {
  const algorithm = `aes-${key.length * 8}-cbc`;
  const { createCipheriv, createDecipheriv } = crypto();
  const create = direction === 'encrypt' ? createCipheriv : createDecipheriv;
  const cipher = create(algorithm, key, NO_IV).setAutoPadding(false);
  return Buffer.concat([cipher.update(bytes), cipher.final()]);
}
