/**
 * The stores of the clouds against SeaweedFS, Azurite and an emulator of GCS, opened by their settings where that is
 * possible.
 */
import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { ContainerSASPermissions } from '@azure/storage-blob';
import { foregroundClock as clock, silentLogger } from '@skarab/base';
import type { ObjectStore } from '@skarab/object-store';
import { AzureStore } from '@skarab/object-store/azure';
import { GcsStore } from '@skarab/object-store/gcs';
import { S3Store } from '@skarab/object-store/s3';
import { objectStoreContract, piecesOf } from '@skarab/object-store/testing';
import { openThreadedStore, parseStoreSettings } from '@skarab/tiered';
import { assertReadable, sampleSegment, unpaced } from '@skarab/tiered/objects/testing';
import { startS3Server } from '../../harness/s3/s3-server.ts';
import { startAzurite, startGcsEmulator } from '../../harness/tiered/emulators.ts';
import { requireThirdParty, scratchDirectory } from '../harness.ts';

const { signal } = unpaced;
const context = { clock, logger: silentLogger };

/** Checks the store, and then copies, reads and deletes a segment. The store runs in threads, as in a broker. */
async function use(properties: Record<string, string>): Promise<void> {
  const store = await openThreadedStore(parseStoreSettings(new Map(Object.entries(properties))), context);
  try {
    await store.check(signal);
    const sample = sampleSegment(600_000, 1);
    await store.copy(sample.segment, sample.files, unpaced);
    await assertReadable(store, sample);
    await store.delete(sample.segment, signal);
    assert.deepEqual(await Array.fromAsync(store.list(signal)), []);
  } finally {
    await store.close();
  }
}

const refused = (properties: Record<string, string>, message: RegExp): Promise<void> =>
  assert.rejects(use(properties), { code: 'REFUSED', message });

function halfUpload(store: ObjectStore, key: string): Promise<void> {
  const error = new Error('The disk has failed');
  return assert.rejects(store.upload(key, piecesOf(Buffer.alloc(9 << 20), error), signal), error);
}

test('S3', async (t) => {
  const software = await requireThirdParty(t, 'seaweedfs');
  if (software === undefined) return;
  const server = await startS3Server(software.weed);
  const store = new S3Store({ ...server, usesPathStyle: true, clock });
  t.after(() => store.close());
  t.after(server.stop);
  await objectStoreContract(t, store);

  await t.test('a deletion aborts the multipart uploads of its key, and no others', async () => {
    for (const key of ['open', 'open', 'open2']) await halfUpload(store, key);
    await store.delete('open', signal);
    assert.deepEqual(await server.uploads(), ['open2']);
  });

  await t.test('takes keys from the settings or a file, and says which is wrong', async () => {
    const url = `s3://data/tier?endpoint=${server.endpoint}`;
    const { accessKeyId, secretAccessKey } = server.credentials;
    const good = { url, 'storage.aws.access.key.id': accessKeyId, 'storage.aws.secret.access.key': secretAccessKey };
    await use(good);
    const file = join(await scratchDirectory(t), 'keys.properties');
    await refused({ url, 'storage.aws.credentials.file': file }, /keys.properties cannot be read/);
    await writeFile(file, `aws.access.key.id=${accessKeyId}\naws.secret.access.key=${secretAccessKey}`);
    await use({ url, 'storage.aws.credentials.file': file });
    await refused({ ...good, 'storage.aws.access.key.id': 'other' }, /does not know the access key/);
    await refused({ ...good, 'storage.aws.secret.access.key': 'other' }, /secret key does not belong/);
  });
});

test('Azure Blob Storage', async (t) => {
  const software = await requireThirdParty(t, 'azurite');
  if (software === undefined) return;
  const { endpoint, account, accountKey, client, stop } = await startAzurite(software.azurite);
  t.after(stop);
  const store = await AzureStore.open({ container: 'data', endpoint, account, accountKey, clock });
  await objectStoreContract(t, store);

  await t.test('a deletion discards uncommitted blocks', async () => {
    const blocks = () => client.getBlockBlobClient('open').getBlockList('all');
    await halfUpload(store, 'open');
    assert.equal((await blocks()).uncommittedBlocks!.length, 1);
    await store.delete('open', signal);
    await assert.rejects(blocks, { statusCode: 404 });
  });

  await t.test('takes a key, a token or a connection string, and says what is wrong', async () => {
    const url = `azure://data/tier?endpoint=${endpoint}&account=${account}`;
    await use({ url, 'storage.azure.account.key': accountKey });
    const signed = await client.generateSasUrl({
      permissions: ContainerSASPermissions.parse('rwdl'),
      expiresOn: new Date(Date.now() + 3_600_000),
    });
    await use({ url, 'storage.azure.sas.token': new URL(signed).search });

    const text = `DefaultEndpointsProtocol=http;AccountName=${account};AccountKey=${accountKey};BlobEndpoint=${endpoint}`;
    await use({ url: 'azure://data/tier', 'storage.azure.connection.string': text });
    await refused(
      { url: 'azure://data', 'storage.azure.connection.string': 'secret' },
      /^The connection string or the endpoint of Azure is malformed$/,
    );

    await refused({ url, 'storage.azure.account.key': btoa('other') }, /credentials are not accepted/);
    await refused(
      { url: url.replace('data', 'none'), 'storage.azure.account.key': accountKey },
      /container does not exist/,
    );
  });
});

test('Google Cloud Storage', async (t) => {
  const software = await requireThirdParty(t, 'gcs');
  if (software === undefined) return;
  const { endpoint, stop } = await startGcsEmulator(software.gcs);
  const store = new GcsStore({ bucket: 'data', endpoint, usesDefaultCredentials: false, clock });
  t.after(() => store.close());
  t.after(stop);
  await objectStoreContract(t, store, { isCrude: true });

  await t.test('is opened by a URL, and says if the bucket is missing', async () => {
    const anonymous = { 'storage.gcs.credentials.default': 'false' };
    await use({ ...anonymous, url: `gs://data/tier?endpoint=${endpoint}` });
    await refused({ ...anonymous, url: `gs://none?endpoint=${endpoint}` }, /bucket does not exist/);
  });
});
