/**
 * Password-based encryption and integrity of PKCS #12 stores. Source: RFC 7292 appendix B, RFC 8018.
 */
import { Buffer } from 'node:buffer';
import { CorruptDataError, crypto } from '@skarab/base';
import { DerTag, type DerValue, readElements, readInteger, readObjectId, readOctets } from '../core/der/reader.ts';
import { decryptRc2Cbc } from './rc2.ts';

/** The password of a store is wrong. */
export class StorePasswordError extends Error {}

/** The purposes of derived keys. */
const Purpose = { KEY: 1, IV: 2, MAC: 3 } as const;

interface Pkcs12Cipher {
  readonly cipher: 'des-ede3-cbc' | 'rc2';
  readonly keyBytes: number;
}

/** The encryption schemes that the PKCS #12 standard itself defines, by object identifier. All of them use SHA-1. */
const pkcs12Ciphers: Readonly<Record<string, Pkcs12Cipher>> = {
  '1.2.840.113549.1.12.1.3': { cipher: 'des-ede3-cbc', keyBytes: 24 },
  '1.2.840.113549.1.12.1.5': { cipher: 'rc2', keyBytes: 16 },
  '1.2.840.113549.1.12.1.6': { cipher: 'rc2', keyBytes: 5 },
};
const PBES2 = '1.2.840.113549.1.5.13';
const ciphers: Readonly<Record<string, { readonly name: string; readonly keyBytes: number }>> = {
  '1.2.840.113549.3.7': { name: 'des-ede3-cbc', keyBytes: 24 },
  '2.16.840.1.101.3.4.1.2': { name: 'aes-128-cbc', keyBytes: 16 },
  '2.16.840.1.101.3.4.1.22': { name: 'aes-192-cbc', keyBytes: 24 },
  '2.16.840.1.101.3.4.1.42': { name: 'aes-256-cbc', keyBytes: 32 },
};
const pseudoRandomFunctions: Readonly<Record<string, string>> = {
  '1.2.840.113549.2.7': 'sha1',
  '1.2.840.113549.2.8': 'sha224',
  '1.2.840.113549.2.9': 'sha256',
  '1.2.840.113549.2.10': 'sha384',
  '1.2.840.113549.2.11': 'sha512',
};
const digests: Readonly<Record<string, string>> = {
  '1.3.14.3.2.26': 'sha1',
  '2.16.840.1.101.3.4.2.1': 'sha256',
  '2.16.840.1.101.3.4.2.2': 'sha384',
  '2.16.840.1.101.3.4.2.3': 'sha512',
  '2.16.840.1.101.3.4.2.4': 'sha224',
};
/**
 * Limits the key derivation, which would otherwise block the event loop for seconds. Java writes stores with 10,000
 * iterations.
 */
const MAX_ITERATIONS = 5_000_000;

/**
 * Decrypts data with the password-based scheme that the ASN.1 AlgorithmIdentifier `algorithm` names.
 *
 * @throws StorePasswordError
 * @throws CorruptDataError
 */
export function decryptWithPassword(algorithm: DerValue | undefined, encrypted: Buffer, password: string): Buffer {
  const [id, parameters] = readElements(algorithm);
  const name = readObjectId(id);
  if (name === PBES2) return decryptPbes2(parameters, encrypted, password);
  const scheme = pkcs12Ciphers[name];
  if (scheme === undefined) throw new CorruptDataError(`unsupported encryption ${name}`);
  const [salt, count] = readElements(parameters);
  const derive = (purpose: number, length: number): Buffer =>
    derivePkcs12('sha1', password, readOctets(salt), iterationsOf(count), purpose, length);
  const key = derive(Purpose.KEY, scheme.keyBytes);
  const iv = derive(Purpose.IV, 8);
  if (scheme.cipher === 'des-ede3-cbc') return decipher(scheme.cipher, key, iv, encrypted);
  const plain = decryptRc2Cbc(key, iv, encrypted);
  if (plain === undefined) throw new StorePasswordError();
  return plain;
}

/**
 * Checks the MacData of a store.
 *
 * @throws StorePasswordError
 * @throws CorruptDataError
 */
export function checkMac(macData: DerValue, content: Buffer, password: string): void {
  const [digestInfo, salt, count] = readElements(macData);
  const [algorithm, expected] = readElements(digestInfo);
  const id = readObjectId(readElements(algorithm)[0]);
  const digest = digests[id];
  if (digest === undefined) throw new CorruptDataError(`unsupported message authentication ${id}`);
  const mac = readOctets(expected);
  const iterations = count === undefined ? 1 : iterationsOf(count);
  const actual = computeMac(content, password, { digest, salt: readOctets(salt), iterations, length: mac.length });
  if (!actual.equals(mac)) throw new StorePasswordError();
}

/** Returns the MAC that protects the integrity of a store. `length` is the digest length in bytes. */
export function computeMac(
  content: Buffer,
  password: string,
  { digest, salt, iterations, length }: { digest: string; salt: Buffer; iterations: number; length: number },
): Buffer {
  const key = derivePkcs12(digest, password, salt, iterations, Purpose.MAC, length);
  return crypto().createHmac(digest, key).update(content).digest();
}

/** Encodes a password as big-endian UTF-16, which is the form that Java and PKCS #12 hash. */
export function utf16PasswordOf(password: string): Buffer {
  return Buffer.from(password, 'utf16le').swap16();
}

function decryptPbes2(parameters: DerValue | undefined, encrypted: Buffer, password: string): Buffer {
  const [derivation, encryption] = readElements(parameters);
  const [salt, count, ...rest] = readElements(readElements(derivation)[1]);
  const [cipherId, iv] = readElements(encryption);
  const cipher = ciphers[readObjectId(cipherId)];
  const prf = rest.find((one) => one?.tag === DerTag.SEQUENCE);
  const digest = prf === undefined ? 'sha1' : pseudoRandomFunctions[readObjectId(readElements(prf)[0])];
  if (cipher === undefined || digest === undefined)
    throw new CorruptDataError(`unsupported encryption ${readObjectId(cipherId)}`);
  const key = crypto().pbkdf2Sync(password, readOctets(salt), iterationsOf(count), cipher.keyBytes, digest);
  return decipher(cipher.name, key, readOctets(iv), encrypted);
}

function decipher(name: string, key: Buffer, iv: Buffer, encrypted: Buffer): Buffer {
  const decryption = crypto().createDecipheriv(name, key, iv);
  try {
    return Buffer.concat([decryption.update(encrypted), decryption.final()]);
  } catch {
    throw new StorePasswordError();
  }
}

function iterationsOf(count: DerValue | undefined): number {
  const iterations = readInteger(count);
  if (iterations < 1 || iterations > MAX_ITERATIONS)
    throw new CorruptDataError(`${iterations} iterations, ${MAX_ITERATIONS} are the limit`);
  return iterations;
}

/** Source: RFC 7292 appendix B.2. */
function derivePkcs12(
  digest: string,
  password: string,
  salt: Buffer,
  iterations: number,
  purpose: number,
  length: number,
): Buffer {
  const blockBytes = digest === 'sha384' || digest === 'sha512' ? 128 : 64;
  const diversifier = Buffer.alloc(blockBytes, purpose);
  const secret = Buffer.concat([utf16PasswordOf(password), Buffer.alloc(2)]);
  const input = Buffer.concat([repeatToBlocks(salt, blockBytes), repeatToBlocks(secret, blockBytes)]);
  const output: Buffer[] = [];

  for (let size = 0; size < length; ) {
    let hash = crypto().createHash(digest).update(diversifier).update(input).digest();
    for (let i = 1; i < iterations; i++) hash = crypto().hash(digest, hash, 'buffer');
    output.push(hash);
    size += hash.length;
    const addend = repeatToBlocks(hash, blockBytes).subarray(0, blockBytes);
    for (let at = 0; at < input.length; at += blockBytes) addWithOne(input.subarray(at, at + blockBytes), addend);
  }

  return Buffer.concat(output).subarray(0, length);
}

/** Repeats `bytes` to fill a whole number of blocks. */
function repeatToBlocks(bytes: Buffer, blockBytes: number): Buffer {
  return Buffer.alloc(Math.ceil(bytes.length / blockBytes) * blockBytes, bytes);
}

/** Adds `addend + 1` to a big-endian number in place, and discards any overflow. */
function addWithOne(number: Buffer, addend: Buffer): void {
  let carry = 1;
  for (let i = number.length - 1; i >= 0; i--) {
    carry += number[i]! + addend[i]!;
    number[i] = carry & 0xff;
    carry >>= 8;
  }
}
