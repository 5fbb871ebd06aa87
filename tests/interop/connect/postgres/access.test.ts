/** Authentication, TLS, permissions, validation, and the guard of the slot. */
import assert from 'node:assert/strict';
import { createPrivateKey } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { foregroundClock, systemRandom } from '@skarab/base';
import { type Properties, readSettings, type Sample, validateConnector } from '@skarab/connector';
import { CertificateAuthority } from '@skarab/network/testing';
import { until } from '../../../harness/eventually.ts';
import { startPostgres } from '../../../harness/postgres/postgres.ts';
import { scratchDirectory } from '../../harness.ts';
import { brief, source, TestSource } from './source-runs.ts';

const HBA = `host all postgres all trust
hostssl all reader,plain all scram-sha-256
hostssl all holder all cert`;

const SETUP = `create table t (id int primary key, v text, hidden text); insert into t values (1, 'a', 'b');
  create role reader login replication password 'sesame'; create role holder login replication; create role plain login password 'sesame';
  grant select (id, v) on t to reader, holder; create publication access for table t`;

test('access to the database', async (t) => {
  const ca = new CertificateAuthority('database');
  const [server, client] = [ca.issue('server', ['127.0.0.1']), ca.issue('holder')];
  const postgres = await startPostgres(t, {
    parameters: { ssl: 'on', ssl_ca_file: 'root.crt', max_slot_wal_keep_size: '64MB' },
    files: { 'server.crt': server.cert, 'server.key': server.key, 'root.crt': ca.cert, 'pg_hba.conf': HBA },
  });
  if (postgres === undefined) return;

  const directory = await scratchDirectory(t);
  const file = (name: string, content: string | Buffer): Promise<string> =>
    writeFile(join(directory, name), content).then(() => join(directory, name));
  const trusting = {
    'database.sslmode': 'verify-full',
    'database.sslrootcert': await file('root.crt', ca.cert),
  };

  const reader = {
    'database.user': 'reader',
    'database.password': 'sesame',
    'column.exclude.list': '.*hidden',
    'publication.autocreate.mode': 'disabled',
  };
  await using connector = await TestSource.create(postgres, 'access', SETUP, reader);

  const problemsWith = async (settings: Properties): Promise<string> =>
    (await validateConnector(source, connector.config(settings)))
      .map(({ setting, message }) => `${setting}: ${message}`)
      .join();

  await t.test('a user who may read only the captured columns streams over TLS with a password', async () => {
    await connector.start(trusting);
    await connector.query('insert into t values (2)');
    assert.deepEqual((await connector.take(2)).map(brief), ['r 1', 'c 2']);
    await connector.stop();
  });

  await t.test('a certificate with an encrypted key in PKCS #8 authenticates', async () => {
    const key = createPrivateKey(client.key).export({
      type: 'pkcs8',
      format: 'der',
      cipher: 'aes-256-cbc',
      passphrase: 'lock',
    });
    const certificate = {
      'database.sslcert': await file('client.crt', client.cert),
      'database.sslkey': await file('client.pk8', key),
    };
    assert.equal(
      await problemsWith({ ...trusting, ...certificate, 'database.user': 'holder', 'database.sslpassword': 'lock' }),
      '',
    );
  });

  await t.test('each sslmode checks what it promises', async () => {
    const stranger = { 'database.sslrootcert': await file('other.crt', new CertificateAuthority('other').cert) };
    for (const mode of ['allow', 'prefer', 'require'])
      assert.equal(await problemsWith({ ...stranger, 'database.sslmode': mode }), '');
    assert.match(await problemsWith({ 'database.sslmode': 'disable' }), /no pg_hba.conf entry/);
    assert.match(await problemsWith({ ...stranger, 'database.sslmode': 'verify-ca' }), /certificate/);
    assert.match(await problemsWith({ ...trusting, 'database.hostname': 'localhost' }), /does not match certificate/);
    assert.equal(
      await problemsWith({ ...trusting, 'database.hostname': 'localhost', 'database.sslmode': 'verify-ca' }),
      '',
    );
  });

  await t.test(
    'a wrong password, a missing right and a missing publication are reported, without the password',
    async () => {
      const problem = await problemsWith({ 'database.password': 'barley' });
      assert.match(problem, /password authentication failed/);
      assert.doesNotMatch(problem, /barley/);
      assert.match(await problemsWith({ 'database.user': 'plain' }), /^database.user: .*ALTER ROLE/);
      await assert.rejects(connector.start({ 'publication.name': 'none' }), {
        name: 'PermanentError',
        message: /publication none does not exist/,
      });
    },
  );

  await t.test('the guard warns while no task runs, of much WAL and before the limit, and has metrics', async () => {
    const properties = connector.config({ 'slot.guard.interval.ms': '20', 'slot.guard.warn.bytes': '1000000' });
    const [stop, gauges] = [new AbortController(), new Map<string, () => number | Iterable<Sample>>()];
    const metrics = {
      gauge: (name: string, _: string, read: () => number | Iterable<Sample>) => void gauges.set(name, read),
      counter: () => {},
    };
    const { logger, warnings } = connector;

    const context = {
      properties,
      logger,
      metrics,
      name: 'access',
      signal: stop.signal,
      clock: foregroundClock,
      random: systemRandom,
      resolveFile: (path: string) => path,
      dataDirectory: undefined,
      checkUrl: () => {},
      kafka: () => assert.fail(),
      reportStall: () => assert.fail(),
    };

    const tasks = Array.fromAsync(
      source.tasks!({ ...context, settings: readSettings(source.settings, properties) }, 5),
    );
    const writeSegment = () =>
      postgres.query([`select pg_logical_emit_message(true, '', '')`, 'select pg_switch_wal()']);
    await writeSegment();
    await until(
      () => warnings.some((warning) => /can fill the disk.*no task reads it/.test(warning)),
      'the guard warns',
    );

    for (let count = 0; count < 4; count++) await writeSegment();
    await until(() => warnings.some((warning) => /near max_slot_wal_keep_size/.test(warning)), 'the guard warns again');
    assert.ok([...(gauges.get('postgres_slot_retained_bytes')!() as Iterable<Sample>)][0]![1] > 48e6);

    stop.abort();
    assert.deepEqual(await tasks, [[properties]]);
    assert.equal(warnings.length, 2);
  });
});
