/** Two instances of Schema Registry, which get schemas of all three types. */
import assert from 'node:assert/strict';
import { credentials, type Part, type Platform, patiently } from './platform.ts';
import type { Service } from './service.ts';

const SCHEMAS = [
  (name: string) => ({ schema: JSON.stringify({ type: 'record', name, fields: [{ name: 'n', type: 'int' }] }) }),
  (name: string) => ({ schemaType: 'JSON', schema: JSON.stringify({ title: name, type: 'object' }) }),
  (name: string) => ({ schemaType: 'PROTOBUF', schema: `syntax = "proto3"; message ${name} { int32 n = 1; }` }),
];
const schemaOf = (n: number) => SCHEMAS[n % SCHEMAS.length]!(`Schema${n}`);

export async function startRegistry(platform: Platform): Promise<Part & { readonly instances: Service[] }> {
  const instances = await platform.startServices('schema-registry --config', 2, {
    'kafkastore.bootstrap.servers': platform.cluster.bootstrapServers,
    ...credentials('kafkastore.'),
  });
  let turn = 0;
  const call = (method: string, path: string, body?: unknown) =>
    patiently(() => instances[turn++ % instances.length]!.call(method, path, body));

  await call('PUT', '/config/strict', { compatibility: 'FULL_TRANSITIVE' });
  const { id: deletedId } = await call('POST', '/subjects/deleted/versions', SCHEMAS[0]!('Deleted'));
  await call('DELETE', '/subjects/deleted');

  const ids: number[] = [];
  const register = async (n: number) => ids.push((await call('POST', `/subjects/s${n}/versions`, schemaOf(n))).id);
  platform.startLoad('schemas', register, 2000);

  return {
    instances,

    async check() {
      assert.equal(new Set([deletedId, ...ids]).size, ids.length + 1, 'an ID was given out twice');
      for (const instance of instances) {
        for (const [n, id] of ids.entries()) {
          const found = await instance.call('POST', `/subjects/s${n}`, schemaOf(n));
          assert.deepEqual([found.id, found.version], [id, 1]);
          assert.match((await instance.call('GET', `/schemas/ids/${id}`)).schema, new RegExp(`Schema${n}\\b`));
        }
        assert.equal((await instance.call('GET', '/config/strict')).compatibilityLevel, 'FULL_TRANSITIVE');
        assert.ok(!(await instance.call('GET', '/subjects')).includes('deleted'));
        assert.equal((await instance.call('GET', '/subjects/deleted/versions/1?deleted=true')).id, deletedId);
      }
    },

    damage: () => call('DELETE', '/subjects/s0'),
  };
}
