import type { IncomingHttpHeaders } from 'node:http';
import type { RequestOptions } from 'node:https';

export interface RequestLimits {
  /**
   * How long a request may take until its response is complete, in ms. The wait for a free connection does not count.
   */
  readonly timeoutMs: number;
  /**
   * The maximum size of a response body, in bytes. With `discard`, bodies of any size are read and dropped. With
   * `truncate`, their first KiB is kept.
   */
  readonly maxResponseBytes: number | 'discard' | 'truncate';
}

export interface RawResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/**
 * Sends one request and reads its response.
 *
 * This function must not refer to anything outside its own body, because `requestSync` runs its source text in another
 * thread.
 *
 * @throws Error with the code TIMEOUT or RESPONSE_TOO_LARGE if a limit is exceeded.
 * @throws the errors of node:http.
 */
export function exchange(
  url: string,
  options: RequestOptions,
  body: string | Uint8Array | undefined,
  { timeoutMs, maxResponseBytes }: RequestLimits,
): Promise<RawResponse> {
  // An import of node:http would also load Node's WebSocket client, which delays the start by 50 ms.
  const { request } = process.getBuiltinModule(url.startsWith('https:') ? 'node:https' : 'node:http');

  return new Promise((resolve, reject) => {
    const fail = (code: string, message: string): void => {
      reject(Object.assign(new Error(message), { code }));
      sent.destroy();
    };

    const sent = request(url, options, (response) => {
      const chunks: Buffer[] = [];
      let size = 0;
      response.on('data', (chunk: Buffer) => {
        if (maxResponseBytes === 'discard') return;
        size += chunk.length;
        if (maxResponseBytes === 'truncate') {
          const room = 1024 - (size - chunk.length);
          if (room > 0) chunks.push(chunk.subarray(0, room));
        } else if (size > maxResponseBytes)
          fail('RESPONSE_TOO_LARGE', `the response exceeds ${maxResponseBytes} bytes`);
        else chunks.push(chunk);
      });
      response.on('error', reject);
      response.on('end', () =>
        resolve({ status: response.statusCode ?? 0, headers: response.headers, body: Buffer.concat(chunks) }),
      );
    });

    sent.once('socket', () => {
      const timer = setTimeout(() => fail('TIMEOUT', `no response within ${timeoutMs} ms`), timeoutMs);
      sent.once('close', () => clearTimeout(timer));
    });

    // Without this listener, Node would close the connection after the status 101, and report nothing.
    sent.on('upgrade', (_response, socket) => {
      socket.destroy();
      fail('UPGRADE', 'the server has switched to another protocol');
    });
    sent.on('error', reject).end(body);
  });
}
