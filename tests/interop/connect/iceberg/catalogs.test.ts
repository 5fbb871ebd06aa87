/** Authentication at a REST catalog, its lost responses, and tables in a bucket. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { TLSSocket } from 'node:tls';
import { systemRandom } from '@skarab/base';
import { type Properties, SinkRun, validateConnector } from '@skarab/connector';
import { until } from '../../../harness/eventually.ts';
import { startS3Server } from '../../../harness/s3/s3-server.ts';
import { requireThirdParty } from '../../harness.ts';
import { startProxy } from './catalog-proxy.ts';
import { CREATING, type PlainRow, sink, startJudges } from './judges.ts';

const configOf = (table: string, catalog: Properties): Properties => ({
  ...CREATING,
  'iceberg.tables': table,
  ...Object.fromEntries(Object.entries(catalog).map(([name, value]) => [`iceberg.catalog.${name}`, value])),
});
const denied = (status: number): Response => Response.json({ error: { message: 'denied' } }, { status });
const problemOf = async (catalog: Properties) => (await validateConnector(sink, configOf('db.t', catalog)))[0]!.message;

/** Commits each ID by itself. */
async function write(config: Properties, ids: readonly number[], partition = 0): Promise<void> {
  await using run = await SinkRun.start(sink, config, { random: systemRandom });
  for (const id of ids) {
    await run.put([{ topic: 't', partition, key: { id }, value: { id } }]);
    await run.flush(true);
  }
  await until(() => run.metrics.get('iceberg_sink_maintenance_active')!() === 0);
}

test('Iceberg catalogs', async (t) => {
  const [judges, software] = [await startJudges(t), await requireThirdParty(t, 'seaweedfs')];
  if (judges === undefined || software === undefined) return;
  const s3 = await startS3Server(software.weed);
  t.after(() => s3.stop());
  const { accessKeyId, secretAccessKey } = s3.credentials;
  const keys = { 's3.access-key-id': accessKeyId, 's3.secret-access-key': secretAccessKey };
  const server = { 's3.endpoint': s3.endpoint, 's3.path-style-access': 'true', 'client.region': 'us-east-1' };

  const assertWrites = async (table: string, catalog: Properties): Promise<void> => {
    await write(configOf(table, catalog), [1, 2]);
    await judges.assertRows(table, [{ id: '1' }, { id: '2' }], undefined, ['Java']);
  };
  const idsIn = async (metadata: string): Promise<number[]> => {
    const rows = await judges.python<PlainRow[]>({ reader: 'PyIceberg', metadata, properties: { ...keys, ...server } });
    return rows.map(({ id }) => Number(id)).sort((a, b) => a - b);
  };

  await t.test("sends a token and headers, and uses the warehouse's prefix", async () => {
    const uri = await startProxy(t, judges.uri, async ({ url, headers }, _, forward) => {
      if (headers.authorization !== 'Bearer good' || headers['x-realm'] !== 'a') return denied(401);
      if (url === '/v1/config?warehouse=my%20lake') return Response.json({ overrides: { prefix: 'lakes/1' } });
      return url!.startsWith('/v1/lakes/1/') ? forward(url!.replace('/lakes/1', '')) : denied(400);
    });
    await assertWrites('db.token', { uri, token: 'good', 'header.X-Realm': 'a', warehouse: 'my lake' });
    assert.match(await problemOf({ uri, token: 'bad' }), /401 denied. Check the credentials/);
  });

  await t.test('gets an OAuth token, and another when that is revoked', async () => {
    let valid = 0;
    const uri = await startProxy(t, judges.uri, async ({ url, headers }, body, forward) => {
      const isKnown = body === 'grant_type=client_credentials&client_id=id&client_secret=a%3Ab&scope=all&audience=lake';
      if (url === '/token') return isKnown ? Response.json({ access_token: `t${valid}` }) : denied(401);
      if (headers.authorization !== `Bearer t${valid}`) return denied(401);
      if (body.includes('add-snapshot')) valid++;
      return forward();
    });
    const oauth = { uri, 'oauth2-server-uri': `${uri}/token`, scope: 'all', audience: 'lake' };
    await assertWrites('db.oauth', { ...oauth, credential: 'id:a:b' });
    assert.match(await problemOf({ ...oauth, credential: 'id:wrong' }), /Check the client's ID/);
  });

  await t.test('signs requests as botocore does', async () => {
    const uri: string = await startProxy(t, judges.uri, async ({ method, url, headers: all }, body, forward) => {
      const [, names, signature] = /SignedHeaders=(.*), Signature=(.*)/.exec(all.authorization!)!;
      const headers = Object.fromEntries(names!.split(';').map((name) => [name, all[name]]));
      const identity = { key: 'key', secret: 'secret', service: 'glue', region: 'eu-west-1' };
      return signature === (await judges.python({ method, url: uri + url, headers, body, ...identity }))
        ? forward()
        : denied(403);
    });
    const signing = {
      uri,
      warehouse: 'arn:aws:s3tables:a/b',
      'rest.sigv4-enabled': 'true',
      'rest.signing-name': 'glue',
      'rest.signing-region': 'eu-west-1',
      'rest.access-key-id': 'key',
    };
    await assertWrites('a.b.sigv4', { ...signing, 'rest.secret-access-key': 'secret' });
    assert.match(await problemOf({ ...signing, 'rest.secret-access-key': 'wrong' }), /403/);
  });

  await t.test('uses mTLS', async () => {
    const stores = join(import.meta.dirname, '../../../../packages/shared/security/src/tls/testdata');
    const keystore = join(stores, 'broker-keytool.p12');
    const uri = await startProxy(
      t,
      judges.uri,
      async ({ socket }, _, forward) => ((socket as TLSSocket).getPeerX509Certificate() ? forward() : denied(403)),
      { pfx: readFileSync(keystore), passphrase: 'secret1', requestCert: true, rejectUnauthorized: false },
    );
    const trusting = {
      uri,
      'ssl.truststore.location': join(stores, 'trust.jks'),
      'ssl.truststore.password': 'secret1',
    };
    await assertWrites('db.tls', {
      ...trusting,
      'ssl.keystore.location': keystore,
      'ssl.keystore.password': 'secret1',
    });
    assert.match(await problemOf(trusting), /403/);
    await assert.rejects(write(configOf('db.tls', { uri }), [3]), /certificate/);
  });

  await t.test('asks a bucket for server-side encryption', async () => {
    const key = Buffer.alloc(32).toString('base64');
    for (const [type, suffix, value] of [
      ['s3', '', 'AES256'],
      ['kms', '-aws-kms-key-id', key],
      ['custom', '-customer-key', key],
    ] as const) {
      const received = new Set<unknown>();
      const endpoint = await startProxy(t, '', async ({ headers }) => {
        received.add(headers[`x-amz-server-side-encryption${suffix}`]);
        return denied(403);
      });
      await problemOf({
        warehouse: 's3://lake',
        ...keys,
        ...server,
        's3.endpoint': endpoint,
        's3.sse.type': type,
        's3.sse.key': key,
      });
      assert.deepEqual([...received], [value]);
    }
  });

  for (const status of [undefined, 200, 409, 503])
    await t.test(
      `commits once if a successful commit gets ${status ? `a proxy's ${status}` : 'no response'}`,
      async () => {
        const uri = await startProxy(t, judges.uri, async (_, body, forward) => {
          const response = await forward();
          if (!body.includes('add-snapshot')) return response;
          return status === undefined ? undefined : new Response('<html>', { status });
        });
        await assertWrites(`db.lost_${status}`, { uri });
      },
    );

  await t.test('a table that is recreated during a commit gets no file of the old one', async () => {
    const uri = await startProxy(t, judges.uri, async (_, body, forward) => {
      if (!body.includes('add-snapshot')) return forward();
      await judges.java({ action: 'drop', table: 'db.again' });
      await write(
        { ...configOf('db.again', { uri: judges.uri }), 'iceberg.tables.default-commit-branch': 'other' },
        [2],
      );
      return forward();
    });
    await assert.rejects(write(configOf('db.again', { uri }), [1]), /has been dropped/);
    assert.deepEqual(await judges.read('Java', 'db.again'), []);
  });

  await t.test('writes to a bucket with the credentials that the catalog vends', async () => {
    const prefix = `s3://${s3.bucket}/vended`;
    const vended = JSON.stringify({ config: server, 'storage-credentials': [{ prefix, config: keys }] });
    const uri = await startProxy(t, judges.uri, async (_request, _body, forward) => {
      const response = await forward();
      return new Response((await response.text()).replace(/}$/, `,${vended.slice(1)}`), response);
    });
    await write({ ...configOf('db.vended', { uri }), 'iceberg.tables.auto-create-props.write.data.path': prefix }, [1]);
    assert.equal((await s3.keys('vended/')).length, 1);
    assert.deepEqual(await idsIn(await judges.java({ action: 'locate', table: 'db.vended' })), [1]);
  });

  await t.test('three tasks upsert into a bucket without a catalog server', async () => {
    const warehouse = `s3://${s3.bucket}/wh`;
    const config = {
      ...configOf('db.t', { warehouse, ...keys, ...server }),
      'iceberg.tables.upsert-mode-enabled': 'true',
    };
    await Promise.all(
      [0, 1, 2].map((partition) =>
        write(
          config,
          [0, 3, 0, 6, 3].map((id) => id + partition),
          partition,
        ),
      ),
    );
    assert.deepEqual(await idsIn(`${warehouse}/db/t`), [0, 1, 2, 3, 4, 5, 6, 7, 8]);
  });
});
