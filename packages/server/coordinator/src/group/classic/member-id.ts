/**
 * Member IDs in Kafka's format.
 */
import { Buffer } from 'node:buffer';
import type { Random } from '@skarab/base';

/**
 * Returns a new member ID, which is a prefix followed by a random UUID. The prefix is the instance ID for a static
 * member, and the client ID otherwise.
 */
export function newMemberId(random: Random, clientId: string, groupInstanceId: string | null): string {
  const bytes = random.bytes(16);
  bytes[6] = (bytes[6]! & 0x0f) | 0x40;
  bytes[8] = (bytes[8]! & 0x3f) | 0x80;
  const hex = Buffer.from(bytes).toString('hex');
  const uuid = [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join('-');
  return `${groupInstanceId ?? clientId}-${uuid}`;
}
