/** Requests of an authentication on listeners without SASL. */
import { ApiKey, newSaslAuthenticateRequest, newSaslHandshakeRequest } from '@skarab/protocol';
import type { Script } from '../transcript/script.ts';

export const authenticationScript: Script = {
  name: 'authentication',
  run: async (r) => {
    const handshake = newSaslHandshakeRequest({ mechanism: 'PLAIN' });
    const token = newSaslAuthenticateRequest({ authBytes: Buffer.from('\0alice\0secret') });
    await r.call('a mechanism without SASL', ApiKey.SASL_HANDSHAKE, [0, 1], handshake);
    await r.call('a token without SASL', ApiKey.SASL_AUTHENTICATE, [0, 2], token);
    const on = 'controller';
    await r.call('a mechanism without SASL, at the controller', ApiKey.SASL_HANDSHAKE, 1, handshake, { on });
    await r.call('a token without SASL, at the controller', ApiKey.SASL_AUTHENTICATE, 2, token, { on });
  },
};
