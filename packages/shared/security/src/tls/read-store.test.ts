import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { CorruptDataError } from '@skarab/base';
import { trustedCertificates } from './certificate-store.ts';
import { subjectOf } from './distinguished-name.ts';
import { readStore } from './read-store.ts';
import { StorePasswordError } from './store-encryption.ts';

/** The password of all stores. */
const PASSWORD = 'secret1';
const CA_SUBJECT = 'CN=Test CA,O=Skarab';

const load = (name: string): Buffer => readFileSync(new URL(`testdata/${name}`, import.meta.url));

for (const [name, from, keyPassword, trusted] of [
  ['broker.jks', 'keytool, JKS', 'keypass2', [CA_SUBJECT]],
  ['broker-keytool.p12', 'keytool, PKCS #12 with AES', PASSWORD, [CA_SUBJECT]],
  ['broker-openssl1.p12', 'OpenSSL 1, PKCS #12 with RC2 and triple DES', PASSWORD, []],
] as const) {
  test(`reads a key with its chain from a store of ${from}`, () => {
    const store = readStore(load(name), PASSWORD, keyPassword);
    assert.deepEqual(
      store.keys.map(({ chain }) => chain.map(subjectOf)),
      [['CN=broker,OU=Ops', CA_SUBJECT]],
    );
    assert.ok(store.keys[0]!.chain[0]!.checkPrivateKey(store.keys[0]!.privateKey()));
    assert.deepEqual(store.trusted.map(subjectOf), trusted);
    assert.deepEqual(trustedCertificates(store).map(subjectOf), [...trusted, 'CN=broker,OU=Ops']);
  });

  test(`rejects wrong passwords for a store of ${from}`, () => {
    assert.throws(() => readStore(load(name), 'wrong', keyPassword), StorePasswordError);
    const { keys } = readStore(load(name), PASSWORD, 'wrong');
    assert.throws(() => keys[0]!.privateKey(), StorePasswordError);
  });

  test(`rejects a damaged store of ${from}`, () => {
    for (const length of [0, 1, 5, 60, 300]) {
      assert.throws(() => readStore(load(name).subarray(0, length), PASSWORD, keyPassword), isExpected);
    }
  });
}

const isExpected = (error: unknown): boolean =>
  error instanceof CorruptDataError || error instanceof StorePasswordError;

test('reads trusted certificates; only JKS stores need no password for that', () => {
  assert.deepEqual(readStore(load('trust.jks'), undefined).trusted.map(subjectOf), [CA_SUBJECT]);
  assert.deepEqual(readStore(load('trust.p12'), PASSWORD).trusted.map(subjectOf), [CA_SUBJECT]);
  assert.throws(() => readStore(load('trust.p12'), undefined), StorePasswordError);
});
