import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Incoming } from '../http-port.ts';
import { TrustedProxies } from './trusted-proxies.ts';

const clientOf = (hops: string) =>
  new TrustedProxies(['10.0.0.0/8']).clientOf({
    socket: { remoteAddress: '10.0.0.1' },
    headers: { 'x-forwarded-for': hops },
  } as unknown as Incoming);

test('a hop of X-Forwarded-For may have a port', () => {
  assert.equal(clientOf('198.51.100.3:5555, 10.0.0.2:80'), '198.51.100.3');
  for (const hop of ['[2001:db8::1]:443', '[2001:db8::1]']) assert.equal(clientOf(hop), clientOf('2001:db8::1'));
  assert.notEqual(clientOf('2001:db8::1'), '10.0.0.1');
});
