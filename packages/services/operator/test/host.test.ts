/** Watches, the lease and the adapter for HTTP. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { systemClock } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { renderPrometheus } from '@skarab/telemetry';
import { READY } from '../src/core/conditions.ts';
import { supported } from '../src/core/field-support.ts';
import { LEASE, NAMESPACE, POD, POD_SET } from '../src/core/kinds.ts';
import { defineKind, type Resource } from '../src/core/objects.ts';
import type { Controller } from '../src/host/controller.ts';
import { HttpApi } from '../src/host/http-api.ts';
import { ApiError } from '../src/host/kubernetes-api.ts';
import { Operator } from '../src/operator.ts';
import { MemoryApi } from '../src/testing/index.ts';
import { INSTALLATION } from './simulator/world.ts';

const THING = defineKind<Resource<{ value: number }>>('test/v1', 'Thing');

function setUp(t: TestContext, watches: NonNullable<Controller['watches']> = []) {
  const clock = new ManualClock(0);
  const api = new MemoryApi(clock);
  const seen: string[] = [];

  const start = async (name?: string, namespaces = ['ns']): Promise<Operator> => {
    const reconcile = async ({ metadata, spec }: Resource<{ value: number }>) => {
      seen.push(`${name ?? metadata.name} ${spec?.value}`);
      return { conditions: [READY] };
    };
    const controllers = [{ kind: THING, fieldSupport: { value: supported() }, watches, reconcile }];
    const operator = await Operator.start({
      api,
      clock,
      installation: INSTALLATION,
      namespaces,
      controllers,
      name,
    });
    t.after(() => operator.close());
    return operator;
  };

  const run = async (seconds: number): Promise<void> => {
    for (let second = 0; second <= seconds; second++) {
      await nextTurn();
      clock.advance(second < seconds ? 1000 : 0);
    }
    await nextTurn();
  };

  const put = (value: number, metadata: object = {}) =>
    api.put({ ...THING, metadata: { namespace: 'ns', name: 'a', ...metadata }, spec: { value } });
  return { api, seen, start, run, put };
}

test('a change is seen within a minute although the watch has died without a sign, and its version is then too old', async (t) => {
  const { api, seen, start, run, put } = setUp(t);
  await start();
  await run(1);
  api.dropsWatches = true;
  put(1);
  api.compact();
  await run(10);
  api.dropsWatches = false;
  assert.deepEqual(seen, []);
  await run(45);
  assert.deepEqual(seen, ['a 1']);
  assert.equal(api.requests.filter((request) => /^(list|watch)/.test(request)).length, 5);
});

test('while the API server is down, there are few requests, and afterwards the work goes on', async (t) => {
  const { api, seen, start, run, put } = setUp(t);
  let watches = 0;
  api.onRequest = (verb) => {
    if (verb !== 'watch') return;
    watches++;
    throw new Error('ECONNREFUSED');
  };
  await start();
  await run(120);
  assert.ok(watches <= 15, `${watches} watches`);
  api.onRequest = () => {};
  put(1);
  await run(20);
  assert.deepEqual(seen, ['a 1']);
});

test('a kind that is installed just after the start is served within seconds', async (t) => {
  const { api, seen, start, run, put } = setUp(t);
  api.missingKinds.add(THING.kind);
  await start();
  await run(2);
  api.missingKinds.delete(THING.kind);
  put(1);
  await run(3);
  assert.deepEqual(seen, ['a 1']);
});

test('a namespace that cannot be listed stops no other, shows in a metric, and is served once it can', async (t) => {
  const { api, seen, start, run, put } = setUp(t, [{ kind: POD, names: () => [] }]);
  const list = api.list.bind(api);
  api.list = (kind, selection) =>
    kind === POD && selection.namespace === 'lost'
      ? Promise.reject(new ApiError(403, 'denied'))
      : list(kind, selection);
  put(1);
  put(2, { namespace: 'lost' });
  const { metrics } = await start('first', ['lost', 'ns']);
  const valuesOf = (name: string) =>
    [...[...renderPrometheus(metrics, () => 0)].join('').matchAll(new RegExp(`^${name}\\S* (\\d+)`, 'gm'))].map(
      ([, value]) => Number(value),
    );
  await run(2);
  assert.deepEqual([seen, valuesOf('skarab_operator_leader')], [['first 1'], [1]]);
  assert.deepEqual(valuesOf('skarab_operator_failing_watches'), [1, 0]);

  api.list = list;
  await run(60);
  assert.deepEqual(
    [seen, valuesOf('skarab_operator_failing_watches')],
    [
      ['first 1', 'first 2'],
      [0, 0],
    ],
  );
});

test('only the holder of the lease works, and it stops before the other begins', async (t) => {
  const { api, seen, start, run, put } = setUp(t);
  const first = await start('first');
  await run(1);

  const second = await start('second');
  put(1);
  await run(30);
  api.onRequest = (verb, kind) => {
    if (kind === LEASE && verb === 'update') throw new ApiError(500, 'unavailable');
  };
  await run(11);
  await assert.rejects(first.failed, /Lease/);

  api.onRequest = () => {};
  put(2);
  await run(1);
  assert.deepEqual(seen, ['first 1']);

  await run(8);
  await start('third');
  await second.close();
  await run(3);
  assert.deepEqual(seen, ['first 1', 'second 2', 'third 2']);
});

for (const first of ['a node', 'the operator']) {
  test(`when ${first} stops, the operator's finalizers go only if the namespace is being deleted`, async (t) => {
    const { api, seen, start, run, put } = setUp(t, [{ kind: POD, names: () => [] }]);
    const finalizers = ['strimzi.io/topic-operator', 'example.com/theirs', 'skarab.io/user-operator'];
    put(1, { finalizers });
    for (const deletionTimestamp of [undefined, '2030-01-01T00:00:00Z']) {
      const operator = await start('first');
      await run(1);
      seen.length = 0;
      api.put({ ...NAMESPACE, metadata: { name: 'ns', ...(deletionTimestamp && { deletionTimestamp }) } });
      const pod = api.put({ ...POD, metadata: { namespace: 'ns', name: 'node' }, spec: { nodeName: 'machine' } });
      if (first === 'a node') api.remove(pod);
      else await operator.close();
      await run(1);
      const left = api.find(THING, 'ns', 'a')!.metadata.finalizers;
      assert.deepEqual([left, seen], [deletionTimestamp ? ['example.com/theirs'] : finalizers, []]);
      api.remove(pod, true);
      await operator.close();
    }
  });
}

test('beside Strimzi, only resources with the label are served, and never those of other namespaces', async (t) => {
  const { api, seen, start, run, put } = setUp(t);
  api.missingKinds.delete(POD_SET.kind);
  const labels = { 'skarab.io/operator': 'true' };
  put(1);
  put(2, { name: 'b', labels });
  put(3, { name: 'c', labels, namespace: 'other' });
  await start();
  await run(1);
  assert.deepEqual([seen, api.writes], [['b 2'], ['update Thing/status b']]);
});

test('adding a finalizer, as most first reconciliations do, causes no second one', async (t) => {
  const { seen, start, run, put } = setUp(t);
  put(1);
  await start();
  await run(1);
  put(1, { finalizers: ['mine'] });
  await run(1);
  assert.deepEqual(seen, ['a 1']);
});

test('the adapter authenticates, reads all pages, and turns the errors of requests and watches into statuses', async (t) => {
  const pod = (name: string) => ({ metadata: { name, managedFields: [] } });
  const server = createServer((request, response) => {
    const query = new URL(request.url!, 'http://a').searchParams;
    const send = (status: number, ...lines: object[]) =>
      response.writeHead(status).end(lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
    if (request.headers.authorization !== 'Bearer secret') send(401, {});
    else if (query.has('watch'))
      send(200, { type: 'ADDED', object: pod('c') }, { type: 'ERROR', object: { code: 410, message: 'gone' } });
    else if (query.has('limit'))
      send(200, {
        items: [pod(query.get('continue') || 'a')],
        metadata: { resourceVersion: '7', continue: query.get('continue') ? '' : 'b' },
      });
    else send(request.method === 'GET' ? 404 : 409, { message: 'modified' });
  }).listen(0, '127.0.0.1');

  let connections = 0;
  server.on('connection', () => connections++);
  t.after(() => server.close().closeAllConnections());
  await once(server, 'listening');

  using directory = mkdtempDisposableSync(join(tmpdir(), 'kubeconfig-'));
  const cluster = {
    server: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    'insecure-skip-tls-verify': true,
  };
  const contexts = [{ name: 'a', context: { cluster: 'a', user: 'a', namespace: 'mine' } }];

  writeFileSync(
    join(directory.path, 'config'),
    JSON.stringify({
      clusters: [{ name: 'a', cluster }],
      users: [{ name: 'a', user: { token: 'secret' } }],
      contexts,
      'current-context': 'a',
    }),
  );

  const api = new HttpApi(systemClock, join(directory.path, 'config'));
  const { items } = await api.list(POD, { namespace: api.namespace });
  assert.deepEqual(
    items,
    ['a', 'b'].map((name) => ({ apiVersion: 'v1', kind: 'Pod', metadata: { name } })),
  );
  assert.deepEqual(
    [api.namespace, await api.get(POD, 'mine', 'c'), await api.serves(POD_SET)],
    ['mine', undefined, false],
  );
  await assert.rejects(api.replace(POD, items[0]!), { status: 409, message: 'modified' });

  const names: string[] = [];
  await assert.rejects(
    api.watch(POD, { namespace: undefined }, '7', ({ object }) => names.push(object.metadata.name), t.signal),
    { status: 410 },
  );
  assert.deepEqual(names, ['c']);
  assert.ok(connections <= 2, `six requests have made ${connections} connections`);
  server.close().closeAllConnections();
  await assert.rejects(api.get(POD, 'mine', 'c'), /^Error: Cannot reach the Kubernetes API server: (?!fetch failed)/);
});

test('without a cluster in its kubeconfig, the adapter says how to choose one', async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'kubeconfig-'));
  writeFileSync(join(directory.path, 'config'), '{}');
  await assert.rejects(new HttpApi(systemClock, join(directory.path, 'config')).serves(POD), /set KUBECONFIG/);
});
