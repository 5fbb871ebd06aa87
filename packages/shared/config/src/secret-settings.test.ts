import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isAddressName, isSecretSetting, passwordsIn, redact } from './secret-settings.ts';

test('headers and URLs that can carry a key are secrets, and plain addresses are not', () => {
  for (const [name, value] of [
    ['http.headers.additional', 'X-Anything:1'],
    ['http.url', 'https://hooks.example/T1/B2'],
    ['store.url', 'https://a.example/?x=1'],
    ['schema.registry.url', 'https://token@a.example'],
    ['vendor.api.key', '1'],
  ] as const)
    assert.ok(isSecretSetting(name, value), name);
  for (const [name, value] of [
    ['http.url', 'https://a.example/'],
    ['schema.registry.url', 'https://a.example/registry'],
    ['transforms.drop.headers', 'a,b'],
  ] as const)
    assert.ok(!isSecretSetting(name, value), name);
});

test('redact keeps a message except for its secrets', () => {
  assert.equal(
    redact('GET https://u:p1@a/b?sig=p2&x=1&api_key=p3 failed with X-Api-Key: p4, Authorization: Bearer p5'),
    'GET https://u:[hidden]@a/b?sig=[hidden]&x=1&api_key=[hidden] failed with X-Api-Key: [hidden], Authorization: Bearer [hidden]',
  );
});

test('finds a password with slashes, but takes no port and path for one', () => {
  assert.deepEqual(passwordsIn('http://u:a/b@h/ http://h:8080/@me'), ['a/b']);
  for (const name of ['a.secret.key', 'a.access.key', 'a.credentials', 'db.pwd']) assert.ok(isSecretSetting(name, 'x'));
});

test('counts a weaker protection of the connection as another address', () => {
  for (const name of ['consumer.override.security.protocol', 'http.ssl.trust.all.certs', 'database.sslmode'])
    assert.ok(isAddressName(name), name);
});
