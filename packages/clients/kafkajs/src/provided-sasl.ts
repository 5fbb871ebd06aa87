/**
 * Runs kafkajs authentication providers, for SASL mechanisms that the client does not implement.
 *
 * A provider pushes its messages to the broker with `saslAuthenticate`, whereas the client pulls each message from its
 * `SaslClient`. This file bridges the two. In both directions, kafkajs prefixes each message with its length.
 */
import { Buffer } from 'node:buffer';
import type { SaslClient, SaslClientExchange } from '@skarab/client';
import type { Address } from '@skarab/connections';
import type { Logger } from './logger.ts';
import { translatedError } from './translated-error.ts';

/**
 * One step of a custom authentication: how to encode the request, and how to read the response. Both messages begin
 * with their length in 4 bytes.
 */
export interface SaslAuthenticateArgs<Result> {
  request: { encode: () => Buffer | Promise<Buffer> };
  response?: { decode: (rawResponse: Buffer) => Buffer | Promise<Buffer>; parse: (data: Buffer) => Result };
}

/** What a custom authentication provider receives. `saslAuthenticate` exchanges one message with the broker. */
export interface AuthenticationProviderArgs {
  host: string;
  port: number;
  logger: Logger;
  /** Sends one SASL message, and resolves with the parsed response, or with undefined if no `response` is expected. */
  saslAuthenticate: <Result>(args: SaslAuthenticateArgs<Result>) => Promise<Result | undefined>;
}

/** Authenticates one connection. */
export interface Authenticator {
  /** Exchanges all SASL messages. It must reject if authentication fails. */
  authenticate: () => Promise<void>;
}

/** A custom SASL mechanism, for the option `sasl`. */
export interface Mechanism {
  mechanism: string;
  /** Called for each connection, and again before the session of a connection expires. */
  authenticationProvider: (args: AuthenticationProviderArgs) => Authenticator;
}

export interface AwsCredentials {
  authorizationIdentity: string;
  accessKeyId: string;
  secretAccessKey: string;
  sessionToken?: string;
}

const LENGTH_BYTES = 4;

export function providedSasl({ mechanism, authenticationProvider }: Mechanism, logger: Logger): SaslClient {
  const name = mechanism.toUpperCase();
  return {
    mechanism: name,
    begin: (host, port = -1) =>
      new ProvidedExchange(authenticationProvider, { host, port }, logger.namespace(`SaslAuthenticator-${name}`)),
  };
}

/**
 * The mechanism `AWS`, which needs a broker plugin. Its only message contains the credentials, separated by zero bytes.
 */
export function awsSasl(credentials: AwsCredentials): SaslClient {
  const { authorizationIdentity, accessKeyId, secretAccessKey, sessionToken = '' } = credentials;
  const message = Buffer.from([authorizationIdentity, accessKeyId, secretAccessKey, sessionToken].join('\0'));
  return {
    mechanism: 'AWS',
    begin: () => {
      const messages = [message];
      return { respond: async () => messages.pop() };
    },
  };
}

class ProvidedExchange implements SaslClientExchange {
  readonly #provider: Mechanism['authenticationProvider'];
  readonly #address: Address;
  readonly #logger: Logger;
  /** The next message of the provider. */
  #next = Promise.withResolvers<Buffer>();
  /** The broker's response to the provider's last message. */
  #response: PromiseWithResolvers<Buffer> | undefined;
  /**
   * Settles when the provider's `authenticate` does, which may be before the broker has responded. Undefined before the
   * provider starts.
   */
  #ended: Promise<undefined> | undefined;

  constructor(provider: Mechanism['authenticationProvider'], address: Address, logger: Logger) {
    this.#provider = provider;
    this.#address = address;
    this.#logger = logger;
  }

  respond(challenge: Uint8Array): Promise<Uint8Array | undefined> {
    this.#next = Promise.withResolvers();
    const length = Buffer.alloc(LENGTH_BYTES);
    length.writeInt32BE(challenge.length);
    this.#response?.resolve(Buffer.concat([length, challenge]));
    this.#ended ??= this.#run();
    return Promise.race([this.#next.promise, this.#ended]);
  }

  /** Reports the failure to the provider, so that it can drop cached credentials. */
  onFailed(error: Error): void {
    this.#response?.reject(translatedError(error));
  }

  async #run(): Promise<undefined> {
    const saslAuthenticate = async <Result>({ request, response }: SaslAuthenticateArgs<Result>) => {
      const message = await request.encode();
      const received = Promise.withResolvers<Buffer>();
      this.#response = received;
      this.#next.resolve(message.subarray(LENGTH_BYTES));
      const bytes = await received.promise;
      return response?.parse(await response.decode(bytes));
    };
    await this.#provider({ ...this.#address, logger: this.#logger, saslAuthenticate }).authenticate();
  }
}
