import assert from 'node:assert/strict';
import { generateKeyPairSync, randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { createSecureContext } from 'node:tls';
import { readStore } from './read-store.ts';
import { writeCertificate } from './write-certificate.ts';
import { writePkcs12 } from './write-pkcs12.ts';

const [own, other] = [
  generateKeyPairSync('rsa', { modulusLength: 2048 }),
  generateKeyPairSync('ec', { namedCurve: 'P-256' }),
];
const times = { notBeforeMs: Date.UTC(2020, 0), notAfterMs: Date.UTC(2060, 0), serial: randomBytes(16) };
const ca = writeCertificate(
  { ...times, subject: { commonName: 'ca' }, publicKey: own.publicKey, isCa: true },
  { key: own.privateKey },
);
const request = { ...times, subject: { commonName: 'node', organization: 'us' }, publicKey: other.publicKey };
const leaf = writeCertificate(
  { ...request, hosts: ['a.example', '10.0.0.1', 'fd00::1:2'] },
  { key: own.privateKey, certificate: ca },
);

test('an issued certificate has its issuer, its names and its times', () => {
  assert.ok(ca.ca && !leaf.ca && leaf.checkIssued(ca) && leaf.verify(ca.publicKey));
  assert.equal(leaf.subject, 'O=us\nCN=node');
  assert.deepEqual(
    [leaf.checkHost('a.example'), leaf.checkIP('10.0.0.1'), leaf.checkIP('fd00::1:2')],
    ['a.example', '10.0.0.1', 'fd00::1:2'],
  );
  assert.deepEqual([leaf.validFromDate.getTime(), leaf.validToDate.getTime()], [times.notBeforeMs, times.notAfterMs]);
});

test('a renewed CA is accepted as the issuer of certificates that the earlier one signed', () => {
  const renewed = writeCertificate(
    { ...times, subject: ca, publicKey: own.publicKey, isCa: true },
    { key: own.privateKey },
  );
  assert.ok(leaf.checkIssued(renewed));
});

test('a written store is read by OpenSSL and as Java reads it, but only with its password', () => {
  const key = { alias: 'node', privateKey: other.privateKey, chain: [leaf, ca] };
  const pfx = writePkcs12({ key, trusted: new Map([['ca', ca]]) }, 'secret');
  createSecureContext({ pfx, passphrase: 'secret' });
  assert.throws(() => createSecureContext({ pfx, passphrase: 'wrong' }));
  const { keys, trusted } = readStore(pfx, 'secret', undefined);
  assert.deepEqual([keys[0]!.alias, keys[0]!.chain.length, trusted.length], ['node', 2, 1]);
  assert.ok(keys[0]!.privateKey().equals(other.privateKey));
});

test('only a certificate with host names can authenticate a server, and only RSA and EC keys can sign', () => {
  const [serverAuth, clientAuth] = ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2'];
  assert.deepEqual(leaf.keyUsage, [serverAuth, clientAuth]);
  assert.deepEqual(writeCertificate(request, { key: own.privateKey, certificate: ca }).keyUsage, [clientAuth]);
  assert.throws(() => writeCertificate(request, { key: generateKeyPairSync('ed25519').privateKey }), /type ed25519/);
});
