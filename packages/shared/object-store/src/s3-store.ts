/** An object store in a bucket of S3, or of a server with its protocol. This is a separate entry point, because it loads the SDK of AWS. */
import { Buffer } from 'node:buffer';
import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import {
  GetObjectCommand,
  HeadObjectCommand,
  PutObjectCommand,
  type PutObjectCommandInput,
  S3Client,
} from '@aws-sdk/client-s3';
import { type Clock, TimeSlice } from '@skarab/base';
import {
  type ObjectInfo,
  type ObjectStore,
  ObjectStoreError,
  type PutOptions,
  type StoredObject,
} from './object-store.ts';

export interface S3StoreOptions {
  readonly bucket: string;
  readonly clock: Clock;
  /** Default: AWS_REGION, or else us-east-1. The store follows a redirect to the bucket's region. */
  readonly region?: string | undefined;
  /** The URL of a server other than AWS. */
  readonly endpoint?: string | undefined;
  /** Whether URLs name the bucket in their path instead of their host name. */
  readonly usesPathStyle?: boolean | undefined;
  /** Default: the SDK finds them in the environment, a profile, a web identity, the container or the instance. */
  readonly credentials?: { readonly accessKeyId: string; readonly secretAccessKey: string } | undefined;
  /** What every new object gets. */
  readonly objects?: Pick<PutObjectCommandInput, 'ACL' | 'ServerSideEncryption' | 'SSEKMSKeyId' | 'Tagging'>;
  /** The key in base64 with which the server encrypts and decrypts objects (SSE-C). */
  readonly customerKey?: string | undefined;
  /** How long a call may take, besides one second for each 100 kB that it sends. Default: 30 s. */
  readonly timeoutMs?: number | undefined;
}

const SLOWEST_BYTES_PER_MS = 100;
const HASHED_BYTES = 1 << 18;
const RETRIABLE_NAMES = ['RequestTimeout', 'BadDigest', 'IncompleteBody', 'ExpiredToken', 'ConditionalRequestConflict'];

const ADVICE: Readonly<Record<string, string>> = {
  NoSuchBucket: 'the bucket does not exist; create it, or correct its name',
  InvalidAccessKeyId: 'the store does not know the access key',
  SignatureDoesNotMatch: 'the secret key does not belong to the access key',
  AccessDenied: 'access is denied; the credentials need s3:PutObject, s3:GetObject and s3:ListBucket',
  CredentialsProviderError: 'no credentials were found; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or use a role',
};

export class S3Store implements ObjectStore {
  readonly #options: S3StoreOptions;
  readonly #client: S3Client;

  /** Does not connect yet. */
  constructor(options: S3StoreOptions) {
    const { endpoint, credentials, usesPathStyle = false, region } = options;
    this.#options = options;
    this.#client = new S3Client({
      region: region ?? process.env['AWS_REGION'] ?? 'us-east-1',
      followRegionRedirects: true,
      forcePathStyle: usesPathStyle,
      // The SDK cannot repeat a stream, so the caller retries.
      maxAttempts: 1,
      // Not every server takes the SDK's newer checksums. All of them check the MD5 that `put` sends.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
      logger: { debug() {}, info() {}, warn() {}, error() {} },
      ...(endpoint !== undefined && { endpoint }),
      ...(credentials !== undefined && { credentials: { ...credentials } }),
    });
  }

  async put(key: string, parts: readonly Uint8Array[], { signal, replaces }: PutOptions): Promise<ObjectInfo> {
    const size = parts.reduce((sum, part) => sum + part.length, 0);
    const command = new PutObjectCommand({
      ...this.#address(key),
      ...this.#options.objects,
      // The SDK would hash one large buffer in a single turn of the event loop.
      Body: size <= HASHED_BYTES ? Buffer.concat(parts) : Readable.from(parts, { objectMode: false }),
      ContentLength: size,
      ContentMD5: await md5Of(parts, this.#options.clock),
      IfNoneMatch: replaces === null ? '*' : undefined,
      IfMatch: replaces ?? undefined,
    });
    const response = await this.#call(`store ${key}`, signal, size, (abortSignal) =>
      this.#client.send(command, { abortSignal }),
    );
    if (response === undefined) throw new ObjectStoreError('CONFLICT', `${key} was deleted by another client`);
    return { size, version: response.ETag ?? '' };
  }

  get(key: string, signal: AbortSignal): Promise<StoredObject | undefined> {
    return this.#call(`read ${key}`, signal, 0, async (abortSignal) => {
      const { Body, ETag = '' } = await this.#client.send(new GetObjectCommand(this.#address(key)), { abortSignal });
      const bytes = await Body!.transformToByteArray();
      return { bytes, size: bytes.length, version: ETag };
    });
  }

  describe(key: string, signal: AbortSignal): Promise<ObjectInfo | undefined> {
    return this.#call(`look up ${key}`, signal, 0, async (abortSignal) => {
      const head = await this.#client.send(new HeadObjectCommand(this.#address(key)), { abortSignal });
      return { size: head.ContentLength ?? 0, version: head.ETag ?? '' };
    });
  }

  close(): void {
    this.#client.destroy();
  }

  #address(key: string): Pick<PutObjectCommandInput, 'Bucket' | 'Key' | 'SSECustomerAlgorithm' | 'SSECustomerKey'> {
    const { bucket, customerKey } = this.#options;
    const address = { Bucket: bucket, Key: key };
    return customerKey === undefined
      ? address
      : { ...address, SSECustomerAlgorithm: 'AES256', SSECustomerKey: customerKey };
  }

  /** Runs a request with a deadline. Returns undefined if the key does not exist. */
  async #call<Result>(
    what: string,
    signal: AbortSignal,
    size: number,
    send: (signal: AbortSignal) => Promise<Result>,
  ): Promise<Result | undefined> {
    const { clock, bucket, timeoutMs = 30_000 } = this.#options;
    const limitMs = timeoutMs + Math.floor(size / SLOWEST_BYTES_PER_MS);
    const late = new AbortController();
    const timer = clock.after(limitMs, () => late.abort());
    try {
      return await send(AbortSignal.any([signal, late.signal]));
    } catch (error) {
      const failure = error as SdkError;
      if (failure.name === 'NoSuchKey' || failure.name === 'NotFound') return undefined;
      const reason = late.signal.aborted ? `no response within ${limitMs} ms` : reasonOf(failure);
      throw new ObjectStoreError(codeOf(failure), `Cannot ${what} in the bucket ${bucket}: ${reason}`);
    } finally {
      timer.cancel();
    }
  }
}

interface SdkError extends Error {
  readonly code?: string;
  readonly $metadata?: { readonly httpStatusCode?: number };
}

function reasonOf({ name, message, code, $metadata }: SdkError): string {
  const status = $metadata?.httpStatusCode;
  return ADVICE[name] ?? (status === undefined ? message || code || name : `status ${status}, ${name}: ${message}`);
}

function codeOf({ name, $metadata }: SdkError): ObjectStoreError['code'] {
  const status = $metadata?.httpStatusCode ?? 0;
  if (status === 412) return 'CONFLICT';
  if (RETRIABLE_NAMES.includes(name) || status === 408 || status === 429) return 'UNAVAILABLE';
  const isRefused = (status >= 300 && status < 500) || status === 501 || name === 'CredentialsProviderError';
  return isRefused ? 'REFUSED' : 'UNAVAILABLE';
}

async function md5Of(parts: readonly Uint8Array[], clock: Clock): Promise<string> {
  const [hash, slice] = [createHash('md5'), new TimeSlice(clock)];
  for (const part of parts) {
    for (let position = 0; position < part.length; position += HASHED_BYTES) {
      hash.update(part.subarray(position, position + HASHED_BYTES));
      if (slice.isOver) await slice.renew();
    }
  }
  return hash.digest('base64');
}
