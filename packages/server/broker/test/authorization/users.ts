/** Connections that have authenticated with SASL/PLAIN, by listener and user. */
import {
  ApiKey,
  newSaslAuthenticateRequest,
  newSaslHandshakeRequest,
  type SaslAuthenticateResponse,
} from '@skarab/protocol';
import { RawClient } from '../../../../../tests/harness/raw-client/raw-client.ts';
import type { ListenerKind } from '../../../../../tools/api-access/access-rules.ts';
import type { Target } from '../transcript/script.ts';

/** The password of all users. */
export const PASSWORD = 'secret';

export class Users {
  readonly #target: Target;
  readonly #clients = new Map<string, RawClient>();

  constructor(target: Target) {
    this.#target = target;
  }

  async client(listener: ListenerKind, user: string): Promise<RawClient> {
    const key = `${listener} ${user}`;
    const known = this.#clients.get(key);
    if (known !== undefined && !known.isClosed) return known;
    const client = await RawClient.connect(listener === 'broker' ? this.#target.port : this.#target.controllerPort);
    this.#clients.set(key, client);
    await client.call(ApiKey.SASL_HANDSHAKE, 1, newSaslHandshakeRequest({ mechanism: 'PLAIN' }));
    const request = newSaslAuthenticateRequest({ authBytes: Buffer.from(`\0${user}\0${PASSWORD}`) });
    const { errorCode, errorMessage } = await client.call<SaslAuthenticateResponse>(
      ApiKey.SASL_AUTHENTICATE,
      2,
      request,
    );
    if (errorCode !== 0) throw new Error(`${user} cannot log in: ${errorMessage}`);
    return client;
  }

  close(): void {
    for (const client of this.#clients.values()) client.close();
  }
}
