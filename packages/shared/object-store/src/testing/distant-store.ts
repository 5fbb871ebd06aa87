/**
 * An in-memory S3 bucket that is as slow as a remote one: each request has a latency and a bandwidth limit. It can also
 * fail on purpose.
 *
 * It costs little CPU time, because it checks neither signatures nor checksums.
 */
import { Buffer } from 'node:buffer';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { freeMemory } from '@skarab/base';

const SLICE_BYTES = 1 << 19;
const BUCKET = 'bucket';

export class DistantStore implements Disposable {
  /** The number of requests by their method. */
  readonly counts: Record<string, number> = { GET: 0, PUT: 0 };
  receivedBytes = 0;
  /** While true, every request gets the status 503. */
  isDown = false;
  readonly #server = createServer({ keepAliveTimeout: 600_000 }, (request, response) => {
    this.#serve(request, response).catch(() => response.destroy());
  });
  /** The parts of objects by their path, and of unfinished uploads by their ID. */
  readonly #objects = new Map<string, Buffer[]>();
  readonly #uploads = new Map<string, Buffer[]>();
  readonly #delayMs: number;
  readonly #bytesPerMs: number;
  #uploadCount = 0;
  #reserved = Buffer.alloc(0);

  static async start(delayMs: number, bytesPerSecond: number): Promise<DistantStore> {
    const store = new DistantStore(delayMs, bytesPerSecond);
    await once(store.#server.listen(0, '127.0.0.1'), 'listening');
    return store;
  }

  private constructor(delayMs: number, bytesPerSecond: number) {
    this.#delayMs = delayMs;
    this.#bytesPerMs = bytesPerSecond / 1000;
  }

  /** The URL to which a client appends a slash and a key. */
  get bucketUrl(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/${BUCKET}`;
  }

  /** What a Skarab broker needs to tier to this store. */
  get brokerProperties(): Record<string, string> {
    return {
      'rsm.config.url': `s3://${BUCKET}?endpoint=${new URL(this.bucketUrl).origin}`,
      'rsm.config.storage.aws.access.key.id': 'any',
      'rsm.config.storage.aws.secret.access.key': 'any',
    };
  }

  /**
   * Allocates and touches the memory for the next `size` bytes of uploads. Otherwise the page faults of this store take
   * more CPU time than the broker's upload, on the same cores.
   */
  reserve(size: number): void {
    this.#reserved = Buffer.allocUnsafeSlow(size).fill(1);
  }

  [Symbol.dispose](): void {
    this.#server.close();
    this.#server.closeAllConnections();
    this.#objects.clear();
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname: path, searchParams: query } = new URL(request.url!, 'http://store');
    const method = request.method!;
    const uploadId = query.get('uploadId');
    const respond = (status: number, body = '') => void response.writeHead(status, { ETag: '"0"' }).end(body);
    this.counts[method] = (this.counts[method] ?? 0) + 1;

    const body = await this.#receive(request);
    await sleep(this.#delayMs);
    if (this.isDown) return respond(503, '<Error><Code>ServiceUnavailable</Code></Error>');
    if (query.has('list-type')) return respond(200, this.#list(query.get('prefix') ?? ''));
    if (query.has('uploads') && method === 'GET') return respond(200, '<ListMultipartUploadsResult/>');
    if (query.has('uploads')) {
      this.#uploads.set(String(++this.#uploadCount), []);
      return respond(200, `<Result><UploadId>${this.#uploadCount}</UploadId></Result>`);
    }

    if (uploadId !== null) {
      const parts = this.#uploads.get(uploadId)!;
      if (method === 'PUT') parts[Number(query.get('partNumber')) - 1] = body;
      else this.#uploads.delete(uploadId);
      if (method === 'POST') this.#objects.set(path, parts);
      return respond(200, method === 'POST' ? '<CompleteMultipartUploadResult></CompleteMultipartUploadResult>' : '');
    }

    if (method === 'PUT') this.#objects.set(path, [body]);
    if (method === 'DELETE') this.#objects.delete(path);
    if (method === 'PUT' || method === 'DELETE') return respond(200);

    const parts = this.#objects.get(path);
    if (parts === undefined) return respond(404, '<Error><Code>NoSuchKey</Code></Error>');
    await this.#send(parts, request, response);
  }

  #list(prefix: string): string {
    const keys = [...this.#objects.keys()].map((path) => decodeURIComponent(path.slice(BUCKET.length + 2)));
    const entries = keys.filter((key) => key.startsWith(prefix)).map((key) => `<Contents><Key>${key}</Key></Contents>`);
    return `<ListBucketResult>${entries.join('')}</ListBucketResult>`;
  }

  async #receive(request: IncomingMessage): Promise<Buffer> {
    const body = this.#allocate(Number(request.headers['content-length'] ?? 0));
    const startMs = performance.now();
    let position = 0;
    let paced = 0;
    for await (const chunk of request as AsyncIterable<Buffer>) {
      position += chunk.copy(body, position);
      this.receivedBytes += chunk.length;
      freeMemory(chunk);
      if (position - paced < SLICE_BYTES) continue;
      paced = position;
      await this.#pace(startMs, position);
    }
    return body;
  }

  #allocate(size: number): Buffer {
    if (size > this.#reserved.length) return Buffer.allocUnsafeSlow(size);
    const memory = this.#reserved.subarray(0, size);
    this.#reserved = this.#reserved.subarray(size);
    return memory;
  }

  async #send(parts: readonly Buffer[], { method, headers }: IncomingMessage, response: ServerResponse): Promise<void> {
    const size = parts.reduce((sum, { length }) => sum + length, 0);
    const range = /^bytes=(\d+)-(\d+)$/.exec(headers.range ?? '');
    const [start, end] = range === null ? [0, size] : [Number(range[1]), Math.min(size, Number(range[2]) + 1)];
    if (range !== null && start >= size) return void response.writeHead(416).end();

    if (range !== null) response.setHeader('Content-Range', `bytes ${start}-${end - 1}/${size}`);
    response.writeHead(range === null ? 200 : 206, { 'Content-Length': end - start, ETag: '"0"' });
    const startMs = performance.now();
    let partStart = 0;
    let sent = 0;

    for (const part of method === 'HEAD' ? [] : parts) {
      const wanted = part.subarray(Math.max(0, start - partStart), Math.max(0, end - partStart));
      for (let position = 0; position < wanted.length; position += SLICE_BYTES) {
        const slice = wanted.subarray(position, position + SLICE_BYTES);
        sent += slice.length;
        await this.#pace(startMs, sent);
        response.write(slice);
      }
      partStart += part.length;
    }

    response.end();
  }

  /** Waits until a transfer that began at `startMs` may have moved `size` bytes. */
  async #pace(startMs: number, size: number): Promise<void> {
    const earlyMs = startMs + size / this.#bytesPerMs - performance.now();
    if (earlyMs >= 1) await sleep(earlyMs);
  }
}
