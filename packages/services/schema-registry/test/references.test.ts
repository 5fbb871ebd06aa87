import { test } from 'node:test';
import { MemoryRegistry } from './memory-registry.ts';
import { run } from './steps.ts';

const fixed = (size: number) => ({ schema: JSON.stringify({ type: 'fixed', name: 'Base', size }) });
const middle = {
  schema: JSON.stringify({ type: 'record', name: 'Middle', fields: [{ name: 'base', type: 'Base' }] }),
  references: [{ name: 'Base', subject: 'base', version: 1 }],
};

test('the references of a schema in another context are in that context', () => {
  const top = { schema: '["null","Middle"]', references: [{ name: 'Middle', subject: ':.:middle', version: 1 }] };
  run(new MemoryRegistry(), [
    ['POST /subjects/base/versions', fixed(1), { id: 1 }],
    ['POST /subjects/middle/versions', middle, { id: 2 }],
    ['POST /subjects/:.other:base/versions', fixed(2), { id: 1 }],
    ['POST /subjects/:.other:top/versions', top, { id: 2 }],
    ['GET /subjects/:.other:top/versions/1/schema?format=resolved', /"name":"Base","size":1/],
  ]);
});

test('a new schema cannot reference a deleted version', () => {
  run(new MemoryRegistry(), [
    ['POST /subjects/base/versions', fixed(1), { id: 1 }],
    ['DELETE /subjects/base', [1]],
    [
      'POST /subjects/middle/versions',
      middle,
      '42201 Invalid schema of type AVRO, details: No schema reference found for subject "base" and version 1',
    ],
  ]);
});
