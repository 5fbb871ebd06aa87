import assert from 'node:assert/strict';
import { test } from 'node:test';
import { canonicalAddress, clientHostOf } from './client-host.ts';

test('addresses are formatted as in Java', () => {
  const known: Record<string, string> = {
    '127.0.0.1': '/127.0.0.1',
    '::1': '/0:0:0:0:0:0:0:1',
    '::': '/0:0:0:0:0:0:0:0',
    'fe80::1:2': '/fe80:0:0:0:0:0:1:2',
    'fe80::1%eth0': '/fe80:0:0:0:0:0:0:1',
    '2001:db8::ff00:42:8329': '/2001:db8:0:0:0:ff00:42:8329',
    '1:2:3:4:5:6:7:8': '/1:2:3:4:5:6:7:8',
    '::ffff:10.1.2.3': '/10.1.2.3',
  };
  for (const [address, shown] of Object.entries(known)) assert.equal(clientHostOf(address), shown);
});

test('all notations of an address have the same canonical form, and other strings stay as they are', () => {
  for (const address of ['10.1.2.3', '::FFFF:10.1.2.3', '::ffff:a01:203', '0:0:0:0:0:ffff:10.1.2.3'])
    assert.equal(canonicalAddress(address), '10.1.2.3');
  for (const address of ['2001:DB8::1', '[2001:db8::1]', '2001:0db8:0:0:0:0:0:0001'])
    assert.equal(canonicalAddress(address), '2001:db8:0:0:0:0:0:1');
  for (const text of ['*', 'host', 'a:b', '1::2::3', 'x::1']) assert.equal(canonicalAddress(text), text);
});
