/** Java's `hashCode` for the types that Kafka uses as keys. Each result is a signed 32-bit integer. */
import { type Uuid, uuidToBytes } from '../uuid.ts';

/**
 * Returns Java's `String.hashCode`: a signed 32-bit hash with the multiplier 31 over UTF-16 units. To hash a
 * concatenation, pass the hash of the string before `text` as `prefixHash`.
 */
export function javaHashCode(text: string, prefixHash = 0): number {
  let hash = prefixHash;
  for (let i = 0; i < text.length; i++) hash = (Math.imul(hash, 31) + text.charCodeAt(i)) | 0;
  return hash;
}

/** `Uuid.hashCode`: the exclusive or of the four 32-bit words. */
export function uuidHashCode(uuid: Uuid): number {
  uuidToBytes(uuid, uuidBytes);
  return uuidView.getInt32(0) ^ uuidView.getInt32(4) ^ uuidView.getInt32(8) ^ uuidView.getInt32(12);
}

const uuidBytes = new Uint8Array(16);
const uuidView = new DataView(uuidBytes.buffer);

/** Returns Java's `Integer.hashCode`. */
export function intHashCode(value: number): number {
  return value;
}
