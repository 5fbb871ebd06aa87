/** The client side of PLAIN (RFC 4616). Source: org.apache.kafka.common.security.plain.PlainLoginModule. */
import { Buffer } from 'node:buffer';
import type { SaslClient } from '../sasl-client.ts';

export function plainClient(user: string, password: string): SaslClient {
  const token = Buffer.from(`\0${user}\0${password}`);
  return {
    mechanism: 'PLAIN',
    begin() {
      let next: Uint8Array | undefined = token;
      return {
        respond() {
          const current = next;
          next = undefined;
          return Promise.resolve(current);
        },
      };
    },
  };
}
