/**
 * Sends the steps of the script to a proxy, and returns the responses without what changes from run to run.
 */
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';
import type { Made } from '../described-api.ts';
import type { Step } from './step.ts';

/** The body has an element for each line of the response. */
export type Outcome = readonly [request: string, status: number, type: string, ...body: unknown[]];

/** Only these of the hundreds of configurations are compared. */
const CONFIGS = ['cleanup.policy', 'compression.type', 'max.connections'];
const MAX_POLLS = 60;

export class Player {
  readonly #url: string;
  readonly #cluster: string;
  #member = '';

  static async open(url: string): Promise<Player> {
    const { data } = (await (await fetch(`${url}/v3/clusters`)).json()) as { data: { cluster_id: string }[] };
    return new Player(url, data[0]!.cluster_id);
  }

  private constructor(url: string, cluster: string) {
    this.#url = url;
    this.#cluster = cluster;
  }

  async play(step: Step): Promise<{ readonly outcome: Outcome; readonly made: Made }> {
    const [name, , { records = 0 } = {}] = step;
    let { made, type } = await this.#send(step);
    for (let i = 0; i < MAX_POLLS && records > 0 && made.status === 200; i++) {
      const earlier = made.response.slice(1, -1);
      if (JSON.parse(made.response).length >= records) break;
      ({ made, type } = await this.#send(step));
      const lists = [earlier, made.response.slice(1, -1)].filter((list) => list !== '');
      if (made.status === 200) made = { ...made, response: `[${lists.join()}]` };
    }
    if (name.endsWith('/consumers')) this.#member = /"consumer_id":"([^"]+)"/.exec(made.response)?.[1] ?? this.#member;
    return { outcome: [name, made.status, type, ...this.#linesOf(made.response)], made };
  }

  /** `fetch` refuses bodies of GET requests, which the REST Proxy has. */
  async #send([name, body, options = {}]: Step): Promise<{ readonly made: Made; readonly type: string }> {
    const [method = '', path = ''] = name.split(' ');
    const plainType = path.startsWith('~') ? 'application/json' : 'application/vnd.kafka.v2+json';
    const { type = body === undefined ? '' : plainType, accept, isChunked = false } = options;
    const content = typeof body === 'string' ? body : (JSON.stringify(body) ?? '');
    const url = this.#url + path.replace('~', `/v3/clusters/${this.#cluster}`).replace('MEMBER', this.#member);
    const headers = {
      ...(type !== '' && { 'content-type': type }),
      ...(accept !== undefined && { accept }),
      ...(isChunked ? { 'transfer-encoding': 'chunked' } : { 'content-length': Buffer.byteLength(content) }),
    };

    const [incoming] = (await once(request(url, { method, headers, agent: false }).end(content), 'response')) as [
      IncomingMessage,
    ];
    const [status, response] = [incoming.statusCode ?? 0, await text(incoming)];
    return {
      made: { method, url, contentType: type, request: content, status, response },
      type: response === '' ? '' : (incoming.headers['content-type'] ?? '').replace('application/', ''),
    };
  }

  #linesOf(response: string): unknown[] {
    if (response === '') return [];
    return response
      .replaceAll(this.#member || '\0', 'MEMBER')
      .replaceAll(`${this.#url}/v3/clusters/${this.#cluster}`, '~')
      .replaceAll(this.#url, 'URL')
      .replaceAll(this.#cluster, 'ID')
      .replaceAll(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g, 'UUID')
      .replaceAll(/client_id":"[^"]+"/g, 'client_id":"CLIENT"')
      .replaceAll(/"partition_assignor":"\w*"/g, '"partition_assignor":"ASSIGNOR"')
      .replaceAll(/"type":"(CLASSIC|CONSUMER)"/g, '"type":"PROTOCOL"')
      .replaceAll(/"port":\d+/g, '"port":0')
      .replaceAll(/"timestamp":"20[2-8]\d-\d\d-\d\dT[\d:]{8}(\.\d{3})?Z"/g, '"timestamp":"NOW"')
      .trim()
      .split('\r\n')
      .map((line) => JSON.parse(line, normalized));
  }
}

/**
 * Keeps the digits of long numbers, leaves out most configurations, and sorts lists whose order is that of a hash
 * table.
 */
function normalized(name: string, value: unknown, context?: { readonly source?: string }): unknown {
  if (Number.isInteger(value) && !Number.isSafeInteger(value)) return `number ${context?.source}`;
  if (typeof value !== 'object' || value === null) return value;
  if (name === 'configs' && !('related' in value))
    return Object.fromEntries(Object.entries(value).filter(([config]) => CONFIGS.includes(config)));
  if (!Array.isArray(value)) return value;
  if (typeof value[0] === 'string' && ['', 'authorized_operations'].includes(name)) return value.toSorted();
  if (name !== 'data' || !/Config$|Acl$|Group$/.test(value[0]?.kind)) return value;
  return value
    .filter((one) => !('synonyms' in one) || CONFIGS.includes(one.name))
    .sort((a, b) => (a.metadata.self < b.metadata.self ? -1 : 1));
}
