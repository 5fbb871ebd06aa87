/** What the author of a connector can reach through its configuration. */
import assert from 'node:assert/strict';
import { chmodSync, lchownSync, mkdirSync, mkdtempDisposableSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { kafkaProviders } from '@skarab/config';
import { resolveSettings } from '@skarab/config/settings';
import { startBroker } from '@skarab/testing';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { needsPosix } from '../../../../tests/harness/platforms.ts';
import { clientProperties } from '../src/core/client-properties.ts';
import { checkAllowlist, resourcesIn } from '../src/plugins/allowlist.ts';
import { builtInPlugins } from '../src/plugins/built-in-plugins.ts';
import { taskSettings } from '../src/worker-settings.ts';
import { serversOf, sinkOf, statesOf } from './workers.ts';

const broker = await startBroker({ topics: ['t'] });
const { path: root, remove } = mkdtempDisposableSync(join(tmpdir(), 'allowlist-'));
after(() => broker.close().then(remove));
const startServer = serversOf(broker);

const [KEYS, DATA, PRIVATE] = [`${root}/keys`, `${root}/data`, `${root}/private`];
for (const directory of [KEYS, DATA]) {
  mkdirSync(directory);
  symlinkSync(PRIVATE, `${directory}/link`);
}
writeFileSync(PRIVATE, 'password=of-the-worker\n');
const CONFINED = { 'connector.allowed.paths': KEYS, 'file.connectors.directory': DATA };
const PROVIDERS = 'org.apache.kafka.common.config.provider';
const HTTP = { name: 'c', 'connector.class': 'HttpSink', topics: 't', 'http.url': 'http://127.0.0.1:1/' };

/** Each way in which a setting can name a file. */
const settingsFor = (path: string): Record<string, string> => ({
  'http.ssl.keystore.location': path,
  'value.converter.schema.registry.ssl.truststore.location': path,
  'producer.override.sasl.oauthbearer.assertion.file': path,
  'source.cluster.sasl.oauthbearer.assertion.private.key.file': path,
  'admin.override.sasl.jaas.config': `Module required keyTab="${path}";`,
  'consumer.override.sasl.jaas.config': `Module required ticketCache="FILE:${path}";`,
  'target.cluster.sasl.jaas.config': `Module required ssl.keystore.location="${path}";`,
  'database.sslrootcert': path,
  'connection.url': `jdbc:postgresql://db/shop?ssl%6Bey=${encodeURIComponent(path)}`,
  'spaced.url': `jdbc: postgresql://db/shop?sslcert=${path}`,
  'short.url': `jdbc:postgresql:shop?sslrootcert=${path}`,
  'any.url': `file://${path}`,
});

test('a connector names only files within the allowed paths, with symbolic links resolved', async () => {
  await using server = await startServer(CONFINED);
  for (const path of [PRIVATE, `${KEYS}/link`, `${KEYS}/../private`, `${DATA}/other`])
    for (const [name, value] of Object.entries(settingsFor(path)))
      await assert.rejects(server.herder.validate({ ...HTTP, [name]: value }), /connector.allowed.paths/, value);
  await server.herder.validate({ ...HTTP, ...settingsFor(`${KEYS}/store`) });
  for (const file of [PRIVATE, `${DATA}/link`, `${KEYS}/store`])
    await assert.rejects(
      server.herder.put('c', { 'connector.class': 'FileStreamSink', topics: 't', file }),
      /file.connectors.directory/,
    );
});

test('each setting of a built-in plugin that is described as a file is checked', () => {
  const files = builtInPlugins().flatMap(({ settings }) =>
    Object.entries(settings).flatMap(([name, { documentation }]) => (/^The file\b/.test(documentation) ? name : [])),
  );
  assert.ok(files.length > 8);
  for (const name of files) assert.equal(resourcesIn({ [name]: '/a' }, true).length, 1, name);
});

test('a file source does not follow a link that appears while it waits for its file', async () => {
  await using server = await startServer(CONFINED);
  await server.herder.put('late', { 'connector.class': 'FileStreamSource', topic: 't', file: `${DATA}/late` });
  await eventually(() => assert.equal(statesOf(server.herder, 'late'), 'RUNNING RUNNING'));
  symlinkSync(PRIVATE, `${DATA}/late`);
  await eventually(() => assert.equal(statesOf(server.herder, 'late'), 'RUNNING FAILED'));
  assert.deepEqual(await broker.messages('t'), []);
});

test('a token endpoint must be listed, and other addresses once there is a list', async () => {
  const token = 'producer.override.sasl.oauthbearer.token.endpoint.url';
  await using open = await startServer();
  await assert.rejects(open.herder.validate({ ...HTTP, [token]: 'http://a/' }), /connector.allowed.oauthbearer.urls/);

  await using server = await startServer({
    'connector.allowed.urls': 'https://api.example/v1,broker:9092,https://s3.amazonaws.com/lake',
    'connector.allowed.oauthbearer.urls': 'https://login.example/token',
  });
  const allowed = { ...HTTP, 'http.url': 'https://api.example/v1/a', [token]: 'https://login.example/token' };
  await server.herder.validate({ ...allowed, 'a.bootstrap.servers': 'broker:9092' });

  for (const [name, value] of [
    ['http.url', 'https://api.example/v10'],
    ['http.url', 'https://api.example/v1/../admin'],
    ['http.url', 'https://api.example@evil.example/v1'],
    ['value.converter.schema.registry.url', 'https://api.example/v1,http://evil.example'],
    ['a.bootstrap.servers', 'broker:9092,evil:9092'],
    ['a.bootstrap.servers', 'broker:9092#.evil.example:9092'],
    ['database.hostname', 'evil'],
    ['http.url', 'https://api.example/v1/..%2fadmin'],
    ['s3.bucket.name', 'lake2'],
  ])
    await assert.rejects(server.herder.validate({ ...allowed, [name!]: value! }), /connector.allowed.urls/, value);

  const parts = { 'database.hostname': 'broker', 'database.port': '9092', 's3.bucket.name': 'lake' };
  await server.herder.validate({ ...allowed, ...parts, 's3.region': 'eu-west-1' });
  for (const other of [{ 'database.port': '22' }, { 's3.region': 'evil.example/#' }])
    await assert.rejects(server.herder.validate({ ...allowed, ...parts, ...other }), /connector.allowed.urls/);
});

test('a provider without paths of its own is confined to the allowed ones, and a misplaced restriction stops the start', async () => {
  const provider = {
    'config.providers': 'file',
    'config.providers.file.class': `${PROVIDERS}.FileConfigProvider`,
  };
  writeFileSync(`${KEYS}/tasks`, 'password=1\n');
  await using server = await startServer({ ...CONFINED, ...provider });
  const errorsWith = async (path: string) =>
    (await server.herder.validate({ ...HTTP, 'tasks.max': `$\{file:${path}:password}` })).error_count;
  writeFileSync(`${root}/tasks`, 'password=1\n');
  assert.equal(await errorsWith(`${KEYS}/tasks`), 0);
  await assert.rejects(errorsWith(`${root}/tasks`), /connector.allowed.paths/);
  for (const name of ['file.allowed.paths', 'files.param.allowed.paths', 'file.param.allowlist'])
    await assert.rejects(startServer({ ...provider, [`config.providers.${name}`]: KEYS }), /allow/, name);
  await assert.rejects(startServer({ 'connector.allowed.urls': '' }), /at least one address/);
  await assert.rejects(startServer({ 'connector.client.config.override.allowlist': 'acks' }), /no effect/);
});

test('by default, providers read any file for the worker, and none for a connector', async () => {
  writeFileSync(`${root}/worker`, 'ms=1');
  writeFileSync(`${KEYS}/count`, '1');
  const providers = {
    'config.providers': 'file,dir,own',
    'config.providers.file.class': `${PROVIDERS}.FileConfigProvider`,
    'config.providers.dir.class': `${PROVIDERS}.DirectoryConfigProvider`,
    'config.providers.own.class': `${PROVIDERS}.DirectoryConfigProvider`,
    'config.providers.own.param.allowed.paths': KEYS,
    'task.restart.backoff.ms': `$\{file:${root}/worker:ms}`,
  };

  await using server = await startServer(providers);
  for (const placeholder of [`file:${root}/worker:ms`, `file:${root}/absent:ms`, `dir:${KEYS}:count`])
    await assert.rejects(
      server.herder.put('c', { ...HTTP, 'tasks.max': `$\{${placeholder}}` }),
      /Add it to connector.allowed.paths/,
    );
  assert.equal((await server.herder.validate({ ...HTTP, 'tasks.max': `$\{own:${KEYS}:count}` })).error_count, 0);

  // For the kernel, this path stays inside, but the provider removes `..` first.
  mkdirSync(`${KEYS}/a/b`, { recursive: true });
  symlinkSync(`${KEYS}/a/b`, `${KEYS}/deep`);
  await using listed = await startServer({ ...providers, ...CONFINED });
  for (const placeholder of [`dir:${KEYS}:link`, `dir:${KEYS}/deep/../..:private`])
    await assert.rejects(listed.herder.validate({ ...HTTP, a: `$\{${placeholder}}` }), /connector.allowed.paths/);
});

test('a connector reads only the environment variables that the worker allows', async () => {
  const className = 'org.apache.kafka.common.config.provider.EnvVarConfigProvider';
  const properties = {
    'config.providers': 'all,some',
    'config.providers.all.class': className,
    'config.providers.some.class': className,
    'config.providers.some.param.allowlist.pattern': 'COUNT',
  };
  await using server = await startServer(properties, { providers: kafkaProviders({ COUNT: '1' }) });
  const validate = (provider: string) => server.herder.validate({ ...HTTP, 'tasks.max': `$\{${provider}:COUNT}` });
  await assert.rejects(validate('all'), /allowlist.pattern/);
  assert.equal((await validate('some')).error_count, 0);
});

const workerWith = (properties: Record<string, string>, allowedUrls: string[] = []) => ({
  properties: { 'bootstrap.servers': 'a:1,b:1', ...properties },
  settings: resolveSettings(taskSettings, { allowedUrls }),
  cluster: undefined,
});

test("the worker's credentials and TLS key go only to its own brokers, and to those that it lists", () => {
  const secrets = { 'sasl.jaas.config': 'secret', 'ssl.keystore.key': 'secret', 'ssl.key.password': 'secret' };
  const countAt = (servers: string, allowedUrls?: string[]): number => {
    const client = clientProperties(
      'admin',
      { 'admin.override.bootstrap.servers': servers },
      workerWith(secrets, allowedUrls),
    );
    return Object.values(client).filter((value) => value === 'secret').length;
  };
  assert.deepEqual([countAt('b:1'), countAt('c:1', ['*', 'c:1'])], [3, 3]);
  assert.deepEqual([countAt('b:1,evil:1'), countAt('evil:1', ['*', 'c:1'])], [0, 0]);
});

test('a client for other brokers uses neither the JAAS file nor the default ticket cache of the process', () => {
  const loginAt = (servers: string, options: string | undefined, allowedUrls?: string[]) => () => {
    const config = {
      'admin.override.bootstrap.servers': servers,
      ...(options && { 'admin.override.sasl.jaas.config': `Module required ${options};` }),
    };
    clientProperties('admin', config, workerWith({ 'security.protocol': 'sasl_ssl' }, allowedUrls));
  };
  for (const options of [undefined, 'useTicketCache=TRUE']) {
    assert.throws(loginAt('evil:1', options), /connector.allowed.urls/);
    loginAt('a:1', options)();
    loginAt('c:1', options, ['c:1'])();
  }
  for (const options of ['username=a password=b', 'useTicketCache=true ticketCache="/own"'])
    loginAt('evil:1', options)();
});

test("a plugin's own Kafka client does not get the credentials of the process either", async () => {
  const client = { 'bootstrap.servers': 'evil:1', 'security.protocol': 'SASL_PLAINTEXT', 'sasl.mechanism': 'PLAIN' };
  const sink = sinkOf(({ kafka }) => assert.fail(String(kafka(client))));
  await using server = await startServer({}, { plugins: [sink] });
  await server.herder.put('c', { 'connector.class': 'test.Sink', topics: 't' });
  await eventually(() => assert.equal(statesOf(server.herder, 'c'), 'RUNNING FAILED'));
  assert.match(server.herder.status('c').tasks[0]!.trace!, /must not get the worker's credentials/);
});

test("the S3 sink signs with the worker's credentials only for a bucket or a server that the worker lists", () => {
  const check = (config: Record<string, string>, allowedUrls?: string[]) => () =>
    checkAllowlist({ 's3.bucket.name': 'lake', ...config }, false, workerWith({}, allowedUrls).settings);
  const store = { 'store.url': 'http://store:9000' };
  for (const refused of [
    check(store),
    check(store, ['*']),
    check({ ...store, 'aws.access.key.id': ' ' }),
    check({ 's3.region': 'evil.example/#' }),
    check({}),
    check({}, ['*', 'https://s3.amazonaws.com/lake2']),
    check({ ...store, 's3.proxy.url': 'http://proxy' }, ['*', 'http://store:9000']),
    check({ ...store, 's3.credentials.provider.sts.endpoint': 'http://sts' }, ['*', 'http://store:9000']),
  ])
    assert.throws(refused, /must not get the worker's AWS credentials/);
  check({ 's3.region': 'eu-west-1' }, ['https://s3.amazonaws.com/lake'])();
  check({}, ['https://s3.amazonaws.com'])();
  check({ ...store, 'aws.access.key.id': 'own' })();
  check(store, ['*', 'http://store:9000'])();
});

test('each host and each file of a PostgreSQL URL with several hosts is checked', () => {
  const resources = resourcesIn({ 'connection.url': 'jdbc:postgresql://a:1,b:2/db?sslkey=/key' }, false);
  assert.deepEqual(
    resources.map(({ value }) => value.split('?')[0]),
    ['jdbc:postgresql://a:1/db', '/key', 'jdbc:postgresql://b:2/db', '/key'],
  );
});

test('a worker does not start if another user has planted its directory for files', needsPosix, async (t) => {
  const shared = `${root}/shared`;
  mkdirSync(shared);
  chmodSync(shared, 0o1777);
  symlinkSync(root, `${shared}/planted`);
  // Only root can give files away. Any other user pretends to be somebody else.
  const uid = process.geteuid!();
  if (uid === 0) lchownSync(`${shared}/planted`, 65_534, 65_534);
  else t.mock.method(process as { geteuid(): number }, 'geteuid', () => uid + 1);
  await assert.rejects(startServer({ 'file.connectors.directory': `${shared}/planted` }), /belongs to another user/);
});

test('a worker claims its directory for files in a shared directory', needsPosix, async () => {
  const shared = `${root}/claimed`;
  mkdirSync(shared);
  chmodSync(shared, 0o1777);
  await using _ = await startServer({ 'file.connectors.directory': `${shared}/files` });
  assert.equal(statSync(`${shared}/files`).mode & 0o777, 0o700);
});

test('a standalone worker takes no configurations of tasks', async () => {
  await using server = await startServer({}, { offsetFile: `${root}/offsets` });
  await server.herder.put('c', HTTP);
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify([HTTP]) };
  assert.equal((await fetch(`${server.url}/connectors/c/tasks`, request)).status, 403);
});

test('keys in headers and tokens in URLs are in no response, and survive an update', async () => {
  await using server = await startServer();
  for (const secret of [
    { 'http.headers.additional': 'Accept:a, X-Tenant:s3cr3t' },
    { 'http.url': 'http://127.0.0.1:1/hooks/s3cr3t' },
    { 'http.url': 'http://127.0.0.1:1/?t=s3cr3t' },
  ]) {
    const { info } = await server.herder.put('c', { ...HTTP, ...secret });
    await server.herder.put('c', info.config);
    const paths = ['', '/config', '/tasks', '/status'].map((path) => `${server.url}/connectors/c${path}`);
    const texts = await Promise.all(paths.map(async (url) => (await fetch(url)).text()));
    assert.doesNotMatch(JSON.stringify([info, texts]), /s3cr3t/);
  }
  const invalid = await server.herder.validate({ ...HTTP, 'http.headers.additional': 'Bad Name:s3cr3t,X:1' });
  assert.equal(invalid.error_count, 1);
  assert.doesNotMatch(JSON.stringify(invalid), /s3cr3t/);
});

test('a filter that its plugin would ignore is rejected', async () => {
  await using server = await startServer();
  const postgres = { name: 'c', 'connector.class': 'PostgresConnector' };
  const replace = {
    ...HTTP,
    transforms: 'r',
    'transforms.r.type': 'org.apache.kafka.connect.transforms.ReplaceField$Value',
  };

  for (const [config, name, isRefused] of [
    [postgres, 'column.blacklist', true],
    [postgres, 'columns.exclude.list', true],
    [postgres, 'column.exlude.list', true],
    [postgres, 'column.exclude.list', false],
    [{ name: 'c', 'connector.class': 'MirrorSourceConnector' }, 'topics.blacklist', true],
    [{ name: 'c', 'connector.class': 'MirrorHeartbeatConnector' }, 'topics.exclude', false],
    [replace, 'transforms.r.blacklist', true],
    [replace, 'transforms.r.exclude', false],
  ] as const) {
    const result = await server.herder.validate({ ...config, [name]: 'ssn' });
    assert.equal(JSON.stringify(result).includes('would have no effect'), isRefused, name);
  }
});

test("the Iceberg sink reaches only allowed locations, and keeps the worker's AWS credentials from others", async () => {
  await using server = await startServer({ ...CONFINED, 'connector.allowed.urls': '*' });
  const sink = { 'connector.class': 'IcebergSink', topics: 't', 'iceberg.tables': 'link.t' };
  for (const [catalog, message] of [
    [{ warehouse: DATA }, /connector.allowed.paths/],
    [{ warehouse: 'relative' }, /connector.allowed.paths/],
    [{ warehouse: KEYS }, /connector.allowed.paths/],
    [{ warehouse: 's3://lake' }, /worker's AWS credentials/],
    [{ warehouse: 's3://lake', 's3.endpoint': 'http://127.0.0.1:1' }, /worker's AWS credentials/],
    [{ uri: 'http://127.0.0.1:1', 'rest.sigv4-enabled': 'true' }, /worker's AWS credentials/],
  ] as const) {
    const settings = Object.entries(catalog).map(([name, value]) => [`iceberg.catalog.${name}`, value]);
    await assert.rejects(server.herder.put('c', { ...sink, ...Object.fromEntries(settings) }), message);
  }
});
