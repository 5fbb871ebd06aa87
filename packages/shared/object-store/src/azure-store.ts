/**
 * An object store in an Azure Blob Storage container. This is a separate entry point, because it loads the Azure SDK.
 */
import { Buffer } from 'node:buffer';
import type { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import {
  BlobServiceClient,
  type BlockBlobClient,
  type ContainerClient,
  StorageSharedKeyCredential,
} from '@azure/storage-blob';
import { crypto } from '@skarab/base';
import {
  type ListedObject,
  type ObjectInfo,
  type ObjectStore,
  ObjectStoreError,
  type PutOptions,
  type ReadOptions,
  type StoredObject,
} from './object-store.ts';
import { computeMd5, splitIntoParts } from './parts.ts';
import { receiveRange } from './range.ts';
import { type Failure, failureOfStatus, type RequestOptions, Requests, unreachable } from './requests.ts';

/**
 * If no connection string, key or token is given, the SDK looks for credentials in the environment, in a workload or
 * managed identity, and in Azure's command-line tools.
 */
export interface AzureStoreOptions extends RequestOptions {
  readonly container: string;
  readonly connectionString?: string | undefined;
  readonly account?: string | undefined;
  readonly accountKey?: string | undefined;
  readonly sasToken?: string | undefined;
  /** Default: https://ACCOUNT.blob.core.windows.net. */
  readonly endpoint?: string | undefined;
  /** The size of the blocks of an upload in bytes. Default: 8 MiB. */
  readonly partSize?: number | undefined;
}

const NO_CREDENTIALS =
  'no credentials were found; set an account key, a SAS token or a connection string, or use a managed identity';
const WRONG_CREDENTIALS = 'the credentials are not accepted; check the name of the account, and its key or token';

const ADVICE: Readonly<Record<string, string>> = {
  ContainerNotFound: 'the container does not exist; create it, or correct its name',
  AuthenticationFailed: WRONG_CREDENTIALS,
  InvalidAuthenticationInfo: WRONG_CREDENTIALS,
  AuthorizationFailure: `${WRONG_CREDENTIALS}, and the network rules of the account`,
  AuthorizationPermissionMismatch: 'access is denied; the credentials need the role Storage Blob Data Contributor',
  AggregateAuthenticationError: NO_CREDENTIALS,
  CredentialUnavailableError: NO_CREDENTIALS,
};

export class AzureStore implements ObjectStore {
  readonly #options: AzureStoreOptions;
  readonly #container: ContainerClient;
  readonly #requests: Requests;

  /**
   * Creates the client without connecting.
   *
   * @throws ObjectStoreError if the connection string or the endpoint is malformed.
   */
  static async open(options: AzureStoreOptions): Promise<AzureStore> {
    const {
      connectionString,
      account = '',
      accountKey,
      sasToken,
      endpoint = `https://${account}.blob.core.windows.net`,
    } = options;
    const pipeline = { retryOptions: { maxTries: 1 } };

    const open = (service: () => BlobServiceClient): AzureStore => {
      try {
        return new AzureStore(service().getContainerClient(options.container), options);
      } catch {
        // Do not pass on the SDK's message, which may quote a secret.
        throw new ObjectStoreError('REFUSED', 'The connection string or the endpoint of Azure is malformed');
      }
    };

    if (connectionString !== undefined)
      return open(() => BlobServiceClient.fromConnectionString(connectionString, pipeline));
    if (accountKey !== undefined)
      return open(() => new BlobServiceClient(endpoint, new StorageSharedKeyCredential(account, accountKey), pipeline));
    if (sasToken !== undefined)
      return open(() => new BlobServiceClient(`${endpoint}?${sasToken.replace(/^\?/, '')}`, undefined, pipeline));

    const { DefaultAzureCredential } = await import('@azure/identity');
    return open(() => new BlobServiceClient(endpoint, new DefaultAzureCredential(), pipeline));
  }

  private constructor(container: ContainerClient, options: AzureStoreOptions) {
    this.#container = container;
    this.#options = options;
    this.#requests = new Requests(`the container ${options.container}`, failureOf, options);
  }

  async put(key: string, parts: readonly Uint8Array[], { signal, replaces }: PutOptions): Promise<ObjectInfo> {
    const bytes = parts.length === 1 ? parts[0]! : Buffer.concat(parts);
    const conditions = replaces === undefined ? {} : replaces === null ? { ifNoneMatch: '*' } : { ifMatch: replaces };
    const blobHTTPHeaders = { blobContentMD5: await computeMd5(parts, this.#options.clock) };
    const send = (abortSignal: AbortSignal) =>
      this.#blob(key).upload(bytes, bytes.length, { abortSignal, conditions, blobHTTPHeaders });
    const { etag = '' } = await this.#requests.send(`store ${key}`, signal, send, bytes.length);
    return { size: bytes.length, version: etag };
  }

  get(key: string, signal: AbortSignal): Promise<StoredObject | undefined> {
    return this.#requests.find(`read ${key}`, signal, async (abortSignal) => {
      const { readableStreamBody, etag = '' } = await this.#blob(key).download(0, undefined, { abortSignal });
      const bytes = await buffer(readableStreamBody!);
      return { bytes, size: bytes.length, version: etag };
    });
  }

  describe(key: string, signal: AbortSignal): Promise<ObjectInfo | undefined> {
    return this.#requests.find(`look up ${key}`, signal, async (abortSignal) => {
      const { contentLength = 0, etag = '' } = await this.#blob(key).getProperties({ abortSignal });
      return { size: contentLength, version: etag };
    });
  }

  read(key: string, options: ReadOptions): Promise<number | undefined> {
    return this.#requests.read(key, options, async (rest, abortSignal) => {
      try {
        const response = await this.#blob(key).download(rest.position, rest.size, {
          abortSignal,
          maxRetryRequests: 0,
        });
        return await receiveRange(response.readableStreamBody as Readable, rest, abortSignal);
      } catch (error) {
        if ((error as SdkError).statusCode === 416) return 0;
        throw error;
      }
    });
  }

  async upload(key: string, pieces: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    const blob = this.#blob(key);
    const what = `store ${key}`;
    const ids: string[] = [];
    for await (const { bytes, isLast } of splitIntoParts(pieces, this.#options.partSize)) {
      if (isLast && ids.length === 0) return void (await this.put(key, [bytes], { signal }));
      const id = btoa(crypto().randomUUID());
      const transactionalContentMD5 = await computeMd5([bytes], this.#options.clock);
      const send = (abortSignal: AbortSignal) =>
        blob.stageBlock(id, bytes, bytes.length, { abortSignal, transactionalContentMD5 });
      await this.#requests.send(what, signal, send, bytes.length);
      ids.push(id);
    }
    await this.#requests.send(what, signal, (abortSignal) => blob.commitBlockList(ids, { abortSignal }));
  }

  async delete(key: string, signal: AbortSignal): Promise<void> {
    const blob = this.#blob(key);
    const what = `delete ${key}`;
    const remove = () =>
      this.#requests.find(what, signal, (abortSignal) => blob.delete({ abortSignal, deleteSnapshots: 'include' }));
    if ((await remove()) !== undefined) return;
    const blocks = await this.#requests.find(what, signal, (abortSignal) =>
      blob.getBlockList('uncommitted', { abortSignal }),
    );
    if (!blocks?.uncommittedBlocks?.length) return;
    // Azure discards the uncommitted blocks of a new blob only on a commit. So commit an empty blob, and then delete
    // that blob.
    await this.#requests.send(what, signal, (abortSignal) => blob.commitBlockList([], { abortSignal }));
    await remove();
  }

  async *list(prefix: string, signal: AbortSignal): AsyncGenerator<ListedObject> {
    let continuationToken = '';
    do {
      const page = await this.#requests.send('list the objects', signal, async (abortSignal) => {
        const pages = this.#container
          .listBlobsFlat({ prefix, abortSignal })
          .byPage({ maxPageSize: 1000, ...(continuationToken && { continuationToken }) });
        const next = await pages.next();
        return next.done ? undefined : next.value;
      });
      for (const { name, properties } of page?.segment.blobItems ?? [])
        yield { key: name, size: properties.contentLength ?? 0, modifiedMs: properties.lastModified.getTime() };
      continuationToken = page?.continuationToken ?? '';
    } while (continuationToken !== '');
  }

  /**
   * There is nothing to close: the SDK shares its connections across the process, and idle ones do not keep it alive.
   */
  close(): void {}

  #blob(key: string): BlockBlobClient {
    return this.#container.getBlockBlobClient(key);
  }
}

interface SdkError extends Error {
  readonly statusCode?: number;
  readonly code?: string;
  readonly details?: { readonly errorCode?: string };
}

function failureOf(error: Error): Failure {
  const { name, message, statusCode, details, code = details?.errorCode ?? name } = error as SdkError;
  const advice = ADVICE[code];
  if (advice !== undefined) return { code: 'REFUSED', reason: advice };
  if (statusCode === undefined) return unreachable(error);
  if (code === 'BlobNotFound') return 'missing';
  if (code === 'BlobAlreadyExists') return { code: 'CONFLICT', reason: 'it exists already' };
  const failure = failureOfStatus(statusCode, `${code}: ${message}`);
  return code === 'Md5Mismatch' ? { ...failure, code: 'UNAVAILABLE' } : failure;
}
