import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { limitsByAddress } from './address-limits.ts';

test('limits apply to all notations of an address, and to all addresses of a host that have none of their own', async () => {
  const configured = Object.entries({ host: 1, '[::1]': 2, '::ffff:10.0.0.1': 3 });
  const limits = limitsByAddress(configured, async () => ['10.0.0.1', '10.0.0.2']);
  await setImmediate();
  assert.deepEqual(Object.fromEntries(limits), { '0:0:0:0:0:0:0:1': 2, '10.0.0.1': 3, '10.0.0.2': 1 });
});
