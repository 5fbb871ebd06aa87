import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Kafka } from '@skarab/client';
import { GatewayServer } from '../server/gateway-server.ts';
import { OPERATIONS, openApiDocument } from './openapi-document.ts';

interface Document {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Readonly<Record<string, unknown>>>>>>;
}

test('describes the first route of each method and path by its summary', () => {
  const path = '/topics/:topic/partitions/:partition';
  const document = openApiDocument([
    { method: 'GET', path, summary: 'Describes a partition' },
    { method: 'GET', path, summary: 'Is never reached' },
    { method: 'POST', path: '/topics/:topic', summary: 'Writes records' },
  ]) as Document;
  const { get } = document.paths['/topics/{topic}/partitions/{partition}']!;
  assert.equal(get?.['summary'], 'Describes a partition');
  assert.deepEqual(get?.['parameters'], [
    { name: 'topic', in: 'path', required: true, schema: { type: 'string' } },
    { name: 'partition', in: 'path', required: true, schema: { type: 'integer', minimum: 0 } },
  ]);
  assert.ok('requestBody' in document.paths['/topics/{topic}']!['post']!);
  assert.throws(() => openApiDocument([{ method: 'GET', path: '/new' }]), /GET \/new is not described/);
});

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
  assert.deepEqual(operations.map(({ call }) => call).sort(), Object.keys(OPERATIONS).sort());
  assert.equal(new Set(operations.map(({ operationId }) => operationId)).size, operations.length);
  assert.deepEqual(
    operations.filter(({ summary }) => summary === undefined),
    [],
  );
  // Paths that differ only in the names of their parameters are invalid.
  const shapes = Object.keys(paths).map((path) => path.replaceAll(/\{\w+\}/g, '{}'));
  assert.equal(new Set(shapes).size, shapes.length);
});
