/** Opens the configured object store. Only the SDK of that store is loaded. */
import { readFile } from 'node:fs/promises';
import { type Clock, ConfigError, type Logger } from '@skarab/base';
import { parseProperties } from '@skarab/config';
import { type ObjectStore, ObjectStoreError } from '@skarab/object-store';
import type { S3Credentials } from '@skarab/object-store/s3';
import type { StoreSettings } from './settings/read-properties.ts';

/**
 * The lifetime that is reported to the SDK for credentials from a file. The SDK refreshes credentials five minutes
 * before they expire, so with this lifetime it rereads the file after ten seconds.
 */
const CREDENTIALS_LIFETIME_MS = 310_000;

/**
 * Creates the client for the configured object store, without contacting the store.
 *
 * @throws ConfigError if the store's SDK is not installed.
 */
export async function openObjectStore(
  { provider, timeoutMs }: StoreSettings,
  clock: Clock,
  logger: Logger,
): Promise<ObjectStore> {
  if (provider.kind === 'file') {
    const { DirectoryStore } = await import('@skarab/object-store/directory');
    return new DirectoryStore({ root: provider.root!, clock, timeoutMs });
  }

  if (provider.kind === 'gs') {
    const { GcsStore } = await import('@skarab/object-store/gcs').catch(needs('@googleapis/storage'));
    return new GcsStore({ ...provider, bucket: provider.bucket!, clock, timeoutMs });
  }

  if (provider.kind === 'azure') {
    const explain = needs('@azure/storage-blob @azure/identity');
    const { AzureStore } = await import('@skarab/object-store/azure').catch(explain);
    return AzureStore.open({ ...provider, container: provider.container!, clock, timeoutMs }).catch(explain);
  }

  const { S3Store } = await import('@skarab/object-store/s3').catch(needs('@aws-sdk/client-s3'));
  const { accessKeyId, secretAccessKey, sessionToken, credentialsFile } = provider;

  return new S3Store({
    ...provider,
    bucket: provider.bucket!,
    clock,
    logger,
    timeoutMs: provider.attemptTimeoutMs ?? provider.callTimeoutMs ?? timeoutMs,
    objects: { StorageClass: provider.storageClass },
    credentials:
      credentialsFile === undefined
        ? credentialsOf(accessKeyId, secretAccessKey, sessionToken)
        : () => credentialsIn(credentialsFile, clock),
  });
}

/**
 * An SDK can be missing: the `skarab` program contains the SDKs, but `@skarab/testing` leaves their installation to its
 * users.
 */
const needs =
  (packages: string) =>
  (error: NodeJS.ErrnoException): never => {
    if (!String(error.code).endsWith('MODULE_NOT_FOUND')) throw error;
    throw new ConfigError('url', null, '', `The SDK of this store is not installed; run npm install ${packages}`);
  };

function credentialsOf(
  accessKeyId?: string,
  secretAccessKey?: string,
  sessionToken?: string,
): S3Credentials | undefined {
  if (accessKeyId === undefined || secretAccessKey === undefined) return undefined;
  return { accessKeyId, secretAccessKey, ...(sessionToken !== undefined && { sessionToken }) };
}

async function credentialsIn(file: string, clock: Clock): Promise<S3Credentials> {
  const properties = parseProperties(await readFile(file, 'utf8').catch(() => ''));
  const [id, secret, token] = ['access.key.id', 'secret.access.key', 'session.token'].map(
    (name) => properties.get(`rsm.config.storage.aws.${name}`) ?? properties.get(`aws.${name}`),
  );
  const credentials = credentialsOf(id, secret, token);
  if (credentials === undefined)
    throw new ObjectStoreError(
      'REFUSED',
      `The file ${file} cannot be read, or lacks aws.access.key.id or aws.secret.access.key`,
    );
  return { ...credentials, expiration: new Date(clock.nowMs() + CREDENTIALS_LIFETIME_MS) };
}
