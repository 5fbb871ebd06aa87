/**
 * An object store in a bucket of Google Cloud Storage. This is a separate entry point, because it loads Google's SDK.
 */
import { buffer, json } from 'node:stream/consumers';
import { crypto } from '@skarab/base';
import {
  bodyOf,
  failureOf,
  type GcsCall,
  GcsClient,
  type GcsClientOptions,
  type GcsRequest,
  type GcsResponse,
} from './gcs-client.ts';
import {
  type ListedObject,
  type ObjectInfo,
  type ObjectStore,
  ObjectStoreError,
  type PutOptions,
  type ReadOptions,
  type StoredObject,
} from './object-store.ts';
import { computeMd5, hashInTurns, splitIntoParts } from './parts.ts';
import { receiveRange } from './range.ts';
import { type RequestOptions, Requests } from './requests.ts';

export interface GcsStoreOptions extends RequestOptions, GcsClientOptions {
  readonly bucket: string;
  /** The size of the parts of an upload in bytes, a multiple of 256 KiB. Default: 8 MiB. */
  readonly partSize?: number | undefined;
}

interface Resource {
  readonly name: string;
  readonly size?: string;
  readonly generation: string;
  readonly updated: string;
}

const RESUME_INCOMPLETE = 308;
const CANCELLED = 499;

export class GcsStore implements ObjectStore {
  readonly #options: GcsStoreOptions;
  readonly #client: GcsClient;
  readonly #requests: Requests;

  /** Creates the client without connecting. */
  constructor(options: GcsStoreOptions) {
    this.#options = options;
    this.#client = new GcsClient(options);
    this.#requests = new Requests(`the bucket ${options.bucket}`, failureOf, options);
  }

  async put(key: string, body: readonly Uint8Array[], { signal, replaces }: PutOptions): Promise<ObjectInfo> {
    const size = body.reduce((sum, part) => sum + part.length, 0);
    const md5 = (await computeMd5(body, this.#options.clock)).toString('base64');
    const headers = { 'content-length': String(size), 'x-goog-hash': `md5=${md5}` };
    const condition = replaces !== undefined && { ifGenerationMatch: replaces ?? '0' };
    const parameters = { bucket: this.#options.bucket, name: key, ...condition };
    const send = (limited: AbortSignal): Promise<Resource> =>
      this.#json({ signal: limited, headers }, (options) =>
        this.#client.objects.insert({ ...parameters, media: { body: bodyOf(body) } }, options),
      );
    return { size, version: this.#inBucket(await this.#requests.find(`store ${key}`, signal, send, size)).generation };
  }

  get(key: string, signal: AbortSignal): Promise<StoredObject | undefined> {
    return this.#requests.find(`read ${key}`, signal, async (limited) => {
      const { data, headers } = await this.#client.send({ signal: limited }, this.#get(key, 'media'));
      const bytes = await buffer(data);
      return { bytes, size: bytes.length, version: String(headers['x-goog-generation']) };
    });
  }

  describe(key: string, signal: AbortSignal): Promise<ObjectInfo | undefined> {
    return this.#requests.find(`look up ${key}`, signal, async (limited) => {
      const { size = 0, generation } = await this.#json<Resource>({ signal: limited }, this.#get(key, 'json'));
      return { size: Number(size), version: generation };
    });
  }

  read(key: string, options: ReadOptions): Promise<number | undefined> {
    return this.#requests.read(key, options, async (rest, limited) => {
      const { position, size } = rest;
      const request = { headers: { range: `bytes=${position}-${position + size - 1}` }, accepts: 416 };
      const { status, data } = await this.#client.send({ ...request, signal: limited }, this.#get(key, 'media'));
      if (status === 416) return buffer(data).then(() => 0);
      if (status === 206 || position === 0) return receiveRange(data, rest, limited);
      data.destroy();
      throw new Error('the server has ignored the range');
    });
  }

  async upload(key: string, pieces: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    const hash = crypto().createHash('md5');
    let session: string | undefined;
    let position = 0;
    try {
      for await (const { bytes, isLast } of splitIntoParts(pieces, this.#options.partSize)) {
        if (isLast && session === undefined) return void (await this.put(key, [bytes], { signal }));
        session ??= await this.#begin(key, signal);
        await hashInTurns(hash, [bytes], this.#options.clock);
        const url = session;
        const start = position;
        const md5 = isLast ? hash.digest('base64') : undefined;
        const send = (limited: AbortSignal) => this.#sendPart(url, start, bytes, md5, limited);
        await this.#requests.send(`store ${key}`, signal, send, bytes.length);
        position += bytes.length;
      }
    } catch (error) {
      if (session !== undefined) void this.#cancel(key, session);
      throw error;
    }
  }

  /**
   * Deletes an object, but not its unfinished uploads, because Cloud Storage cannot find them by their key. `upload`
   * cancels its own upload when it fails. Uploads left by a crash cost nothing, and expire after a week.
   */
  async delete(key: string, signal: AbortSignal): Promise<void> {
    await this.#requests.find(`delete ${key}`, signal, (limited) =>
      this.#drained({ signal: limited }, (options) =>
        this.#client.objects.delete({ bucket: this.#options.bucket, object: key }, options),
      ),
    );
  }

  async *list(prefix: string, signal: AbortSignal): AsyncGenerator<ListedObject> {
    let pageToken: string | undefined;
    do {
      const parameters = { bucket: this.#options.bucket, prefix, ...(pageToken !== undefined && { pageToken }) };
      const page = await this.#requests.find('list the objects', signal, (limited) =>
        this.#json<{ items?: Resource[]; nextPageToken?: string }>({ signal: limited }, (options) =>
          this.#client.objects.list(parameters, options),
        ),
      );
      const { items = [], nextPageToken } = this.#inBucket(page);
      for (const { name, size = 0, updated } of items)
        yield { key: name, size: Number(size), modifiedMs: Date.parse(updated) };
      pageToken = nextPageToken || undefined;
    } while (pageToken !== undefined);
  }

  close(): void {
    this.#client.close();
  }

  /** Returns the URL of a new resumable upload. */
  async #begin(key: string, signal: AbortSignal): Promise<string> {
    const parameters = { bucket: this.#options.bucket, name: key, uploadType: 'resumable' };
    const call: GcsCall = (options) =>
      this.#client.objects.insert(parameters, { ...options, url: `${options.rootUrl}/upload/storage/v1/b/{bucket}/o` });
    const url = await this.#requests.find(
      `store ${key}`,
      signal,
      async (limited) => (await this.#drained({ signal: limited }, call)).headers['location'],
    );
    return this.#inBucket(url);
  }

  /** Sends one part of a resumable upload. The last part carries the MD5 of the whole object. */
  async #sendPart(
    url: string,
    position: number,
    bytes: Uint8Array,
    md5: string | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    const end = position + bytes.length;
    const range = `bytes ${position}-${end - 1}/${md5 === undefined ? '*' : end}`;
    const headers = {
      'content-type': 'application/octet-stream',
      'content-length': String(bytes.length),
      'content-range': range,
      ...(md5 !== undefined && { 'x-goog-hash': `md5=${md5}` }),
    };

    const response = await this.#drained({ signal, accepts: RESUME_INCOMPLETE }, (options) =>
      this.#client.sessions.request({ ...options, url, method: 'PUT', headers, data: bodyOf([bytes]) }),
    );
    const isIncomplete = response.status === RESUME_INCOMPLETE;
    const isStored =
      md5 === undefined ? isIncomplete && Number(response.headers['range']?.split('-')[1]) >= end - 1 : !isIncomplete;
    if (!isStored) throw new Error('the server has not kept all bytes of a part');
  }

  async #cancel(key: string, url: string): Promise<void> {
    const send = (limited: AbortSignal): Promise<unknown> =>
      this.#drained({ signal: limited, accepts: CANCELLED }, (options) =>
        this.#client.sessions.request({ ...options, url, method: 'DELETE', headers: { 'content-length': '0' } }),
      );
    await this.#requests.find(`cancel the upload of ${key}`, new AbortController().signal, send).catch(() => {});
  }

  #get(key: string, alt: 'json' | 'media'): GcsCall {
    return (options) => this.#client.objects.get({ bucket: this.#options.bucket, object: key, alt }, options);
  }

  async #json<Result>(request: GcsRequest, call: GcsCall): Promise<Result> {
    return (await json((await this.#client.send(request, call)).data)) as Result;
  }

  /** Discards the body, so that the connection can be reused. */
  async #drained(request: GcsRequest, call: GcsCall): Promise<GcsResponse> {
    const response = await this.#client.send(request, call);
    await buffer(response.data);
    return response;
  }

  /**
   * Returns `result`, and throws if it is undefined. Use it for requests that need no existing object, such as uploads.
   * For those, "not found" means that the bucket is missing.
   */
  #inBucket<Result>(result: Result | undefined): Result {
    if (result !== undefined) return result;
    throw new ObjectStoreError(
      'REFUSED',
      `Cannot use the bucket ${this.#options.bucket}: the bucket does not exist; create it, or correct its name`,
    );
  }
}
