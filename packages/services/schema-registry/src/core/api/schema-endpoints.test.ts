import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RegistryState } from '../registry-state.ts';
import { SchemaParser } from '../schema-parser.ts';
import { ApiCall } from './api-call.ts';
import { schemaEndpoints } from './schema-endpoints.ts';
import { fullAccess } from './subject-access.ts';

test('a node reads the latest changes before it takes an ID from another subject than the given one', () => {
  const state = new RegistryState();
  const content = { schemaType: 'AVRO', schema: '"int"', references: [] } as const;
  state.apply({ keytype: 'SCHEMA', subject: 'known', version: 1, id: 1, ...content, deleted: false }, 0);
  const dependencies = { state, parser: new SchemaParser(state), clusters: { kafka: '', registry: '' } };
  const endpoint = schemaEndpoints.find(({ path }) => path === '/schemas/ids/:id')!;
  const results = ['', 'subject=known', 'subject=new', 'fetchMaxId=true'].map((query) =>
    endpoint.isImmutable?.(
      dependencies,
      new ApiCall(endpoint, { params: { id: '1' }, query: new URLSearchParams(query) }, state, fullAccess),
    ),
  );
  assert.deepEqual(results, [true, true, false, false]);
});
