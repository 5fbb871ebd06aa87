/**
 * The client side of OAUTHBEARER (RFC 7628).
 * Source: org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslClient.
 */
import { Buffer } from 'node:buffer';
import { StateError } from '@skarab/base';
import type { SaslClient } from '../../sasl-client.ts';

const SEPARATOR = '\x01';

/** `token` returns a valid token. `extensions` are sent to the server with it. */
export function bearerClient(
  token: () => Promise<string>,
  extensions: ReadonlyMap<string, string> = new Map(),
): SaslClient {
  const pairs = [...extensions].map(([name, value]) => `${name}=${value}${SEPARATOR}`).join('');

  return {
    mechanism: 'OAUTHBEARER',
    begin() {
      let state: 'new' | 'sent' | 'rejected' = 'new';
      return {
        async respond(challenge) {
          if (state === 'new') {
            state = 'sent';
            return Buffer.from(`n,,${SEPARATOR}auth=Bearer ${await token()}${SEPARATOR}${pairs}${SEPARATOR}`);
          }
          if (challenge.length === 0) return undefined;
          if (state === 'rejected') throw new StateError(`the server rejects the token: ${Buffer.from(challenge)}`);
          // The server fails the authentication only after the client has acknowledged its error message.
          state = 'rejected';
          return Buffer.from(SEPARATOR);
        },
      };
    },
  };
}
