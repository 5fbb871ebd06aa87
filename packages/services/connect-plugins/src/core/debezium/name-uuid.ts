import { crypto, hexUuid } from '@skarab/base';

/** Equivalent to Java's `UUID.nameUUIDFromBytes`. Debezium uses it for the TOAST placeholder of UUID arrays. */
export function nameUuid(bytes: Uint8Array): string {
  const hash = crypto().createHash('md5').update(bytes).digest();
  hash[6] = (hash[6]! & 0x0f) | 0x30;
  hash[8] = (hash[8]! & 0x3f) | 0x80;
  return hexUuid(hash);
}
