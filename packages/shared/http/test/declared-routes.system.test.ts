import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { type TestContext, test } from 'node:test';
import { silentLogger, systemClock } from '@skarab/base';
import { HttpError, type HttpRequest, HttpServer, healthRoutes, json } from '@skarab/http';
import {
  asIs,
  COUNT,
  check,
  integer,
  longList,
  mapOf,
  maybe,
  noted,
  object,
  openApiRoute,
  orDigits,
  routesIn,
  titled,
} from '@skarab/http/api';
import { MetricsRegistry } from '@skarab/telemetry';
import * as v from 'valibot';

const USER = titled('User', object({ name: v.string(), age: maybe(integer(0, 150)), tags: maybe(mapOf(v.string())) }));

/**
 * Serves a small API. Its clock makes every slice of a long list end at once, and `counts` has how often it has yielded
 * and read a body.
 */
async function serve(t: TestContext) {
  const counts = { yields: 0, reads: 0 };
  let nowMs = 0;
  const soon = (callback: () => void): void => {
    counts.yields++;
    systemClock.soon(callback);
  };

  const route = routesIn<HttpRequest>({
    prefix: '/v1',
    clock: { monotonicMs: () => (nowMs += 1000), soon },
    serve: async (request, respond) => {
      if (request.query.has('stranger')) throw new HttpError(403, 'no permission');
      return respond(request);
    },
    readJson: (request) => {
      counts.reads++;
      return request.json();
    },
  });

  const query = {
    limit: v.optional(noted('How many', orDigits(integer(1, 9))), '5'),
    tag: v.optional(v.array(v.string())),
  };
  const add = { body: object({ users: longList(USER, 100) }), returns: v.array(USER), statuses: [201] };

  const routes = [
    route('GET /users', 'Lists users', { query, returns: v.unknown() }, async (_, input) => input.query),
    route('POST /users', 'Adds users', add, async (_, { body }) => (await body()).users),
    route('DELETE /users/:id', 'Deletes a user', {}, async ({ params }) =>
      params['id'] === '0' ? asIs(json(410, 'gone')) : undefined,
    ),
    route('DELETE /users/:id', 'Is never reached', {}, async () => {}),
    // @ts-expect-error: the result does not fit its schema.
    route('GET /count', 'Counts users', { returns: COUNT }, async () => 'many'),
    ...healthRoutes(new MetricsRegistry(), () => undefined, systemClock),
  ];

  const info = { title: 'Users', description: '', error: v.string(), params: { id: COUNT } };
  const all = [...routes, openApiRoute(info, routes)];
  const server = new HttpServer({ host: '127.0.0.1', port: 0, logger: silentLogger, routes: all });
  await server.start();
  t.after(() => server.stop(0));

  const call = async (method: string, path: string, body?: unknown): Promise<string> => {
    const response = await fetch(`http://127.0.0.1:${server.port}${path}`, { method, body: JSON.stringify(body) });
    return `${response.status} ${await response.text()}`.trim();
  };
  return { call, counts };
}

test('passes checked parameters and bodies to the handler, and sends its result with the declared status', async (t) => {
  const { call } = await serve(t);
  assert.equal(await call('GET', '/v1/users'), '200 {"limit":5,"tag":[]}');
  assert.equal(await call('GET', '/v1/users?limit=1&tag=a&tag=b&other=1'), '200 {"limit":1,"tag":["a","b"]}');
  assert.equal(await call('POST', '/v1/users', { users: [{ name: 'a', age: null }] }), '201 [{"name":"a"}]');
  assert.equal(await call('DELETE', '/v1/users/1'), '204');
  assert.equal(await call('DELETE', '/v1/users/0'), '410 "gone"');
});

test('names the field that does not fit, and reports an unknown field first', async (t) => {
  const { call } = await serve(t);
  for (const [users, message] of [
    [undefined, 'users is missing'],
    [{}, 'users must be a list'],
    [Array(101).fill(1), 'users may have at most 100 elements'],
    [[[]], 'users[0] must be an object'],
    [[null], 'users[0] must be an object'],
    [[{ name: 'a' }, { name: 1 }], 'users[1].name must be a string'],
    [[{ nmae: 'a' }], 'users[0].nmae is not a known field'],
    [[{ name: 'a', age: -1 }], 'users[0].age must be an integer from 0 to 150'],
    [[{ name: 'a', tags: { constructor: 1 } }], 'users[0].tags.constructor must be a string'],
  ] as const)
    assert.equal(await call('POST', '/v1/users', { users }), `400 ${message}`);
  assert.equal(await call('POST', '/v1/users', []), '400 The request body must be an object');
  assert.equal(await call('GET', '/v1/users?limit=x'), '400 limit must be an integer from 1 to 9');
});

test('a map keeps the keys that objects inherit, without changing its prototype', () => {
  const text = '{"__proto__":"a","constructor":"b","prototype":"c"}';
  assert.equal(JSON.stringify(check(mapOf(v.string()), JSON.parse(text))), text);
});

test('neither checks nor reads a request before its permissions are checked', async (t) => {
  const { call, counts } = await serve(t);
  assert.equal(await call('GET', '/v1/users?stranger&limit=x'), '403 no permission');
  assert.equal(await call('POST', '/v1/users?stranger', 'invalid'), '403 no permission');
  assert.equal(counts.reads, 0);
});

test('yields to the event loop while it checks a long list', async (t) => {
  const { call, counts } = await serve(t);
  await call('POST', '/v1/users', { users: Array(50).fill({ name: 'a' }) });
  assert.equal(counts.yields, 50);
});

test('describes the first route of each method and path from its declaration', async (t) => {
  const { call } = await serve(t);
  const { paths, components } = JSON.parse((await call('GET', '/openapi.json')).slice(4));
  const users = { type: 'array', items: { $ref: '#/components/schemas/User' } };
  const { get, post } = paths['/v1/users'];
  assert.partialDeepStrictEqual(get.parameters[0], {
    name: 'limit',
    required: false,
    description: 'How many',
    schema: { type: 'integer', minimum: 1, maximum: 9 },
  });

  assert.deepEqual(post.requestBody.content['application/json'].schema, {
    type: 'object',
    properties: { users },
    required: ['users'],
    additionalProperties: false,
  });

  assert.deepEqual(post.responses[201].content['application/json'].schema, users);
  assert.deepEqual(components.schemas.User.required, ['name']);
  assert.partialDeepStrictEqual(paths['/v1/users/{id}'].delete, {
    operationId: 'deleteV1UsersId',
    summary: 'Deletes a user',
    parameters: [{ name: 'id', in: 'path', required: true, schema: { type: 'integer', minimum: 0 } }],
    responses: { 204: { description: 'Success' } },
  });
  assert.deepEqual(Object.keys(paths['/healthz'].get.responses[200].content), ['text/plain']);
});

test('the main entry point does not load valibot, and the converter waits for the first description', () => {
  const loadedBy = (entry: string): string => {
    const script = `
      const names = new Set();
      process.getBuiltinModule('node:module').registerHooks({
        resolve: (name, context, next) => (name.includes('valibot') && names.add(name), next(name, context)),
      });
      import('${new URL(`../src/${entry}`, import.meta.url)}').then(() => console.log([...names].join()));`;
    return execFileSync(process.execPath, ['-e', script], { encoding: 'utf8' }).trim();
  };
  assert.deepEqual([loadedBy('index.ts'), loadedBy('api/index.ts')], ['', 'valibot']);
});
