import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nearest } from './nearest.ts';

test('returns the closest candidate, or undefined if none is close', () => {
  const candidates = ['orders', 'events', 'payments'];
  assert.equal(nearest('ordres', candidates), 'orders');
  assert.equal(nearest('payment', candidates), 'payments');
  assert.equal(nearest('customers', candidates), undefined);
  assert.equal(nearest('orders', []), undefined);
});
