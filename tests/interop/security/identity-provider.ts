/**
 * A small OAuth identity provider: a token endpoint for client credentials, and the keys (JWKS) that verify its tokens.
 *
 * Clients prove their identity with the secret `SECRET`, or with an assertion that `clientKey` has signed.
 */
import { createServer, type IncomingMessage, type RequestListener, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { CertificateAuthority } from '@skarab/network/testing';
import { type CryptoKey, exportJWK, generateKeyPair, type JWK, jwtVerify, SignJWT } from 'jose';

export const AUDIENCE = 'kafka';
export const SECRET = 'client-secret';

/** Claims of a token that differ from those of a valid one. */
export interface TokenChanges {
  readonly issuer?: string;
  readonly audience?: string;
  /** Relative to now. */
  readonly expiresInSeconds?: number;
}

export class IdentityProvider {
  /** Has signed the certificate of `securedUrl`. */
  readonly ca = new CertificateAuthority('ca');
  readonly #server: Server;
  readonly #securedServer: Server;
  /** Verifies assertions; undefined accepts only the secret. */
  clientKey: CryptoKey | undefined;
  #keyId = 0;
  #algorithm = '';
  #key: CryptoKey | undefined;
  #jwk: JWK | undefined;

  private constructor() {
    const serve: RequestListener = (request, response) => {
      const answer = request.url === '/jwks' ? Promise.resolve({ keys: [this.#jwk] }) : this.#grant(request);
      void answer.then(
        (body) => response.setHeader('content-type', 'application/json').end(JSON.stringify(body)),
        (error: unknown) => response.writeHead(401).end(JSON.stringify({ error: String(error) })),
      );
    };
    this.#server = createServer(serve);
    this.#securedServer = createSecureServer(this.ca.issue('provider', ['127.0.0.1']), serve);
  }

  /** Starts a provider that ends with the test. */
  static async start(t: TestContext): Promise<IdentityProvider> {
    const provider = new IdentityProvider();
    await provider.rotate('RS256');
    for (const server of [provider.#server, provider.#securedServer]) {
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
      t.after(() => server.close());
    }
    return provider;
  }

  get issuer(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** The same endpoints over HTTPS. */
  get securedUrl(): string {
    return `https://127.0.0.1:${(this.#securedServer.address() as AddressInfo).port}`;
  }

  /** Replaces the key. */
  async rotate(algorithm: string): Promise<void> {
    const { privateKey, publicKey } = await generateKeyPair(algorithm);
    this.#key = privateKey;
    this.#algorithm = algorithm;
    this.#jwk = { ...(await exportJWK(publicKey)), kid: `k${++this.#keyId}`, alg: algorithm, use: 'sig' };
  }

  token(user: string, { issuer = this.issuer, audience = AUDIENCE, expiresInSeconds = 300 }: TokenChanges = {}) {
    const nowSeconds = Math.floor(Date.now() / 1000);
    return new SignJWT({ scope: 'kafka' })
      .setProtectedHeader({ alg: this.#algorithm, kid: `k${this.#keyId}` })
      .setSubject(user)
      .setIssuer(issuer)
      .setAudience(audience)
      .setIssuedAt(nowSeconds - 10)
      .setExpirationTime(nowSeconds + expiresInSeconds)
      .sign(this.#key!);
  }

  async #grant(request: IncomingMessage): Promise<object> {
    const form = new URLSearchParams(await text(request));
    const assertion = form.get('client_assertion');
    const credentials = request.headers.authorization?.slice('Basic '.length) ?? '';
    const [user = '', secret] = Buffer.from(credentials, 'base64').toString().split(':');
    if (assertion === null && secret !== SECRET) throw new Error('invalid_client');
    const subject = assertion === null ? user : (await jwtVerify(assertion, this.clientKey!)).payload.sub!;
    return { token_type: 'Bearer', expires_in: 300, access_token: await this.token(subject) };
  }
}
