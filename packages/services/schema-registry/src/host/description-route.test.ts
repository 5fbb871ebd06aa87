import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HttpRequest } from '@skarab/http';
import { endpoints } from '../core/api/endpoints.ts';
import { descriptionRoute } from './description-route.ts';

test('describes the parameters and bodies that the endpoints check', async () => {
  const { paths, components } = JSON.parse(String((await descriptionRoute(endpoints).handle({} as HttpRequest)).body));
  assert.partialDeepStrictEqual(paths['/subjects/{subject}/versions'].post, {
    parameters: [{ name: 'subject' }, { name: 'normalize', required: false, schema: { type: 'boolean' } }],
    requestBody: {
      content: { 'application/vnd.schemaregistry.v1+json': { schema: { $ref: '#/components/schemas/Registration' } } },
    },
  });
  assert.deepEqual(components.schemas.Registration.properties.schemaType.anyOf[0].enum, ['AVRO', 'JSON', 'PROTOBUF']);
  const ids = Object.values<object>(paths).flatMap((methods) => Object.values(methods).map((one) => one.operationId));
  assert.equal(new Set(ids).size, ids.length);
});
