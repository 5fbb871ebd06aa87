/**
 * Kafka's 128-bit IDs, represented by their text form everywhere: 22 characters of URL-safe base64 without padding.
 *
 * Strings are cheap map keys and readable in logs. The codec converts them to and from 16 bytes.
 * Source: org.apache.kafka.common.Uuid.
 */
import { Buffer } from 'node:buffer';
import type { RandomBytes } from './random.ts';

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
    const bytes = randomBytes(16);
    bytes[6] = (bytes[6]! & 0x0f) | 0x40;
    bytes[8] = (bytes[8]! & 0x3f) | 0x80;
    const text = uuidFromBytes(bytes);
    if (!text.startsWith('-')) return text;
  }
}
