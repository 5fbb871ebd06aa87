/**
 * No route of the registry changes or reveals anything for a caller without permissions, and no restriction is ignored.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger, systemClock } from '@skarab/base';
import { endpoints } from '../src/core/api/endpoints.ts';
import { parseRegistryProperties, registryVariables } from '../src/registry-properties.ts';
import { MemoryRegistry } from './memory-registry.ts';

const schema = JSON.stringify({ type: 'record', name: 'Confidential', fields: [] });
const association = { subject: 'orders-value', associationType: 'value', lifecycle: 'WEAK' };
const resource = { resourceName: 'orders', resourceNamespace: 'kafka-id', resourceId: 'id', resourceType: 'topic' };
/** One body with the fields that any route needs. */
const body = { schema, compatibility: 'NONE', mode: 'READONLY', ...resource, associations: [association] };

function filledRegistry(): MemoryRegistry {
  const registry = new MemoryRegistry();
  for (const subject of ['orders-value', ':.staging:orders-value', ':.hidden:hidden-value']) {
    registry.call(`POST /subjects/${subject}/versions`, { schema });
    registry.call(`PUT /config/${subject}`, { compatibility: 'FULL' });
  }
  return registry;
}

test('no route changes or shows anything for a caller without permissions', () => {
  const { records } = filledRegistry();
  const { guid } = new MemoryRegistry(records).call('GET /subjects/orders-value/versions/1') as { guid: string };
  const params: Record<string, string> = { ...resource, subject: 'orders-value', context: '.staging', guid };
  let changes = 0;
  // The root of a context cannot be reached, because its path without the slash is that of the context itself.
  for (const { method, path } of endpoints.filter(({ path }) => path !== '/contexts/:context/')) {
    const request = `${method} ${path.replace(/:(\w+)/g, (_, name: string) => params[name] ?? '1')}`;
    const [stranger, admin] = [new MemoryRegistry(records), new MemoryRegistry(records)];
    stranger.access = () => false;
    assert.doesNotMatch(JSON.stringify(stranger.call(request, body)), /Confidential|hidden|FULL/, request);
    assert.equal(stranger.records.length, records.length, request);
    admin.call(request, body);
    if (admin.records.length > records.length) changes++;
  }
  assert.ok(changes >= 10, `the same requests make only ${changes} changes for a caller with permissions`);
});

test('lists only the contexts in which the caller may read', () => {
  const registry = filledRegistry();
  registry.access = (_operation, subject) => subject === ':.staging:orders-value';
  assert.deepEqual(registry.call('GET /contexts'), ['.', '.staging']);
});

test('does not start with a restriction that would have no effect', () => {
  const environment = { env: {}, clock: systemClock, logger: silentLogger };

  for (const [name, value] of Object.entries({
    'resource.extension.class': 'io.confluent.SecurityExtension',
    'confluent.schema.registry.authorizer.class': 'io.confluent.Authorizer',
    'rest.servlet.initializor.classes': 'my.Filter',
    'mode.mutability': 'False',
    'mode.mutabilty': 'false',
    'schema.registry.mode.mutability': 'false',
    'resource.extention.class': 'io.confluent.SecurityExtension',
    'schema.compatability.level': 'FULL',
    'Authentication.Method': 'BASIC',
    'subject.acess.file': 'acls',
    'ssl.client.authentification': 'REQUIRED',
    'sasl.oauthbearer.expected.audiences': 'registry',
  })) {
    const variables = registryVariables({ [`SCHEMA_REGISTRY_${name.replaceAll('.', '_')}`]: value });
    for (const properties of [new Map([[name, value]]), ...(name === name.toLowerCase() ? [variables] : [])])
      assert.throws(() => parseRegistryProperties(properties, environment), /would have no effect/, name);
  }

  const harmless = new Map(
    Object.entries({
      'mode.mutability': 'true',
      'mode.mutabilty': 'true',
      'resource.extension.class': '',
      debug: 'true',
    }),
  );
  assert.equal(parseRegistryProperties(harmless, environment).ignored.length, 4);
});
