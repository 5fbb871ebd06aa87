import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClientCase } from './client-cases.ts';
import { renderClients } from './client-table.ts';

test('prints medians with the best in bold, and why a result is missing', () => {
  const one: ClientCase = { name: 'a', about: 'a load', records: 1, run: () => Promise.reject(new Error('unused')) };
  const runs = [
    ...[3, 1, 2].map((cpuUs) => ({ case: 'a', client: 'skarab', result: { cpuUs } }) as const),
    { case: 'a', client: 'kafkajs', result: { cpuUs: 5 } } as const,
    { case: 'a', client: 'confluent', result: { cpuUs: 1 } } as const,
    { case: 'a', client: 'confluent', result: {}, error: 'lost a record' } as const,
  ];
  const lines = renderClients([one], ['skarab', 'kafkajs', 'confluent'], runs);
  assert.match(lines.join('\n'), /\| a load \| CPU µs\/record \| \*\*2\.00\*\* \| +5\.00 \| +– \|/);
  assert.equal(lines.at(-1), '- confluent, a: lost a record');
});
