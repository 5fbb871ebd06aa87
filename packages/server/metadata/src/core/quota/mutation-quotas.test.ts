import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClientQuotasImage } from '../image/client-quotas-image.ts';
import { MutationQuotas } from './mutation-quotas.ts';

const client = { user: 'u', clientId: 'c' };
const NOW = 1_000_000;

function imageOf(rate: number): ClientQuotasImage {
  const quotas = new Map([['controller_mutation_rate', rate]]);
  return { entities: new Map([['u', { entity: new Map([['user', 'u']]), quotas }]]) };
}

test('a strict quota allows one request to exceed it, then rejects requests until the debt is repaid', () => {
  const quotas = new MutationQuotas(11);
  const image = imageOf(2);
  const first = quotas.of(image, client, true, NOW)!;
  assert.equal(first.charge(30, NOW), null, '22 permits, 30 used');
  assert.equal(first.throttleMs(NOW), 0);
  assert.equal(first.charge(1, NOW), 4000, 'a debt of 8 at a rate of 2 per second');
  assert.equal(first.throttleMs(NOW), 4000);
  assert.equal(first.throttleMs(NOW + 1500), 2500, 'excludes the time since the charge');
  assert.equal(quotas.of(image, client, true, NOW + 3999)!.charge(1, NOW + 3999), 1);
  assert.equal(quotas.of(image, client, true, NOW + 4000)!.charge(1, NOW + 4000), null);
});

test('a permissive quota rejects nothing, but throttles the client once it is exceeded', () => {
  const quotas = new MutationQuotas(11);
  const quota = quotas.of(imageOf(2), client, false, NOW)!;
  assert.equal(quota.charge(22, NOW), null);
  assert.equal(quota.throttleMs(NOW), 0);
  assert.equal(quota.charge(4, NOW), null);
  assert.equal(quota.throttleMs(NOW), 2000);
});

test('permits accumulate up to the burst, and a new rate applies immediately', () => {
  const quotas = new MutationQuotas(10);
  const slow = imageOf(1);
  quotas.of(slow, client, true, NOW)!.charge(10, NOW);
  const later = NOW + 3_600_000;
  quotas.of(slow, client, true, later)!.charge(15, later);
  assert.equal(quotas.of(slow, client, true, later)!.charge(1, later), 5000);
  assert.equal(quotas.of(imageOf(5), client, true, later)!.charge(1, later), 1000);
});

test('the throttle time is limited to an int32', () => {
  const quota = new MutationQuotas(11).of(imageOf(0.001), client, false, NOW)!;
  assert.equal(quota.charge(10_000, NOW), null);
  assert.equal(quota.throttleMs(NOW), 2 ** 31 - 1);
});

test('clients without a quota are not limited', () => {
  const quotas = new MutationQuotas(11);
  assert.equal(quotas.of(imageOf(1), { user: 'v', clientId: 'c' }, true, NOW), undefined);
  assert.equal(quotas.of({ entities: new Map() }, client, true, NOW), undefined);
});

test('reports what clients use of their quotas', () => {
  const quotas = new MutationQuotas(11);
  assert.deepEqual([...quotas.usage(NOW)], []);
  const quota = quotas.of(imageOf(2), client, false, NOW)!;
  quota.charge(30, NOW);
  assert.equal(quota.throttleMs(NOW), 4000);
  // As by Kafka, a rate covers at least half a minute.
  const used = { user: 'u', clientId: null, perSecond: 1, tokens: -8, throttleMs: 4000 };
  assert.deepEqual([...quotas.usage(NOW)], [used]);
  assert.deepEqual(
    [...quotas.usage(NOW + 5000)].map(({ tokens }) => tokens),
    [2],
  );
});
