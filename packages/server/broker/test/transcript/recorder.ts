/**
 * Sends the requests of a script to one broker and records the results, block by block.
 *
 * A block is a titled request in one version or several. Consecutive versions with the same result share a paragraph. A
 * result is a response, a closed connection, or a timeout.
 */
import { ApiError, apiInfo } from '@skarab/protocol';
import { until } from '../../../../../tests/harness/eventually.ts';
import { ConnectionClosed, RawClient, ResponseTimeout } from '../../../../../tests/harness/raw-client/raw-client.ts';
import type { Normaliser } from './normalise.ts';
import { render } from './render.ts';

/** A version, or the first and the last of a range. */
export type Versions = number | readonly [number, number];

export interface CallOptions<Response> {
  /**
   * Repeats the request, unrecorded, until its response meets this condition. Metadata and coordinators take some time.
   */
  readonly until?: (response: Response) => boolean;
  /**
   * The name of the connection, 'main' by default. Names that begin with 'controller' connect to the controller
   * listener. A closed connection is opened again.
   */
  readonly on?: string;
  /** Selects what to record; the whole response by default. */
  readonly show?: (response: Response) => unknown;
  readonly timeoutMs?: number;
}

/** A script that expects no response sets a shorter `timeoutMs`. */
const RESPONSE_TIMEOUT_MS = 60_000;

export class Recorder {
  readonly #ports: { readonly port: number; readonly controllerPort: number };
  readonly #normaliser: Normaliser;
  /** `API v3` for every recorded response. */
  readonly called = new Set<string>();
  readonly #clients = new Map<string, RawClient>();
  readonly #blocks = new Map<string, string[]>();

  constructor(ports: { readonly port: number; readonly controllerPort: number }, normaliser: Normaliser) {
    this.#ports = ports;
    this.#normaliser = normaliser;
  }

  /** The recorded results by title. */
  get blocks(): ReadonlyMap<string, string> {
    return new Map([...this.#blocks].map(([title, lines]) => [title, lines.join('\n')]));
  }

  /**
   * Sends a request in each version and records the results. Returns the last response.
   *
   * @throws Error if `until` is never met.
   */
  async call<Response extends object>(
    title: string,
    apiKey: number,
    versions: Versions,
    request: object | ((version: number) => object),
    options: CallOptions<Response> = {},
  ): Promise<Response> {
    const [first, last] = typeof versions === 'number' ? [versions, versions] : versions;
    const results: { version: number; text: string }[] = [];
    let response: Response | undefined;

    for (let version = first; version <= last; version++) {
      const message = typeof request === 'function' ? (request as (version: number) => object)(version) : request;
      const outcome = await this.#attempt<Response>(apiKey, version, message, options);
      response = outcome.response;
      if (response !== undefined) this.called.add(`${apiInfo(apiKey)?.name} v${version}`);
      const shown = response === undefined ? undefined : (options.show?.(response) ?? response);
      results.push({ version, text: outcome.failure ?? render(this.#normaliser.normalise(shown)) });
    }

    this.#record(title, apiInfo(apiKey)?.name ?? `API ${apiKey}`, results);
    return response as Response;
  }

  /** Sends a request that prepares the test, without recording it. */
  prepare<Response extends object>(
    apiKey: number,
    version: number,
    request: object,
    until?: (response: Response) => boolean,
  ): Promise<Response> {
    return this.#attempt<Response>(apiKey, version, request, until === undefined ? {} : { until }).then(
      ({ response, failure }) => {
        if (response === undefined) throw new Error(`preparation failed, API ${apiKey} v${version}: ${failure}`);
        return response;
      },
    );
  }

  /** Sends a request that the script awaits later. */
  async start<Response extends object>(
    apiKey: number,
    version: number,
    request: object,
    on: string,
  ): Promise<Response> {
    const client = await this.client(on);
    return client.call<Response>(apiKey, version, request, RESPONSE_TIMEOUT_MS);
  }

  /** Records a value that the script has computed. */
  note(title: string, value: unknown): void {
    this.#add(title, render(this.#normaliser.normalise(value)));
  }

  /** Returns the connection with a name. */
  async client(name = 'main'): Promise<RawClient> {
    let client = this.#clients.get(name);
    if (client === undefined || client.isClosed) {
      const { port, controllerPort } = this.#ports;
      client = await RawClient.connect(name.startsWith('controller') ? controllerPort : port);
      this.#clients.set(name, client);
    }
    return client;
  }

  close(): void {
    for (const client of this.#clients.values()) client.close();
  }

  async #attempt<Response extends object>(
    apiKey: number,
    version: number,
    message: object,
    { until: isSettled, on = 'main', timeoutMs = RESPONSE_TIMEOUT_MS }: CallOptions<Response>,
  ): Promise<{ response?: Response; failure?: string }> {
    let response: Response;

    const attempt = async () => {
      const client = await this.client(on);
      try {
        response = await client.call<Response>(apiKey, version, message, timeoutMs);
      } catch (error) {
        if (error instanceof ApiError) return { failure: `cannot be sent: ${error.message}` };
        if (error instanceof ConnectionClosed) return { failure: 'connection closed' };
        if (error instanceof ResponseTimeout) {
          // Responses come in order, so this connection would not respond any more.
          client.close();
          return { failure: 'no response' };
        }
        throw error;
      }
      return (isSettled?.(response) ?? true) && { response };
    };

    return until(attempt, { what: () => `a response other than ${render(this.#normaliser.normalise(response))}` });
  }

  #record(title: string, api: string, results: readonly { version: number; text: string }[]): void {
    for (let i = 0; i < results.length; ) {
      const { version: first, text } = results[i]!;
      let last = first;
      while (i < results.length && results[i]!.text === text) last = results[i++]!.version;
      const versions = first === last ? `v${first}` : `v${first}–v${last}`;
      this.#add(title, `${api} ${versions}: ${text}`);
    }
  }

  #add(title: string, text: string): void {
    const lines = this.#blocks.get(title);
    if (lines === undefined) this.#blocks.set(title, [text]);
    else lines.push(text);
  }
}
