/**
 * Runs SeaweedFS as an S3 server on loopback. It checks signatures and conditional writes. The exit of the parent
 * process kills it.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  CreateBucketCommand,
  ListMultipartUploadsCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  S3Client,
} from '@aws-sdk/client-s3';
import { until } from '../eventually.ts';
import { freePorts } from '../ports.ts';

export interface S3Server {
  readonly endpoint: string;
  readonly bucket: string;
  readonly credentials: { readonly accessKeyId: string; readonly secretAccessKey: string };
  /** Returns the first thousand keys that begin with a prefix. */
  keys(prefix: string): Promise<string[]>;
  /** Returns the keys of the unfinished multipart uploads. */
  uploads(): Promise<string[]>;
  stop(): Promise<void>;
}

const PORTS = ['s3', 'master', 'volume', 'filer'].flatMap((part) => [`${part}.port`, `${part}.port.grpc`]);
const credentials = { accessKeyId: 'access', secretAccessKey: 'secret-of-the-bucket' };

/**
 * Starts the program `weed` with one bucket, and resolves once that takes objects.
 *
 * @throws Error with the end of its log if it exits.
 */
export async function startS3Server(weed: string): Promise<S3Server> {
  const directory = await mkdtemp(join(tmpdir(), 's3-'));
  const keys = [{ accessKey: credentials.accessKeyId, secretKey: credentials.secretAccessKey }];
  const identities = [{ name: 'test', credentials: keys, actions: ['Admin', 'Read', 'Write', 'List', 'Tagging'] }];
  await writeFile(join(directory, 's3.json'), JSON.stringify({ identities }));

  const ports = await freePorts(PORTS.length);
  const options = [
    ...PORTS.map((name, index) => `-${name}=${ports[index]}`),
    ...['-ip=127.0.0.1', '-ip.bind=127.0.0.1', '-dir=.', '-s3', '-s3.config=s3.json', '-s3.port.iceberg=0'],
    ...['-master.telemetry=false', '-master.peers=none', '-master.volumeSizeLimitMB=1024', '-volume.max=64'],
    ...['-filer.localSocket=filer.sock', '-s3.localSocket=s3.sock'],
  ];

  // By default, SeaweedFS creates seven volumes after the first object, and accepts no further object for 13 seconds.
  const env = { ...process.env, WEED_MASTER_VOLUME_GROWTH_COPY_1: '1' };
  const child = spawn(weed, ['server', ...options], { cwd: directory, env, stdio: ['ignore', 'ignore', 'pipe'] });
  const kill = (): void => void child.kill('SIGKILL');
  process.once('exit', kill);
  let log = '';
  child.stderr.on('data', (chunk: Buffer) => {
    log = (log + chunk).slice(-4000);
  });

  const ended = once(child, 'close').then(() => rm(directory, { recursive: true, force: true }));
  const [endpoint, bucket] = [`http://127.0.0.1:${ports[0]}`, 'data'];
  const client = new S3Client({ endpoint, credentials, region: 'us-east-1', forcePathStyle: true, maxAttempts: 1 });

  const persist = (send: () => Promise<object>): Promise<object> => {
    const attempt = () => {
      if (child.exitCode !== null) throw new Error(`SeaweedFS did not start:\n${log}`);
      return send().catch(() => undefined);
    };
    return until(attempt, { what: () => `SeaweedFS to start:\n${log}`, timeoutMs: 600_000 });
  };
  await persist(() => client.send(new CreateBucketCommand({ Bucket: bucket })));
  await persist(() => client.send(new PutObjectCommand({ Bucket: bucket, Key: 'ready', Body: 'yes' })));

  return {
    endpoint,
    bucket,
    credentials,
    async keys(prefix) {
      const { Contents = [] } = await client.send(new ListObjectsV2Command({ Bucket: bucket, Prefix: prefix }));
      return Contents.map(({ Key }) => Key!);
    },
    async uploads() {
      const { Uploads = [] } = await client.send(new ListMultipartUploadsCommand({ Bucket: bucket }));
      return Uploads.map(({ Key }) => Key!);
    },
    async stop() {
      client.destroy();
      kill();
      process.off('exit', kill);
      await ended;
    },
  };
}
