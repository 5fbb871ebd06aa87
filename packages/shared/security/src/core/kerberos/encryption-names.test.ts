import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseEncryptionTypes } from './encryption-names.ts';

test('parses aliases, numbers, families and removals, and leaves out unsupported types', () => {
  assert.deepEqual(parseEncryptionTypes('AES128-CTS,rc4-hmac, aes256-sha2\t18 aes128-sha1'), [17, 20, 18]);
  assert.deepEqual(parseEncryptionTypes('aes128-cts DEFAULT -aes256-cts-hmac-sha1-96'), [17, 20, 19]);
  assert.deepEqual(parseEncryptionTypes('+aes -des3'), [20, 18, 19, 17]);
});
