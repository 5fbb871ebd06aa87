import assert from 'node:assert/strict';
import { test } from 'node:test';
import { forbiddenImport } from './layer-table.ts';

const allowed = (from: string, to: string): boolean => forbiddenImport(from, to) === undefined;

test('services use clients, never the broker', () => {
  assert(allowed('services/schema-registry', 'clients/client'));
  assert(allowed('services/gateway', 'shared/http'));
  assert.equal(
    forbiddenImport('services/gateway', 'server/broker'),
    'services/gateway may not import from the package group of server/broker',
  );
});

test('a package uses only lower layers of its package group', () => {
  assert(allowed('clients/serde', 'clients/client') && !allowed('clients/client', 'clients/serde'));
  assert(!allowed('clients/serde', 'clients/kafkajs'));
});

test('programs use all package groups, and nothing uses a program', () => {
  for (const used of ['server/broker', 'services/gateway', 'clients/client']) assert(allowed('programs/cli', used));
  assert(!allowed('server/broker', 'programs/cli') && !allowed('services/gateway', 'programs/testing'));
});
