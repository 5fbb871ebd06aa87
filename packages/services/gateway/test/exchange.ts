/** Sends a request, and compares the response with the expected one and with the description of the API. */
import assert from 'node:assert/strict';
import { compareWithDescription } from './described-api.ts';

export interface Exchange {
  /** Such as `GET /topics`. */
  readonly call: string;
  /** Default: application/vnd.kafka.v2+json. */
  readonly type?: string;
  readonly accept?: string;
  /** Text is sent as it is. */
  readonly body?: unknown;
  /** Default: 200. */
  readonly status?: number;
  /** Compared unless undefined. A regular expression is compared with the text. */
  readonly response?: unknown;
}

export async function exchange(baseUrl: string, expected: Exchange): Promise<unknown> {
  const { call, type = 'application/vnd.kafka.v2+json', accept, body, status = 200, response } = expected;
  const [method = '', path = ''] = call.split(' ');
  const url = `${baseUrl}${path}`;
  const text = typeof body === 'string' ? body : (JSON.stringify(body) ?? '');
  const received = await send(method, url, {
    headers: { ...(body !== undefined && { 'content-type': type }), ...(accept !== undefined && { accept }) },
    body: text,
  });
  assert.equal(received.status, status, `${call}: ${received.text}`);

  await compareWithDescription({
    method,
    url,
    contentType: type,
    request: text,
    status: received.status,
    response: received.text,
  });
  if (response instanceof RegExp) assert.match(received.text, response, call);

  const value: unknown = received.text === '' ? undefined : JSON.parse(received.text);
  if (response !== undefined && !(response instanceof RegExp)) assert.deepEqual(value, response, call);
  return value;
}

/** `fetch` refuses bodies of GET requests, which the REST Proxy has. */
async function send(
  method: string,
  url: string,
  { headers, body }: { readonly headers: Record<string, string>; readonly body: string },
): Promise<{ readonly status: number; readonly text: string }> {
  const { request } = await import('node:http');

  return new Promise((resolve, reject) => {
    const outgoing = request(
      url,
      { method, headers: { ...headers, 'content-length': Buffer.byteLength(body) } },
      (incoming) => {
        let text = '';
        incoming.setEncoding('utf8');
        incoming.on('data', (piece: string) => {
          text += piece;
        });
        incoming.on('end', () => resolve({ status: incoming.statusCode ?? 0, text }));
      },
    );
    outgoing.on('error', reject);
    outgoing.end(body);
  });
}
