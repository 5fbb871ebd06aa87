import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { silentLogger, systemClock } from '@skarab/base';
import { SchemaRegistryServer } from '@skarab/schema-registry';
import { startBroker } from '@skarab/testing';
import { AccessRules } from '../src/host/access-rules.ts';
import { MemoryRegistry } from './memory-registry.ts';
import { run } from './steps.ts';

const directory = mkdtempSync(join(tmpdir(), 'skarab-access-'));
after(() => rmSync(directory, { recursive: true }));

function rulesIn(text: string): AccessRules {
  const path = join(directory, 'access.properties');
  writeFileSync(path, text);
  return new AccessRules(path, systemClock, silentLogger);
}

const rules = rulesIn(`
admin = *:*
orders = Read:orders-*, Write:orders-*, ReadCompatibility:orders-value
* = Read:public
`);
const accessOf = (name: string) => rules.accessOf({ principal: { type: 'User', name } });

test('callers see and change only the subjects that their rules name', () => {
  const registry = new MemoryRegistry();
  const register = (subject: string, schema: string) =>
    registry.call(`POST /subjects/${subject}/versions`, { schema }) as { id: number };
  registry.access = accessOf('admin');
  const secret = register('secret', '"int"').id;
  const shared = register('public', '"string"').id;
  assert.deepEqual(registry.call('PUT /config', { compatibility: 'NONE' }), { compatibility: 'NONE' });

  registry.access = accessOf('orders');
  register('orders-value', '"string"');
  const denied = (operation: string, resource: string) => `40301 User is denied operation ${operation} on ${resource}`;

  const calls: Record<string, unknown> = {
    'GET /subjects': ['orders-value', 'public'],
    [`GET /schemas/ids/${shared}/subjects`]: ['orders-value', 'public'],
    [`GET /schemas/ids/${secret}`]: `40403 Schema ${secret} not found`,
    [`GET /schemas/ids/${secret}/versions`]: '40403 Schema not found',
    'GET /subjects/secret/versions': denied('Read', 'Subject: secret'),
    'GET /contexts/.x/subjects/orders-value/versions': denied('Read', 'Subject: :.x:orders-value'),
    'GET /subjects/public/versions': [1],
    'DELETE /subjects/orders-value': denied('Delete', 'Subject: orders-value'),
    'GET /config/orders-value?defaultToGlobal=true': { compatibilityLevel: 'NONE' },
    'DELETE /config/orders-value': denied('WriteCompatibility', 'Subject: orders-value'),
    'GET /config': denied('ReadCompatibility', 'the global settings'),
    'GET /mode': denied('ReadCompatibility', 'the global settings'),
  };

  for (const [call, expected] of Object.entries(calls)) assert.deepEqual(registry.call(call), expected, call);
  const posts = {
    'POST /subjects/public/versions': denied('Write', 'Subject: public'),
    'POST /subjects/secret': denied('Read', 'Subject: secret'),
    'POST /compatibility/subjects/secret/versions': denied('ReadCompatibility', 'Subject: secret'),
  };
  for (const [call, expected] of Object.entries(posts))
    assert.equal(registry.call(call, { schema: '"int"' }), expected);
});

test('a reference gives no access to the subject that it names', () => {
  const registry = new MemoryRegistry();
  registry.access = accessOf('admin');
  registry.call('POST /subjects/secret/versions', { schema: '{"type":"fixed","name":"Secret","size":7}' });
  registry.access = accessOf('orders');
  const body = { schema: '"Secret"', references: [{ name: 'Secret', subject: 'secret', version: 1 }] };
  for (const path of ['/subjects/orders-value/versions', '/compatibility/subjects/orders-value/versions'])
    assert.match(String(registry.call(`POST ${path}`, body)), /^40301 .* Read on Subject: secret$/);
});

test('an alias gives no access to the subject that it stands for', () => {
  const registry = new MemoryRegistry();
  registry.access = accessOf('admin');
  registry.call('POST /subjects/secret/versions', { schema: '"int"' });
  registry.call('PUT /config/orders-alias', { alias: 'secret' });
  registry.access = accessOf('orders');
  assert.match(String(registry.call('GET /subjects/orders-alias/versions')), /^40301 .* Subject: secret$/);
});

test('an alias gives no access to requests that were waiting when it was set', async () => {
  await using broker = await startBroker();
  const accessRules = rulesIn('* = Write:mine, WriteCompatibility:mine');
  await using server = await SchemaRegistryServer.start({ kafka: await broker.client(), port: 0, accessRules });
  const { hostname, port } = new URL(server.url);
  const socket = connect(Number(port), hostname);

  const send = (request: string, body: object): void => {
    const text = JSON.stringify(body);
    const headers = `Host: a\r\nContent-Type: application/json\r\nContent-Length: ${text.length}`;
    socket.write(`${request} HTTP/1.1\r\n${headers}\r\n\r\n${text}`);
  };

  socket.cork();
  send('PUT /config/mine', { alias: 'secret' });
  send('POST /subjects/mine/versions', { schema: '"int"' });
  socket.uncork();
  let responses = '';
  while (!/HTTP[\s\S]+HTTP[\s\S]+\}/.test(responses)) responses += (await once(socket, 'data'))[0];
  socket.destroy();
  assert.deepEqual(responses.match(/(?<=HTTP\/1.1 )\d+/g), ['200', '403']);
});

test('a lookup searches only those contexts in which the caller may read the subject', () => {
  const registry = new MemoryRegistry();
  registry.call('POST /subjects/:.secret:s/versions', { schema: '"int"' });
  registry.access = (_operation, subject) => subject === 's';
  run(registry, [
    ['GET /subjects/s/versions/1', "40401 Subject 's' not found."],
    ['POST /subjects/s', { schema: '"int"' }, "40401 Subject 's' not found."],
    ['GET /schemas/ids/1?subject=s', '40403 Schema 1 not found'],
    ['DELETE /contexts/.empty', /^40301 /],
  ]);
});

test('the mode IMPORT removes soft-deleted versions only for a caller who may delete them', () => {
  const registry = new MemoryRegistry();
  registry.call('POST /subjects/s/versions', { schema: '"int"' });
  registry.call('DELETE /subjects/s');
  registry.access = (operation) => operation !== 'Delete';
  run(registry, [
    ['PUT /mode', { mode: 'IMPORT' }, /^40301 .* Subject: s$/],
    ['GET /subjects?deleted=true', ['s']],
    ['PUT /mode?force=true', { mode: 'IMPORT' }, { mode: 'IMPORT' }],
  ]);
});

test('only a caller who may write to the whole context chooses an ID', () => {
  const registry = new MemoryRegistry();
  const last = { schema: '"int"', id: 2 ** 31 - 1 };
  registry.access = rulesIn('* = *:mine, *::.own:*').accessOf({ principal: { type: 'User', name: 'alice' } });
  run(registry, [
    ['PUT /mode/mine', { mode: 'IMPORT' }, { mode: 'IMPORT' }],
    ['POST /subjects/mine/versions', last, /^40301 .* Write on the global settings$/],
    ['PUT /mode/:.own:s', { mode: 'IMPORT' }, { mode: 'IMPORT' }],
    ['POST /subjects/:.own:s/versions', last, { id: last.id }],
  ]);
});

test('a change of tags needs Write, and Read also for references', () => {
  const registry = new MemoryRegistry();
  registry.call('POST /subjects/secret/versions', { schema: '{"type":"fixed","name":"Secret","size":7}' });
  const references = [{ name: 'Secret', subject: 'secret', version: 1 }];
  registry.call('POST /subjects/s/versions', { schema: '["Secret"]', references });
  for (const missing of ['Write s', 'Read s', 'Read secret']) {
    registry.access = (operation, subject) => `${operation} ${subject}` !== missing;
    const denied = `40301 User is denied operation ${missing.replace(' ', ' on Subject: ')}`;
    assert.equal(registry.call('POST /subjects/s/versions/1/tags', {}), denied);
  }
});

test('refuses rules that it does not understand', () => {
  for (const rule of ['Reed:a', 'Read', 'Read:', 'a'])
    assert.throws(() => rulesIn(`alice = ${rule}`), { code: 'CONFIG' }, rule);
});

test('referencedby lists only schemas of subjects that the caller may read', () => {
  const registry = new MemoryRegistry();
  const record = (name: string, type: string) =>
    JSON.stringify({ type: 'record', name, fields: [{ name: 'a', type }] });
  registry.call('POST /subjects/public/versions', { schema: record('Inner', 'int') });
  const references = [{ name: 'Inner', subject: 'public', version: 1 }];
  registry.call('POST /subjects/secret/versions', { schema: record('Secret', 'Inner'), references });
  registry.call('POST /subjects/orders-value/versions', { schema: record('Order', 'Inner'), references });
  registry.access = accessOf('orders');
  assert.deepEqual(registry.call('GET /subjects/public/versions/1/referencedby'), [3]);
});
