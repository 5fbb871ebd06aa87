/** Starts consoles for tests, and calls their API as the page does. */
import assert from 'node:assert/strict';
import { type Logger, silentLogger, systemClock } from '@skarab/base';
import type { Service } from '@skarab/service';
import { startService } from '@skarab/service/start';
import { eventually } from '../../../../tests/harness/eventually.ts';
import type { SearchEvent, SearchProgress, SearchQuery } from '../src/api/records.ts';
import { consoleService } from '../src/definition.ts';

/** An overloaded machine must not fail a test. */
const PATIENCE = { 'client.default.api.timeout.ms': '120000', 'client.max.block.ms': '120000' };

export function startConsole(
  bootstrapServers: string,
  properties: Readonly<Record<string, string>> = {},
  logger: Logger = silentLogger,
): Promise<Service> {
  const definition = { ...consoleService, load: () => import('../src/index.ts') };
  const file = new Map(Object.entries({ ...PATIENCE, ...properties }));
  return startService(definition, { bootstrapServers, file, port: 0, clock: systemClock, logger });
}

export class Visitor {
  readonly #url: string;
  readonly #cluster: string;
  cookie = '';
  /** Further headers of every request. */
  headers: Readonly<Record<string, string>> = {};

  constructor({ url }: Pick<Service, 'url'>, cluster = 'kafka') {
    this.#url = url;
    this.#cluster = cluster;
  }

  /** A path without a leading slash is below the cluster. */
  async send(method: string, path: string, body?: unknown, signal?: AbortSignal): Promise<Response> {
    const response = await fetch(this.#url + (path.startsWith('/') ? path : `/api/clusters/${this.#cluster}/${path}`), {
      method,
      headers: {
        'x-skarab-confirmed': 'true',
        'content-type': 'application/json',
        cookie: this.cookie,
        ...this.headers,
      },
      body: method === 'GET' ? null : JSON.stringify(body ?? {}),
      redirect: 'manual',
      signal: signal ?? null,
    });
    this.cookie = response.headers.get('set-cookie')?.split(';')[0] ?? this.cookie;
    return response;
  }

  async call<Result>(method: string, path: string, body?: unknown): Promise<Result> {
    const response = await this.send(method, path, body);
    const text = await response.text();
    assert.ok(response.ok, `${method} ${path}: ${response.status} ${text}`);
    return text === '' ? (undefined as Result) : JSON.parse(text);
  }

  get<Result>(path: string): Promise<Result> {
    return this.call('GET', path);
  }

  /** Resolves with the status and the body, as in `403 {"message":…}`. */
  async outcome(method: string, path: string, body?: unknown): Promise<string> {
    const response = await this.send(method, path, body);
    return `${response.status} ${await response.text()}`;
  }

  /** Asks again until `check` passes, because the console shares its results for a moment. */
  async until<Result>(path: string, check: (result: Result) => void): Promise<void> {
    await eventually(async () => void check(await this.get<Result>(path)), path);
  }

  async *events<Event = SearchEvent>(method: string, path: string, body?: unknown): AsyncGenerator<Event> {
    const response = await this.send(method, path, body);
    if (!response.ok) assert.fail(`${response.status} ${await response.text()}`);
    let rest = '';
    for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
      const lines = (rest + chunk).split('\n');
      rest = lines.pop()!;
      for (const line of lines) yield JSON.parse(line);
    }
  }

  /** Resolves with the last event of a search. */
  async search(topic: string, query: SearchQuery = {}): Promise<SearchProgress & { readonly records: object }> {
    const parameters = Object.entries(query).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, String(value)]],
    );
    const last = (
      await Array.fromAsync(this.events('GET', `topics/${topic}/records?${new URLSearchParams(parameters)}`))
    ).at(-1)!;
    assert.equal(last.type, 'end', JSON.stringify(last));
    return last as SearchProgress & { readonly records: object };
  }
}
