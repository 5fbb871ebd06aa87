/**
 * Sends POST requests to the endpoint, with authentication and retries. Error messages name only the host, because the
 * rest of a URL often contains a secret.
 */
import { AccessTokens, loadTls, type TokenRequest } from '@skarab/connect-plugins/http';
import { RetriableError, type SinkTaskContext, sleep } from '@skarab/connector';
import { HttpClient, type TlsFiles } from '@skarab/http-client';
import { classifyStatus, retryAfterMs } from './core/responses.ts';
import type { HttpSettings, settings } from './settings.ts';

export type Context = SinkTaskContext<typeof settings>;

/**
 * The longest sleep inside one `put`. The worker cannot commit or rebalance meanwhile, so a longer backoff is split
 * across retries of `put`.
 */
const MAX_WAIT_MS = 10_000;
const MAX_TOKEN_RESPONSE_SIZE = 1 << 20;

function buildTokenRequest(values: HttpSettings): TokenRequest {
  const id = values['oauth2.client.id'];
  const secret = values['oauth2.client.secret'];
  const isInForm = values['oauth2.client.authorization.mode'] === 'URL';
  return {
    url: values['oauth2.access.token.url']!,
    form: {
      [values['oauth2.request.grant.type.property']]: values['oauth2.grant.type'],
      scope: values['oauth2.client.scope'],
      ...(isInForm && {
        [values['oauth2.request.client.id.property']]: id,
        [values['oauth2.request.client.secret.property']]: secret,
      }),
    },
    credentials: isInForm ? undefined : `${id}:${secret}`,
    property: values['oauth2.response.token.property'],
  };
}

function buildHeaders(values: HttpSettings): Record<string, string> {
  const additional = values['http.headers.additional'].map((header) =>
    header.split(/:(.*)/, 2).map((part) => part.trim()),
  );
  const all = [
    ...additional,
    ['content-type', values['http.headers.content.type']],
    ['authorization', values['http.headers.authorization']],
  ];
  return Object.fromEntries(all.filter(([, value]) => value !== null));
}

export class Endpoint {
  readonly #context: Context;
  readonly #name: string;
  readonly #headers: Readonly<Record<string, string>>;
  readonly #http: HttpClient;
  readonly #provider: HttpClient;
  readonly #tokens: AccessTokens | undefined;
  /** No request is sent before this monotonic time. */
  #notBeforeMs = 0;

  private constructor(context: Context, tls: TlsFiles) {
    const { settings: values, clock } = context;
    const timeoutMs = 1000 * values['http.timeout'];
    this.#context = context;
    this.#name = `The endpoint at ${new URL(values['http.url']).host}`;
    this.#headers = buildHeaders(values);
    this.#http = new HttpClient({ timeoutMs, tls, maxResponseBytes: 'truncate' });
    this.#provider = new HttpClient({ timeoutMs, tls, maxResponseBytes: MAX_TOKEN_RESPONSE_SIZE });
    this.#tokens =
      values['http.authorization.type'] === 'oauth2'
        ? new AccessTokens(this.#provider, clock, buildTokenRequest(values))
        : undefined;
  }

  /**
   * Loads the TLS files and creates the endpoint.
   *
   * @throws ConfigError if a keystore or truststore cannot be read.
   */
  static async open(context: Context): Promise<Endpoint> {
    const tls = await loadTls('http.', context.settings);
    return new Endpoint(context, { ...tls, rejectUnauthorized: !context.settings['http.ssl.trust.all.certs'] });
  }

  /**
   * Posts a body. Returns undefined once it is delivered, or the reason if the endpoint rejects it permanently.
   *
   * @throws RetriableError
   * @throws Error if the connector is misconfigured.
   */
  async post(body: Uint8Array): Promise<string | undefined> {
    const { settings: values, logger, signal } = this.#context;
    for (let retries = 0; ; retries++) {
      await this.#waitUntilDue();
      try {
        return await this.#attempt(body);
      } catch (error) {
        if (!(error instanceof RetriableError) || signal.aborted) throw error;
        const isLast = retries >= values['max.retries'];
        this.#delay((isLast ? values['kafka.retry.backoff.ms'] : null) ?? values['retry.backoff.ms']);
        if (isLast) throw error;
        logger.warn({ reason: error.message }, 'A request has failed, and will be repeated.');
      }
    }
  }

  close(): void {
    this.#http.close();
    this.#provider.close();
  }

  #delay(delayMs: number): void {
    this.#notBeforeMs = Math.max(this.#notBeforeMs, this.#context.clock.monotonicMs() + delayMs);
  }

  async #waitUntilDue(): Promise<void> {
    const { clock, signal } = this.#context;
    const waitMs = this.#notBeforeMs - clock.monotonicMs();
    if (waitMs > 0) await sleep(clock, Math.min(waitMs, MAX_WAIT_MS), signal);
    if (waitMs > MAX_WAIT_MS)
      throw new RetriableError(
        `${this.#name} gets no request for ${Math.ceil((waitMs - MAX_WAIT_MS) / 1000)} more seconds`,
      );
  }

  async #attempt(body: Uint8Array): Promise<string | undefined> {
    const { settings: values, clock } = this.#context;
    let response = await this.#send(body);
    if (this.#tokens !== undefined && values['oauth2.token.renew.on.status.codes'].includes(String(response.status))) {
      this.#tokens.forget();
      response = await this.#send(body);
    }
    const outcome = classifyStatus(response.status);
    const reason = `${this.#name} responded with the status ${response.status}`;
    if (outcome === 'misconfigured')
      throw new Error(`${reason}. Check http.url, the authorization and the headers. Redirects are not followed.`);
    if (outcome === 'delivered') return undefined;
    // The body says why, but may quote the record. So it goes only into the error of that record.
    if (outcome === 'rejected') return [reason, response.text().replace(/\s+/g, ' ').trim()].filter(Boolean).join(': ');
    this.#delay(retryAfterMs(response.headers['retry-after'], clock.nowMs()));
    throw new RetriableError(reason);
  }

  async #send(body: Uint8Array) {
    const { settings: values, signal } = this.#context;
    const token = await this.#tokens?.current(signal);
    const headers =
      token === undefined ? this.#headers : { ...this.#headers, authorization: `${token.type} ${token.text}` };
    return this.#http.request(values['http.url'], { method: 'POST', headers, body, signal }).catch((error: Error) => {
      throw new RetriableError(`${this.#name} cannot be reached: ${error.message}`);
    });
  }
}
