/**
 * Kafka's 128-bit IDs, represented by their text form everywhere: 22 characters of URL-safe base64 without padding.
 *
 * Strings are cheap map keys and readable in logs. The codec converts them to and from 16 bytes.
 * Source: org.apache.kafka.common.Uuid.
 */
import { Buffer } from 'node:buffer';
import type { Random, RandomBytes } from './random.ts';

export type Uuid = string;

/** The all-zero UUID, which means that there is no ID. */
export const ZERO_UUID: Uuid = 'AAAAAAAAAAAAAAAAAAAAAA';
/** The reserved topic ID of `__cluster_metadata` (0:1). */
export const METADATA_TOPIC_ID: Uuid = 'AAAAAAAAAAAAAAAAAAAAAQ';

export function uuidFromBytes(bytes: Uint8Array, position = 0): Uuid {
  const view = Buffer.from(bytes.buffer, bytes.byteOffset + position, 16);
  return view.toString('base64url');
}

/** Writes 16 bytes at `position`. */
export function uuidToBytes(uuid: Uuid, target: Uint8Array, position = 0): void {
  Buffer.from(target.buffer, target.byteOffset, target.byteLength).write(uuid, position, 16, 'base64url');
}

/** Returns whether `text` is a UUID in Kafka's 22-character base64 form. */
export function isUuid(text: string): boolean {
  return /^[A-Za-z0-9_-]{21}[AQgw]$/.test(text);
}

/** Returns a random version 4 UUID whose text does not begin with a dash, like Kafka's tools. */
export function randomUuid(randomBytes: RandomBytes): Uuid {
  for (;;) {
    const text = uuidFromBytes(asVersion4(randomBytes(16)));
    if (!text.startsWith('-')) return text;
  }
}

/** Formats the first 16 bytes as other systems write a UUID: `01234567-89ab-cdef-0123-456789abcdef`. */
export function hexUuid(bytes: Uint8Array): string {
  const hex = Buffer.from(bytes.subarray(0, 16)).toString('hex');
  return hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

/** Returns a random version 4 UUID in the form of `hexUuid`. */
export function randomHexUuid(random: Random): string {
  return hexUuid(asVersion4(random.bytes(16)));
}

function asVersion4(bytes: Uint8Array): Uint8Array {
  bytes[6] = (bytes[6]! & 0x0f) | 0x40;
  bytes[8] = (bytes[8]! & 0x3f) | 0x80;
  return bytes;
}
