/**
 * Wraps Google's Cloud Storage client. It adds an abort signal and the current credentials to each request, and
 * classifies the errors.
 *
 * The client is `@googleapis/storage`, because the requests of `@google-cloud/storage` cannot be aborted.
 */
import { readFile } from 'node:fs/promises';
import type { Agent } from 'node:http';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { auth, type StreamMethodOptions, storage } from '@googleapis/storage';
import type { Clock } from '@skarab/base';
import { newAgent } from './agents.ts';
import { type Failure, failureOfStatus, unreachable } from './requests.ts';

export interface GcsClientOptions {
  readonly clock: Clock;
  /** Default: https://storage.googleapis.com. */
  readonly endpoint?: string | undefined;
  /** The contents of a credentials file, or a JSON object that has only an `access_token`. */
  readonly credentialsJson?: string | undefined;
  /** The path of a credentials file, which is read again every ten seconds. */
  readonly credentialsPath?: string | undefined;
  /**
   * Whether to use Application Default Credentials. If this is false and there are no other credentials, requests are
   * anonymous. Default: true.
   */
  readonly usesDefaultCredentials?: boolean | undefined;
}

export interface GcsRequest {
  readonly signal: AbortSignal;
  readonly headers?: Readonly<Record<string, string>>;
  /** An HTTP status above 299 that counts as success for this request. */
  readonly accepts?: number;
}

export interface GcsResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** The response body, which the caller must consume. */
  readonly data: Readable;
}

/** Calls a method of the SDK with these options. */
export type GcsCall = (options: StreamMethodOptions) => Promise<{ status: number; headers: object; data: Readable }>;

type Authorization = () => Promise<Record<string, string>>;

const SCOPE = 'https://www.googleapis.com/auth/devstorage.read_write';
const RELOAD_MS = 10_000;
/** The timeout for fetching an access token. Several requests share that fetch, so it needs a deadline of its own. */
const TOKEN_TIMEOUT_MS = 30_000;

/** An error that has already been classified, so that `failureOf` need not interpret it. */
class GcsError extends Error {
  readonly failure: Failure;

  constructor(failure: Failure) {
    super();
    this.failure = failure;
  }
}

export const failureOf = (error: Error): Failure => (error instanceof GcsError ? error.failure : unreachable(error));

const refused = (reason: string): GcsError => new GcsError({ code: 'REFUSED', reason });

/**
 * Wraps a body in a stream. With a buffer, the SDK would throw an uncaught error if the request were aborted before it
 * is sent.
 */
export const bodyOf = (parts: readonly Uint8Array[]): Readable => Readable.from(parts);

export class GcsClient {
  readonly objects = storage('v1').objects;
  /**
   * The SDK's plain HTTP transport, for the session URLs of resumable uploads. The SDK has no methods for these, and
   * they need no further authorization.
   */
  readonly sessions = new auth.OAuth2().transporter;
  readonly #options: GcsClientOptions;
  readonly #endpoint: string;
  readonly #agent: Agent;
  #credentials: { readonly json: string | undefined; readonly authorize: Authorization; readMs: number } | undefined;

  constructor(options: GcsClientOptions) {
    this.#options = options;
    this.#endpoint = (options.endpoint ?? 'https://storage.googleapis.com').replace(/\/$/, '');
    this.#agent = newAgent(new URL(this.#endpoint).protocol);
  }

  /** Sends one request. Pass its errors to `failureOf`, which classifies them. */
  async send({ signal, headers, accepts }: GcsRequest, call: GcsCall): Promise<GcsResponse> {
    const response = await call({
      rootUrl: this.#endpoint,
      // Add the access token here. If the SDK fetched it, an error status from the token endpoint would look like an
      // error status from the bucket.
      headers: { ...(await this.#authorization()), ...headers },
      agent: this.#agent,
      signal,
      retry: false,
      redirect: 'manual',
      responseType: 'stream',
      validateStatus: () => true,
    });
    const { status, data } = response;
    if (status >= 300 && status !== accepts) throw errorOf(status, await text(data));
    return { status, data, headers: Object.fromEntries(new Headers(response.headers as Headers)) };
  }

  close(): void {
    this.#agent.destroy();
  }

  async #authorization(): Promise<Record<string, string>> {
    const { clock, credentialsPath: path, credentialsJson, usesDefaultCredentials = true } = this.#options;
    if ((path ?? credentialsJson) === undefined && !usesDefaultCredentials) return {};
    if (this.#credentials === undefined || clock.monotonicMs() - this.#credentials.readMs > RELOAD_MS) {
      const json =
        path === undefined
          ? credentialsJson
          : await readFile(path, 'utf8').catch(() => Promise.reject(refused(`the file ${path} cannot be read`)));
      const old = this.#credentials;
      this.#credentials = {
        json,
        authorize: old !== undefined && old.json === json ? old.authorize : authorizationOf(json),
        readMs: clock.monotonicMs(),
      };
    }
    return this.#credentials.authorize();
  }
}

function authorizationOf(json: string | undefined): Authorization {
  const credentials = json === undefined ? undefined : objectIn(json);
  if (json !== undefined && credentials === undefined) throw refused('the credentials are not a JSON object');

  const token = credentials?.['type'] === undefined ? credentials?.['access_token'] : undefined;
  if (typeof token === 'string') return async () => ({ authorization: `Bearer ${token}` });
  const clientOptions = { transporterOptions: { timeout: TOKEN_TIMEOUT_MS } };
  const client = new auth.GoogleAuth({ scopes: SCOPE, clientOptions, ...(credentials && { credentials }) });

  return async () => {
    try {
      return Object.fromEntries(await client.getRequestHeaders());
    } catch (error) {
      const { message, status, config } = error as Error & { status?: number; config?: object };
      if (message.startsWith('Could not load the default credentials'))
        throw refused('no credentials were found; set GOOGLE_APPLICATION_CREDENTIALS, or use a workload identity');
      // Without a status, only a failed HTTP request is transient. Such an error has a `config` field.
      const isTransient = status === undefined ? config !== undefined : status >= 500 || status === 429;
      throw isTransient
        ? error
        : refused(
            'the credentials are malformed, or Google does not accept them; check the key of the service account',
          );
    }
  };
}

/** Parses a JSON object without exposing the error of `JSON.parse`, which would quote a secret. */
function objectIn(json: string): Record<string, unknown> | undefined {
  try {
    const value: unknown = JSON.parse(json);
    return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : undefined;
  } catch {
    return undefined;
  }
}

function errorOf(status: number, body: string): GcsError {
  const message = String((objectIn(body)?.['error'] as { message?: unknown } | undefined)?.message ?? body);
  if (status === 404 && /bucket does not exist/i.test(message))
    return refused('the bucket does not exist; create it, or correct its name');
  if (status === 404) return new GcsError('missing');
  if (status === 401) return refused('the credentials are missing, wrong or have expired');
  if (status === 403)
    return refused(
      'access is denied; the credentials need the role Storage Object User, and the project needs billing',
    );
  return new GcsError(failureOfStatus(status, message));
}
