import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseStoreSettings } from './read-properties.ts';

const read = (properties: Record<string, string>) => parseStoreSettings(new Map(Object.entries(properties)));
const PLUGIN = 'io.aiven.kafka.tieredstorage';

test('a URL stands for the plugin’s settings', () => {
  const { url: _, ...fromUrl } = read({ url: 's3://data/a/b%20c/?region=eu-west-1&endpoint=http://minio:9000' });
  const { url: __, ...fromPlugin } = read({
    'storage.backend.class': `${PLUGIN}.storage.s3.S3Storage`,
    'storage.s3.bucket.name': 'data',
    'storage.s3.region': 'eu-west-1',
    'storage.s3.endpoint.url': 'http://minio:9000',
    'storage.s3.path.style.access.enabled': 'true',
    'key.prefix': 'a/b c/',
  });
  assert.deepEqual(fromUrl, fromPlugin);
  assert.deepEqual(read({ url: 'file:///var/tier' }).provider, { kind: 'file', root: '/var/tier' });
  assert.equal(read({ url: 'gs://data' }).prefix, '');
});

test('an error names the setting, and shows no secret', () => {
  const url = 's3://data';
  const cases: [string, Record<string, string>][] = [
    ['url', {}],
    ['url', { url: 'ftp://data' }],
    ['url', { url: 's3://key:SECRET@data' }],
    ['url', { url: 's3://data?secret=SECRET' }],
    ['url', { url: 's3://data/%ff' }],
    ['url', { url: 's3://data/a', 'key.prefix': 'b/' }],
    ['segment.format', { url, 'segment.format': 'iceberg' }],
    ['storage.backend.class', { 'storage.backend.class': 'com.example.Store' }],
    ['storage.aws.access.key.id', { url, 'storage.aws.secret.access.key': 'SECRET' }],
    ['storage.proxy.password', { url, 'storage.proxy.password': 'SECRET' }],
    ['storage.azure.account.name', { url: 'azure://data' }],
    ['storage.azure.connection.string', { url: 'azure://data?account=a', 'storage.azure.connection.string': 'SECRET' }],
    ['encryption.enable', { url, 'encryption.enable': 'true' }],
    ['encryption.key.pair.id', { url, 'encryption.enabled': 'true' }],
    ['encryption.key.pairs.a.public.key.file', { url, 'encryption.key.pairs': 'a' }],
    ['fetch.chunk.cache.path', { url, 'fetch.chunk.cache.class': `${PLUGIN}.fetch.cache.DiskChunkCache` }],
  ];
  for (const [option, properties] of cases)
    assert.throws(() => read(properties), { name: 'ConfigError', option, message: /^(?!.*SECRET)/ });
});

test('reports unknown and needless settings without their values', () => {
  const { notes } = read({ url: 'gs://data', 'chunk.sise': 'SECRET', 'fetch.chunk.cache.thread.pool.size': '4' });
  assert.deepEqual(notes, [
    'The setting chunk.sise of tiered storage is unknown to this kind of store; did you mean chunk.size?',
    'The setting fetch.chunk.cache.thread.pool.size of tiered storage is needless, because downloads use no threads; see fetch.parallelism',
  ]);
});

test('the size of the chunk cache is that of the disk if there is a path, and no cache is unbounded', () => {
  const sizes = (properties: Record<string, string>): unknown[] => {
    const { memorySize, disk } = read({ url: 'gs://data', ...properties }).caches;
    return [memorySize, disk?.size];
  };
  assert.deepEqual(sizes({ 'fetch.chunk.cache.size': '1000' }), [1000, undefined]);
  assert.deepEqual(sizes({ 'fetch.chunk.cache.size': '-1' }), [64 << 20, undefined]);
  assert.deepEqual(sizes({ 'fetch.chunk.cache.size': '17179869184', 'fetch.chunk.cache.path': '/c' }), [
    64 << 20,
    2 ** 34,
  ]);
});

test('errors and notes name a setting as the user must write it', () => {
  const prefixed = (...properties: [string, string][]) => parseStoreSettings(new Map(properties), 'rsm.config.');
  assert.throws(() => prefixed(['url', 's3://data']), /The setting rsm\.config\.url of tiered storage is required/);
  assert.throws(() => prefixed(['rsm.config.url', 'url']), {
    option: 'rsm.config.url',
    message: /^Invalid value url for configuration rsm\.config\.url: must be s3:/,
  });
  const { notes } = prefixed(['rsm.config.url', 's3://data'], ['rsm.config.chunk.sise', '1'], ['node.id', '1']);
  assert.match(notes.join(), /^The setting rsm\.config\.chunk\.sise .* did you mean rsm\.config\.chunk\.size\?$/);
});
