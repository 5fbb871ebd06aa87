import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkHost, isPublicAddress, publicLookup } from './public-addresses.ts';

test('recognizes addresses of private networks', () => {
  for (const address of ['93.184.216.34', '172.15.0.1', '2606:2800:220:1::1']) assert.ok(isPublicAddress(address));
  for (const address of ['127.0.0.1', '10.1.2.3', '169.254.169.254', '::1', '::ffff:10.0.0.1', 'fd00::1', '0.0.0.0'])
    assert.ok(!isPublicAddress(address), address);
  for (const address of ['::ffff:0:10.0.0.1', '64:ff9b::a00:1', '2002:a00:1::', 'fe80::1%eth0', '5f00::1', 'ff02::1'])
    assert.ok(!isPublicAddress(address), address);
  for (const host of ['[::1]', '[::ffff:127.0.0.1]', '2130706433', '0x7f.1'])
    assert.throws(() => checkHost(new URL(`http://${host}`).hostname), { code: 'PRIVATE_ADDRESS' }, host);
  checkHost('example.com');
});

test('refuses names that lead to a private network', async () => {
  const error = await new Promise((resolve) => publicLookup('localhost', {}, resolve));
  assert.equal((error as { code?: string }).code, 'PRIVATE_ADDRESS');
});
