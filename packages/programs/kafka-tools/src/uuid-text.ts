/** Validates UUIDs that users enter. Source: org.apache.kafka.common.Uuid. */
import { StateError } from '@skarab/base';

/** @throws StateError with Kafka's messages. */
export function checkUuidText(text: string): void {
  if (text.length > 24)
    throw new StateError(
      `Input string with prefix \`${text.slice(0, 24)}\` is too long to be decoded as a base64 UUID`,
    );
  const { length } = Buffer.from(text, 'base64url');
  if (length !== 16)
    throw new StateError(
      `Input string \`${text}\` decoded as ${length} bytes, which is not equal to the expected 16 bytes of a base64-encoded UUID`,
    );
}
