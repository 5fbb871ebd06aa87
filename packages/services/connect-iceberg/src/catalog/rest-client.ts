/** Sends authenticated requests to a REST catalog. */
import { AccessTokens, loadTls } from '@skarab/connect-plugins/http';
import { PermanentError, parseJson, RetriableError, stringifyJson, withoutPrefix } from '@skarab/connector';
import { HttpClient, type ReceivedResponse } from '@skarab/http-client';
import { joinLocation } from '../core/location.ts';
import type { Context } from '../iceberg-settings.ts';
import { catalogProperties } from './catalog.ts';
import type { Signer } from './sigv4.ts';

const LIMITS = { timeoutMs: 60_000, maxResponseBytes: 64 * 2 ** 20 };
const UNAUTHENTICATED = [401, 419];

export class RestClient {
  readonly #context: Context;
  readonly #http: HttpClient;
  readonly #sign: Signer | undefined;
  readonly #headers: Readonly<Record<string, string>>;
  readonly #tokens: AccessTokens | undefined;
  #hasSucceeded = false;

  private constructor(context: Context, http: HttpClient, sign: Signer | undefined) {
    const config = catalogProperties(context);
    const { token, credential } = context.settings['iceberg.catalog.rest.auth.type'] === 'none' ? {} : config;
    const given = Object.entries(withoutPrefix(config, 'header.')).map(([name, value]) => [name.toLowerCase(), value]);
    this.#context = context;
    this.#http = http;
    this.#sign = sign;
    this.#headers = {
      'content-type': 'application/json',
      ...(token && { authorization: `Bearer ${token}` }),
      ...Object.fromEntries(given),
    };
    if (credential === undefined) return;

    const {
      'oauth2-server-uri': url = joinLocation(config['uri']!, 'v1/oauth/tokens'),
      audience = null,
      resource = null,
    } = config;
    const [, client_id = null, client_secret = null] = /^(?:(.*?):)?(.*)$/s.exec(credential)!;
    const form = {
      grant_type: 'client_credentials',
      client_id,
      client_secret,
      scope: context.settings['iceberg.catalog.scope'],
      audience,
      resource,
    };
    context.checkUrl('iceberg.catalog.oauth2-server-uri', url);
    this.#tokens = new AccessTokens(http, context.clock, {
      url,
      form,
      credentials: undefined,
      property: 'access_token',
    });
  }

  static async create(context: Context): Promise<RestClient> {
    const { settings } = context;
    const isSigned =
      settings['iceberg.catalog.rest.sigv4-enabled'] || settings['iceberg.catalog.rest.auth.type'] === 'sigv4';
    const sign = isSigned ? (await import('./sigv4.ts')).createSigner(context) : undefined;
    return new RestClient(
      context,
      new HttpClient({ ...LIMITS, tls: await loadTls('iceberg.catalog.', settings) }),
      sign,
    );
  }

  /**
   * Sends a POST if there is a body, and otherwise a GET. Returns undefined for an error whose status and message match
   * `expected`.
   *
   * @throws RetriableError if the catalog is unavailable.
   * @throws PermanentError
   */
  async request<Body>(url: URL, body?: object, expected?: RegExp): Promise<Body | undefined> {
    const text = body && stringifyJson(body);
    let response = await this.#send(url, text);
    if (UNAUTHENTICATED.includes(response.status) && this.#tokens !== undefined) {
      this.#tokens.forget();
      response = await this.#send(url, text);
    }

    const { status } = response;
    const parsed = parseBody(response);
    if (response.ok && parsed !== undefined) {
      this.#hasSucceeded = true;
      return parsed as Body;
    }

    const reason = `${status} ${String(parsed?.error?.message ?? parsed?.message ?? 'without a JSON message').slice(0, 500)}`;
    if (expected?.test(reason)) return undefined;
    const message = `The catalog has responded to ${text ? 'POST' : 'GET'} ${url.pathname} with ${reason}`;
    // An ingress responds like this while the catalog is being redeployed.
    const isFromProxy = this.#hasSucceeded && parsed === undefined && (response.ok || status === 404);
    if (isFromProxy || status >= 500 || status === 408 || status === 429) throw new RetriableError(message);
    throw new PermanentError(
      [...UNAUTHENTICATED, 403].includes(status) ? `${message}. Check the credentials and their permissions.` : message,
    );
  }

  close(): void {
    this.#http.close();
  }

  async #send(url: URL, body: string | undefined): Promise<ReceivedResponse> {
    const { signal } = this.#context;
    const method = body === undefined ? 'GET' : 'POST';
    this.#context.checkUrl('iceberg.catalog.uri', url.href);
    const token = await this.#tokens?.current(signal);
    const unsigned = { ...this.#headers, ...(token && { authorization: `Bearer ${token.text}` }) };
    const headers = (await this.#sign?.(method, url, unsigned, body)) ?? unsigned;
    return this.#http.request(url, { method, headers, body, signal }).catch((error: Error) => {
      throw new RetriableError(`The catalog at ${url.host} is unavailable: ${error.message}`);
    });
  }
}

/** A SyntaxError must not escape, because it could quote vended credentials. */
function parseBody(response: ReceivedResponse): { error?: { message?: unknown }; message?: unknown } | undefined {
  try {
    return parseJson(response.text()) ?? undefined;
  } catch {
    return undefined;
  }
}
