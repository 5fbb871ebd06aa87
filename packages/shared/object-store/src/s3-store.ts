/**
 * An object store in an S3 bucket, or on an S3-compatible server. This is a separate entry point, because it loads the
 * AWS SDK.
 */
import { Buffer } from 'node:buffer';
import { Readable } from 'node:stream';
import {
  AbortMultipartUploadCommand,
  type CompletedPart,
  CompleteMultipartUploadCommand,
  CreateMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  HeadObjectCommand,
  ListMultipartUploadsCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  type PutObjectCommandInput,
  S3Client,
  UploadPartCommand,
} from '@aws-sdk/client-s3';
import type { Logger } from '@skarab/base';
import { newAgent, newProxyAgent } from './agents.ts';
import { type AssumedRole, roleCredentials } from './assumed-role.ts';
import type { ListedObject, ObjectInfo, ObjectStore, PutOptions, ReadOptions, StoredObject } from './object-store.ts';
import { computeMd5, SLICE_BYTES, slicesInTurns, splitIntoParts } from './parts.ts';
import { receiveRange } from './range.ts';
import { type Failure, failureOfStatus, type RequestOptions, Requests, unreachable } from './requests.ts';

export interface S3Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  /** When the credentials expire. The store asks for new ones five minutes earlier. */
  readonly expiration?: Date;
}

export interface S3StoreOptions extends RequestOptions {
  readonly bucket: string;
  /** Default: AWS_REGION, or else us-east-1. The store follows a redirect to the bucket's region. */
  readonly region?: string | undefined;
  /** The URL of an S3-compatible server to use instead of AWS. */
  readonly endpoint?: string | undefined;
  /** Whether URLs name the bucket in their path instead of their host name. */
  readonly usesPathStyle?: boolean | undefined;
  /** Whether the server's TLS certificate is verified. Default: true. */
  readonly verifiesCertificate?: boolean | undefined;
  /** Default: the SDK finds them in the environment, a profile, a web identity, the container or the instance. */
  readonly credentials?: S3Credentials | (() => Promise<S3Credentials>) | undefined;
  /** A role to assume with these credentials. */
  readonly role?: AssumedRole | undefined;
  /** The URL of an HTTP proxy, which may have a user and a password. */
  readonly proxyUrl?: string | undefined;
  /** The ACL, encryption, tags and storage class of every new object. */
  readonly objects?: Pick<
    PutObjectCommandInput,
    'ACL' | 'ServerSideEncryption' | 'SSEKMSKeyId' | 'Tagging' | 'StorageClass'
  >;
  /** The base64-encoded key that the server uses to encrypt and decrypt objects (SSE-C). */
  readonly customerKey?: string | undefined;
  /** The size of the parts of an upload in bytes, at least 5 MiB. Default: 8 MiB. */
  readonly partSize?: number | undefined;
  readonly logger?: Logger | undefined;
}

const RETRIABLE_NAMES = [
  'RequestTimeout',
  'BadDigest',
  'IncompleteBody',
  'ExpiredToken',
  'ConditionalRequestConflict',
  'InternalError',
];
const WRONG_REGION = 'the bucket is in another region; correct the region';

const ADVICE: Readonly<Record<string, string>> = {
  NoSuchBucket: 'the bucket does not exist; create it, or correct its name',
  InvalidAccessKeyId: 'the store does not know the access key',
  SignatureDoesNotMatch: 'the secret key does not belong to the access key',
  AccessDenied:
    'access is denied; the credentials need s3:PutObject, s3:GetObject and s3:ListBucket, and s3:DeleteObject to delete',
  CredentialsProviderError: 'no credentials were found; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or use a role',
  RoleRejected: 'the role cannot be assumed; check its ARN, its trust policy, the external ID and the credentials',
  PermanentRedirect: WRONG_REGION,
  AuthorizationHeaderMalformed: WRONG_REGION,
  IllegalLocationConstraintException: WRONG_REGION,
};

export class S3Store implements ObjectStore {
  readonly #options: S3StoreOptions;
  readonly #client: S3Client;
  readonly #requests: Requests;
  #hasWarned = false;

  /** Creates the client without connecting. */
  constructor(options: S3StoreOptions) {
    const { endpoint, credentials, usesPathStyle = false, region, verifiesCertificate = true } = options;
    this.#options = options;
    this.#requests = new Requests(`the bucket ${options.bucket}`, failureOf, options);

    const { role, proxyUrl } = options;
    const agentFor = (protocol: string, tls = {}) =>
      proxyUrl === undefined ? newAgent(protocol, tls) : newProxyAgent(protocol, proxyUrl, tls);
    const common = {
      region: region ?? process.env['AWS_REGION'] ?? 'us-east-1',
      requestHandler: {
        httpAgent: agentFor('http:'),
        httpsAgent: agentFor('https:', verifiesCertificate ? {} : { rejectUnauthorized: false }),
      },
      ...(credentials !== undefined && {
        credentials: typeof credentials === 'function' ? credentials : { ...credentials },
      }),
    };

    this.#client = new S3Client({
      ...common,
      followRegionRedirects: true,
      forcePathStyle: usesPathStyle,
      // The SDK cannot resend a stream, so `Requests` does the retries instead.
      maxAttempts: 1,
      // Not every server accepts the SDK's newer checksums. All of them check the MD5 that `put` sends.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
      // Waiting for "100 Continue" would cost each part a round trip.
      expectContinueHeader: false,
      logger: { debug() {}, info() {}, warn() {}, error() {} },
      ...(endpoint !== undefined && { endpoint }),
      ...(role !== undefined && { credentials: roleCredentials(role, common) }),
    });
  }

  async put(key: string, parts: readonly Uint8Array[], { signal, replaces }: PutOptions): Promise<ObjectInfo> {
    const size = parts.reduce((sum, part) => sum + part.length, 0);
    const input = {
      ...this.#address(key),
      ...this.#options.objects,
      IfNoneMatch: replaces === null ? '*' : undefined,
      IfMatch: replaces ?? undefined,
    };
    const send = async (abortSignal: AbortSignal) =>
      this.#client.send(new PutObjectCommand({ ...input, ...(await this.#bodyOf(parts)) }), { abortSignal });
    const response = await this.#requests.send(`store ${key}`, signal, send, size);
    return { size, version: response.ETag ?? '' };
  }

  get(key: string, signal: AbortSignal): Promise<StoredObject | undefined> {
    return this.#requests.find(`read ${key}`, signal, async (abortSignal) => {
      const { Body, ETag = '' } = await this.#client.send(new GetObjectCommand(this.#address(key)), { abortSignal });
      const bytes = await Body!.transformToByteArray();
      return { bytes, size: bytes.length, version: ETag };
    });
  }

  describe(key: string, signal: AbortSignal): Promise<ObjectInfo | undefined> {
    return this.#requests.find(`look up ${key}`, signal, async (abortSignal) => {
      const head = await this.#client.send(new HeadObjectCommand(this.#address(key)), { abortSignal });
      return { size: head.ContentLength ?? 0, version: head.ETag ?? '' };
    });
  }

  read(key: string, options: ReadOptions): Promise<number | undefined> {
    return this.#requests.read(key, options, async (rest, abortSignal) => {
      const { position, size } = rest;
      const command = new GetObjectCommand({
        ...this.#address(key),
        Range: `bytes=${position}-${position + size - 1}`,
      });
      try {
        const { Body, ContentRange } = await this.#client.send(command, { abortSignal });
        if (position > 0 && ContentRange === undefined) {
          (Body as Readable).destroy();
          throw new Error('the server has ignored the range');
        }
        return await receiveRange(Body as Readable, rest, abortSignal);
      } catch (error) {
        if ((error as SdkError).$metadata?.httpStatusCode === 416) return 0;
        throw error;
      }
    });
  }

  async upload(key: string, pieces: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    const address = this.#address(key);
    const what = `store ${key}`;
    const Parts: CompletedPart[] = [];
    let UploadId: string | undefined;

    for await (const { bytes, isLast } of splitIntoParts(pieces, this.#options.partSize)) {
      if (UploadId === undefined) {
        if (isLast) return void (await this.put(key, [bytes], { signal }));
        const create = new CreateMultipartUploadCommand({ ...address, ...this.#options.objects });
        ({ UploadId } = await this.#requests.send(what, signal, (abortSignal) =>
          this.#client.send(create, { abortSignal }),
        ));
      }

      const part = { ...address, UploadId, PartNumber: Parts.length + 1 };
      const send = async (abortSignal: AbortSignal) =>
        this.#client.send(new UploadPartCommand({ ...part, ...(await this.#bodyOf([bytes])) }), { abortSignal });
      const { ETag } = await this.#requests.send(what, signal, send, bytes.length);
      Parts.push({ ETag, PartNumber: part.PartNumber });
    }

    const complete = new CompleteMultipartUploadCommand({ ...address, UploadId, MultipartUpload: { Parts } });
    await this.#requests.send(what, signal, (abortSignal) => this.#client.send(complete, { abortSignal }));
  }

  async delete(key: string, signal: AbortSignal): Promise<void> {
    const address = { Bucket: this.#options.bucket, Key: key };
    // Abort unfinished uploads first, so that none of them can be completed after the deletion.
    for (const UploadId of await this.#uploadsOf(key, signal))
      await this.#requests.find(`abort an upload of ${key}`, signal, (abortSignal) =>
        this.#client.send(new AbortMultipartUploadCommand({ ...address, UploadId }), { abortSignal }),
      );
    await this.#requests.find(`delete ${key}`, signal, (abortSignal) =>
      this.#client.send(new DeleteObjectCommand(address), { abortSignal }),
    );
  }

  async *list(prefix: string, signal: AbortSignal): AsyncGenerator<ListedObject> {
    let token: string | undefined;
    do {
      const command = new ListObjectsV2Command({
        Bucket: this.#options.bucket,
        Prefix: prefix,
        ContinuationToken: token,
      });
      const page = await this.#requests.send('list the objects', signal, (abortSignal) =>
        this.#client.send(command, { abortSignal }),
      );
      for (const { Key, Size = 0, LastModified } of page.Contents ?? [])
        yield { key: Key!, size: Size, modifiedMs: LastModified?.getTime() ?? 0 };
      token = page.NextContinuationToken || undefined;
    } while (token !== undefined);
  }

  close(): void {
    this.#client.destroy();
  }

  /**
   * Returns the IDs of unfinished uploads. A missing permission to list them must not stop retention, so it only causes
   * a warning.
   */
  #uploadsOf(key: string, signal: AbortSignal): Promise<string[]> {
    const { bucket, logger } = this.#options;
    const command = new ListMultipartUploadsCommand({ Bucket: bucket, Prefix: key });
    return this.#requests.send(`list the uploads of ${key}`, signal, async (abortSignal) => {
      try {
        const { Uploads = [] } = await this.#client.send(command, { abortSignal });
        return Uploads.filter(({ Key }) => Key === key).map(({ UploadId }) => UploadId!);
      } catch (error) {
        if (!['AccessDenied', 'NotImplemented'].includes((error as Error).name)) throw error;
        if (!this.#hasWarned)
          logger?.warn(
            { bucket },
            'Unfinished uploads cannot be listed; grant s3:ListBucketMultipartUploads, or let a lifecycle rule abort them',
          );
        this.#hasWarned = true;
        return [];
      }
    });
  }

  async #bodyOf(
    parts: readonly Uint8Array[],
  ): Promise<{ Body: Buffer | Readable; ContentLength: number; ContentMD5: string }> {
    const size = parts.reduce((sum, part) => sum + part.length, 0);
    return {
      // Pass a large body in slices. The SDK would hash one large buffer in a single turn of the event loop.
      Body:
        size <= SLICE_BYTES
          ? Buffer.concat(parts)
          : Readable.from(slicesInTurns(parts, this.#options.clock), { objectMode: false }),
      ContentLength: size,
      ContentMD5: (await computeMd5(parts, this.#options.clock)).toString('base64'),
    };
  }

  #address(key: string): Pick<PutObjectCommandInput, 'Bucket' | 'Key' | 'SSECustomerAlgorithm' | 'SSECustomerKey'> {
    const { bucket, customerKey } = this.#options;
    const address = { Bucket: bucket, Key: key };
    return customerKey === undefined
      ? address
      : { ...address, SSECustomerAlgorithm: 'AES256', SSECustomerKey: customerKey };
  }
}

interface SdkError extends Error {
  readonly $metadata?: { readonly httpStatusCode?: number };
}

function failureOf(error: Error): Failure {
  const { name, message, $metadata } = error as SdkError;
  if (['NoSuchKey', 'NotFound', 'NoSuchUpload'].includes(name)) return 'missing';
  const status = $metadata?.httpStatusCode;
  const advice = ADVICE[name];
  if (advice !== undefined) return { code: 'REFUSED', reason: advice };
  if (status === undefined) return unreachable(error);
  const failure = failureOfStatus(status, `${name}: ${message}`);
  return RETRIABLE_NAMES.includes(name) ? { ...failure, code: 'UNAVAILABLE' } : failure;
}
