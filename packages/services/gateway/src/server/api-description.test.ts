import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Kafka } from '@skarab/client';
import { GatewayServer } from './gateway-server.ts';

interface Document {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Readonly<Record<string, unknown>>>>>>;
}

test('the gateway describes all its routes', async () => {
  await using gateway = await GatewayServer.start({ kafka: new Kafka({ bootstrapServers: 'localhost:1' }), port: 0 });
  const { paths } = (await (await fetch(`${gateway.url}/openapi.json`)).json()) as Document;
  const operations = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, { summary, operationId }]) => ({
      call: `${method.toUpperCase()} ${path}`,
      summary,
      operationId,
    })),
  );

  assert.equal(operations.length, 88);
  assert.deepEqual(paths['/topics/{topic}/partitions/{partition}']?.['get']?.['parameters'], [
    { name: 'topic', in: 'path', required: true, schema: { type: 'string' } },
    { name: 'partition', in: 'path', required: true, schema: { type: 'integer', minimum: 0 } },
  ]);
  assert.equal(new Set(operations.map(({ operationId }) => operationId)).size, operations.length);
  assert.deepEqual(
    operations.filter(({ summary }) => summary === undefined),
    [],
  );

  // Paths that differ only in the names of their parameters are invalid.
  const shapes = Object.keys(paths).map((path) => path.replaceAll(/\{\w+\}/g, '{}'));
  assert.equal(new Set(shapes).size, shapes.length);
});
