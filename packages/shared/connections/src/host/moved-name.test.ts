import assert from 'node:assert/strict';
import { Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { ManualClock } from '@skarab/base/testing';
import { abandonWhenMoved } from './moved-name.ts';

/** Returns a socket that has resolved its name to 10.0.0.1 and gets no response from there. */
function hangingSocket(t: TestContext) {
  const clock = new ManualClock(0);
  const socket = new Socket().on('error', () => {});
  t.after(() => socket.destroy());
  const dns = { addresses: ['10.0.0.1'], lookups: 0 };
  abandonWhenMoved(socket, 'broker', clock, async () => {
    dns.lookups++;
    if (dns.addresses.length === 0) throw new Error('ENOTFOUND');
    return dns.addresses;
  });
  socket.connect({ host: 'broker', port: 9092, lookup: () => {} });
  socket.emit('lookup', null, '10.0.0.1', 4, 'broker');
  const passSecond = async (): Promise<void> => {
    clock.advance(1000);
    await setImmediate();
  };
  return { socket, dns, passSecond };
}

test('an attempt to connect ends once the name has only other addresses', async (t) => {
  const { socket, dns, passSecond } = hangingSocket(t);
  for (const addresses of [['10.0.0.1'], [], ['10.0.0.2', '10.0.0.1']]) {
    dns.addresses = addresses;
    await passSecond();
    assert.equal(socket.destroyed, false);
  }
  dns.addresses = ['10.0.0.2'];
  await passSecond();
  assert.equal(socket.errored?.message, 'the name has moved to 10.0.0.2');
});

test('the name of an open connection is not looked up again', async (t) => {
  const { socket, dns, passSecond } = hangingSocket(t);
  socket.emit('connect');
  await passSecond();
  assert.equal(dns.lookups, 0);
});
