import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodePrincipal, encodePrincipal } from './principal-data.ts';

test('encodes principals like Kafka’s default principal builder', () => {
  const bytes = encodePrincipal({ type: 'User', name: 'alice' });
  assert.equal(Buffer.from(bytes).toString('hex'), '0000' + '0555736572' + '06616c696365' + '00' + '00');
  assert.deepEqual(decodePrincipal(bytes), { type: 'User', name: 'alice' });
});

test('preserves authentication by a delegation token', () => {
  const principal = { type: 'User', name: 'alice', isTokenAuthenticated: true } as const;
  const bytes = encodePrincipal(principal);
  assert.equal(Buffer.from(bytes).toString('hex'), '0000' + '0555736572' + '06616c696365' + '01' + '00');
  assert.deepEqual(decodePrincipal(bytes), principal);
});

test('rejects malformed bytes', () => {
  assert.throws(() => decodePrincipal(Buffer.from('0001', 'hex')));
  assert.throws(() => decodePrincipal(Buffer.from('00000555', 'hex')));
  assert.throws(() => decodePrincipal(Buffer.concat([encodePrincipal({ type: 'User', name: 'a' }), Buffer.of(0)])));
});
