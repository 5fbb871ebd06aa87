import assert from 'node:assert/strict';
import { test } from 'node:test';
import { text } from './http-response.ts';
import { RouteTable } from './route-table.ts';

const route = (method: string, path: string) => ({ method, path, handle: () => text(200, '') });

const table = new RouteTable([
  route('GET', '/subjects'),
  route('GET', '/subjects/all/versions'),
  route('GET', '/subjects/:subject/versions'),
  route('POST', '/subjects/:subject/versions'),
]);

test('the first matching route wins, and parameters are decoded', () => {
  assert.equal(table.find('GET', '/subjects').route.path, '/subjects');
  assert.equal(table.find('GET', '/subjects/all/versions').route.path, '/subjects/all/versions');
  const { route: found, params } = table.find('POST', '/subjects/a%2Fb%20c/versions');
  assert.deepEqual([found.method, params], ['POST', { subject: 'a/b c' }]);
});

test('GET routes serve HEAD', () => {
  assert.equal(table.find('HEAD', '/subjects').route.method, 'GET');
});

test('only reads may end with a slash', () => {
  assert.equal(table.find('GET', '/subjects/a/versions/').route.path, '/subjects/:subject/versions');
  assert.throws(() => table.find('POST', '/subjects/a/versions/'), { status: 404 });
});

test('unknown paths are 404', () => {
  for (const path of [
    '/',
    '/subject',
    '/subjects//',
    '/subjects/a',
    '/subjects//versions',
    '/subjects/a/versions/1',
    '*',
  ])
    assert.throws(() => table.find('GET', path), { status: 404 }, path);
});

test('other methods are 405 with the allowed ones', () => {
  assert.throws(() => table.find('DELETE', '/subjects/a/versions'), {
    status: 405,
    headers: { allow: 'GET, POST, HEAD' },
  });
});

test('returns 400 for a badly encoded path', () => {
  assert.throws(() => table.find('GET', '/subjects/%zz/versions'), { status: 400 });
});
