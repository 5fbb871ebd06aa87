import type { Agent } from 'node:http';
import type { SecureContext } from 'node:tls';
import { exchange, type RawResponse, type RequestLimits } from './exchange.ts';
import { checkHost, publicLookup } from './public-addresses.ts';

/** Certificates and keys in PEM, as `tls.createSecureContext` takes them. */
export interface TlsFiles {
  /** The CA certificates to trust. Default: those that Node trusts. */
  readonly ca?: string | Buffer | string[] | undefined;
  /** The certificate chain of this client. */
  readonly cert?: string | Buffer | undefined;
  /** The private key of this client. */
  readonly key?: string | Buffer | undefined;
  /** The password of `key`. */
  readonly passphrase?: string | undefined;
  /** A prepared context to use instead of the fields above. */
  readonly secureContext?: SecureContext | undefined;
  /** Replaces the host name verification. The certificate chain is still verified. */
  readonly checkServerIdentity?: (() => undefined) | undefined;
  /** Set this to false to accept any server certificate. */
  readonly rejectUnauthorized?: boolean | undefined;
}

export interface HttpClientOptions extends RequestLimits {
  /** Applies to https URLs. */
  readonly tls?: TlsFiles | undefined;
  /** The maximum number of connections to one server. Further requests wait. Default: no limit. */
  readonly maxConnections?: number | undefined;
  /** Refuses to connect to private networks. Use it for URLs that users supply. Default: false. */
  readonly isPublicOnly?: boolean | undefined;
}

export interface OutgoingRequest {
  /** Default: GET. */
  readonly method?: string | undefined;
  /**
   * Replaces the path and query of the URL. This string is sent verbatim, whereas URL parsing would normalize segments
   * such as `.` and `a\b`.
   */
  readonly path?: string | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly body?: string | Uint8Array | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface ReceivedResponse extends RawResponse {
  /** Whether the status is between 200 and 299. */
  readonly ok: boolean;
  text(): string;
  /** @throws SyntaxError */
  json(): unknown;
}

/** An idle connection is closed after this time, or earlier if the server announces a shorter keep-alive timeout. */
const IDLE_MS = 5000;

/**
 * Sends HTTP/1.1 requests, and reuses their connections. It follows no redirects.
 *
 * @example
 * const client = new HttpClient({ timeoutMs: 5000, maxResponseBytes: 1 << 20 });
 * const { status } = await client.request('http://localhost:8081/subjects');
 */
export class HttpClient {
  readonly #options: HttpClientOptions;
  /** The pools of connections, by protocol. */
  readonly #agents = new Map<string, Agent>();

  constructor(options: HttpClientOptions) {
    this.#options = options;
  }

  /**
   * Resolves with the whole response, whatever its status. Errors have a `code`: one of Node's, such as ECONNREFUSED or
   * ABORT_ERR, or else TIMEOUT, RESPONSE_TOO_LARGE, UPGRADE or PRIVATE_ADDRESS.
   */
  readonly request = async (url: string | URL, request: OutgoingRequest = {}): Promise<ReceivedResponse> => {
    const { href, protocol, hostname } = new URL(url);
    const { method, path, headers, body, signal } = request;
    if (this.#options.isPublicOnly === true) checkHost(hostname);
    const options = { agent: this.#agentFor(protocol), method, headers, signal, ...(path !== undefined && { path }) };
    const response = await exchange(href, options, body, this.#options);
    return {
      ...response,
      ok: response.status >= 200 && response.status < 300,
      text: () => response.body.toString(),
      json: () => JSON.parse(response.body.toString()),
    };
  };

  /**
   * Closes all connections, so that the requests in flight fail. Idle connections do not keep the process alive, even
   * without this call.
   */
  close(): void {
    for (const agent of this.#agents.values()) agent.destroy();
  }

  #agentFor(protocol: string): Agent {
    let agent = this.#agents.get(protocol);
    if (agent === undefined) {
      const { tls, maxConnections: maxSockets, isPublicOnly } = this.#options;
      const lookup = isPublicOnly === true && { lookup: publicLookup };
      const { Agent } = process.getBuiltinModule(protocol === 'https:' ? 'node:https' : 'node:http');
      agent = new Agent({ ...tls, ...lookup, keepAlive: true, timeout: IDLE_MS, maxSockets });
      this.#agents.set(protocol, agent);
    }
    return agent;
  }
}
