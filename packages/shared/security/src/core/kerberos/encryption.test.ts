import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { decrypt, derive, ENCRYPTION_TYPES, encrypt, nFold } from './encryption.ts';

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const bytes = (text: string): Uint8Array => Buffer.from(text, 'hex');

test('n-folds strings as in the examples of RFC 3961', () => {
  assert.equal(hex(nFold(Buffer.from('012345'), 8)), 'be072631276b1955');
  assert.equal(hex(nFold(Buffer.from('password'), 7)), '78a07b6caf85fa');
  assert.equal(hex(nFold(Buffer.from('kerberos'), 16)), '6b65726265726f737b9b5b2b93132b93');
  assert.equal(hex(nFold(Buffer.from('Q'), 21)), '518a54a2 15a8452a 518a54a2 15a8452a 518a54a2 15'.replaceAll(' ', ''));
});

test('derives keys as in the examples of RFC 8009', () => {
  const short = { type: 19, value: bytes('3705d96080c17728a0e800eab6e0d23c') };
  assert.equal(hex(derive(short, 2, 0x99)), 'b31a018a48f54776f403e9a396325dc3');
  assert.equal(hex(derive(short, 2, 0xaa)), '9b197dd1e8c5609d6e67c3e37c62c72e');
  assert.equal(hex(derive(short, 2, 0x55)), '9fda0e56ab2d85e1569a688696c26a6c');
  const long = { type: 20, value: bytes('6d404d37faf79f9df0d33568d320669800eb4836472ea8a026d16b7182460c52') };
  assert.equal(hex(derive(long, 2, 0x99)), 'ef5718be86cc84963d8bbb5031e9f5c4ba41f28faf69e73d');
  assert.equal(hex(derive(long, 2, 0xaa)), '56ab22bee63d82d7bc5227f6773f8ea7a5eb1c825160c38312980c442e5c7e49');
  assert.equal(hex(derive(long, 2, 0x55)), '69b16514e3cd8e56b82010d5c73012b622c4d00ffc23ed1f');
});

for (const type of ENCRYPTION_TYPES) {
  test(`type ${type} decrypts what it has encrypted, and detects changes`, () => {
    const random = seededRandom(type);
    const key = { type, value: random.bytes(type % 2 === 0 ? 32 : 16) };
    for (const length of [0, 1, 15, 16, 17, 32, 100]) {
      const plain = random.bytes(length);
      const encrypted = encrypt(key, 11, plain, random.bytes(16));
      assert.deepEqual(hex(decrypt(key, 11, encrypted)), hex(plain));
      assert.throws(() => decrypt(key, 12, encrypted), { code: 'CORRUPT_DATA' });
      encrypted[3]! ^= 1;
      assert.throws(() => decrypt(key, 11, encrypted), { code: 'CORRUPT_DATA' });
    }
  });
}
