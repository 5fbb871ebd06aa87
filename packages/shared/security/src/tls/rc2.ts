/**
 * Decrypts RC2 in CBC mode, which protects the certificates in PKCS #12 stores written by OpenSSL 1 and by Java before
 * 11.0.12. The OpenSSL inside Node.js no longer has it. Source: RFC 2268.
 */
import { Buffer } from 'node:buffer';

const BLOCK_BYTES = 8;
const EXPANDED_BYTES = 128;

// biome-ignore format: a table
const PI = [
  217,120,249,196,25,221,181,237,40,233,253,121,74,160,216,157,198,126,55,131,43,118,83,142,98,76,100,136,68,139,251,162,
  23,154,89,245,135,179,79,19,97,69,109,141,9,129,125,50,189,143,64,235,134,183,123,11,240,149,33,34,92,107,78,130,
  84,214,101,147,206,96,178,28,115,86,192,20,167,140,241,220,18,117,202,31,59,190,228,209,66,61,212,48,163,60,182,38,
  111,191,14,218,70,105,7,87,39,242,29,155,188,148,67,3,248,17,199,246,144,239,62,231,6,195,213,47,200,102,30,215,
  8,232,234,222,128,82,238,247,132,170,114,172,53,77,106,42,150,26,210,113,90,21,73,116,75,159,208,94,4,24,164,236,
  194,224,65,110,15,81,203,204,36,145,175,80,161,244,112,57,153,124,58,133,35,184,180,122,252,2,54,91,37,85,151,49,
  45,93,250,152,227,138,146,174,5,223,41,16,103,108,186,201,211,0,230,207,225,158,168,44,99,22,1,63,88,226,137,169,
  13,56,52,27,171,51,255,176,187,72,12,95,185,177,205,46,197,243,219,71,229,165,156,119,10,166,32,104,254,127,193,173,
];

/**
 * Returns the plaintext without its padding, or undefined if the padding is invalid, which means that the key is wrong.
 * The effective key size is the key's length.
 */
export function decryptRc2Cbc(key: Buffer, iv: Buffer, encrypted: Buffer): Buffer | undefined {
  const words = expandKey(key);
  const plain = Buffer.alloc(encrypted.length);
  let previous = iv;
  for (let at = 0; at + BLOCK_BYTES <= encrypted.length; at += BLOCK_BYTES) {
    const block = encrypted.subarray(at, at + BLOCK_BYTES);
    decryptBlock(words, block, plain.subarray(at, at + BLOCK_BYTES));
    for (let i = 0; i < BLOCK_BYTES; i++) plain[at + i]! ^= previous[i]!;
    previous = block;
  }
  const padding = plain.at(-1) ?? 0;
  const isPadded = padding >= 1 && padding <= BLOCK_BYTES && plain.subarray(-padding).every((byte) => byte === padding);
  return isPadded ? plain.subarray(0, plain.length - padding) : undefined;
}

function expandKey(key: Buffer): Uint16Array {
  const bytes = Buffer.alloc(EXPANDED_BYTES);
  key.copy(bytes);
  for (let i = key.length; i < EXPANDED_BYTES; i++) bytes[i] = PI[(bytes[i - 1]! + bytes[i - key.length]!) & 0xff]!;
  const first = EXPANDED_BYTES - key.length;
  bytes[first] = PI[bytes[first]!]!;
  for (let i = first - 1; i >= 0; i--) bytes[i] = PI[bytes[i + 1]! ^ bytes[i + key.length]!]!;
  return Uint16Array.from({ length: EXPANDED_BYTES / 2 }, (_, i) => bytes.readUInt16LE(2 * i));
}

/**
 * Decrypts one block by undoing RC2's 16 mixing rounds in reverse order. A mashing round is undone after the 5th and
 * the 11th of them.
 */
function decryptBlock(key: Uint16Array, block: Buffer, out: Buffer): void {
  const r = Uint16Array.from({ length: 4 }, (_, i) => block.readUInt16LE(2 * i));
  const shifts = [1, 2, 3, 5];
  for (let round = 15; round >= 0; round--) {
    for (let i = 3; i >= 0; i--) {
      const a = r[(i + 3) & 3]!;
      const b = r[(i + 2) & 3]!;
      const c = r[(i + 1) & 3]!;
      const rotated = (r[i]! >>> shifts[i]!) | (r[i]! << (16 - shifts[i]!));
      r[i] = rotated - key[4 * round + i]! - (a & b) - (~a & c);
    }
    if (round === 5 || round === 11) for (let i = 3; i >= 0; i--) r[i]! -= key[r[(i + 3) & 3]! & 63]!;
  }
  for (const [i, word] of r.entries()) out.writeUInt16LE(word, 2 * i);
}
