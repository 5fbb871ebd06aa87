import assert from 'node:assert/strict';
import { generateKeyPairSync, type KeyObject, randomBytes, type X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { connect, createSecureContext, createServer } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { ConfigError } from '@skarab/base';
import { BrokerConfig } from '@skarab/config';
import { loadKeyStore, type SslConfigs } from './ssl-stores.ts';
import { clientTlsContext, nodeTlsOptions, serverTlsOptions } from './tls-options.ts';
import { writeCertificate } from './write-certificate.ts';

const stores = fileURLToPath(new URL('testdata/', import.meta.url));
const keyStore = { 'ssl.keystore.location': `${stores}broker-keytool.p12`, 'ssl.keystore.password': 'secret1' };
const trustStore = { 'ssl.truststore.location': `${stores}trust.jks`, 'ssl.truststore.password': 'secret1' };

function configs(ssl: Record<string, string>): SslConfigs {
  const node = {
    'process.roles': 'broker,controller',
    'node.id': '1',
    listeners: 'PLAINTEXT://:9092,CONTROLLER://:9093',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': '1@localhost:9093',
  };
  return BrokerConfig.fromProperties(new Map(Object.entries({ ...node, ...ssl })));
}

test('returns options that node:tls accepts, and that describe the listener', () => {
  const secured = configs({
    ...keyStore,
    ...trustStore,
    'ssl.enabled.protocols': 'TLSv1.2,TLSv1.1',
    'ssl.cipher.suites': 'TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,TLS_DHE_DSS_WITH_AES_128_CBC_SHA',
  });
  const { options } = serverTlsOptions(secured, 'requested', readFileSync);
  createSecureContext(options);

  const { minVersion, maxVersion, ciphers, requestCert, rejectUnauthorized } = options;
  assert.deepEqual(
    { minVersion, maxVersion, ciphers, requestCert, rejectUnauthorized },
    {
      minVersion: 'TLSv1.2',
      maxVersion: 'TLSv1.2',
      ciphers: 'ECDHE-ECDSA-AES128-GCM-SHA256',
      requestCert: true,
      rejectUnauthorized: false,
    },
  );
});

test('ssl.protocol limits the version if ssl.enabled.protocols is empty', () => {
  const ssl = { ...keyStore, 'ssl.enabled.protocols': '', 'ssl.protocol': 'TLSv1.2' };
  assert.equal(serverTlsOptions(configs(ssl), 'none', readFileSync).options.maxVersion, 'TLSv1.2');
});

test('a client that names a host gets the certificate for it', async (t) => {
  const store = { 'ssl.keystore.location': `${stores}hosts.p12`, 'ssl.keystore.password': 'secret1' };
  const server = createServer(nodeTlsOptions(serverTlsOptions(configs(store), 'none', readFileSync).options)).listen(
    0,
    '127.0.0.1',
  );
  t.after(() => server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const subjects: (string | undefined)[] = [];
  for (const servername of ['a.example', 'b.example', 'other.example', undefined]) {
    const socket = connect({ port, host: '127.0.0.1', rejectUnauthorized: false, ...(servername && { servername }) });
    await once(socket, 'secureConnect');
    subjects.push(socket.getPeerX509Certificate()?.subject);
    socket.destroy();
  }
  assert.deepEqual(subjects, ['CN=a', 'CN=b', 'CN=a', 'CN=a']);
});

test('an encrypted key and its chain can be in the configuration, each on one line', () => {
  const [entry] = loadKeyStore(configs(keyStore), readFileSync)!.keys;
  const key = entry!.privateKey().export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'p' });
  const inline = (pem: string | Buffer): string => String(pem).trim().replaceAll('\n', ' ');
  const pem = {
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': inline(key),
    'ssl.keystore.certificate.chain': inline(entry!.chain.join('')),
  };
  const load = (password: string) => loadKeyStore(configs({ ...pem, 'ssl.key.password': password }), readFileSync);
  const reason = 'Invalid PEM in ssl.keystore.key:';
  assert.ok(load('p')?.keys[0]?.privateKey().equals(entry!.privateKey()));
  assert.equal(load('p')?.keys[0]?.chain.length, entry!.chain.length);
  assert.throws(() => load('q'), { message: `${reason} ssl.key.password is wrong` });
  const withoutPassword = () => loadKeyStore(configs(pem), readFileSync);
  assert.throws(withoutPassword, { message: `${reason} the key is encrypted; set ssl.key.password` });
});

test('clients need neither a key store nor a trust store', () => {
  assert.ok(clientTlsContext(configs({}), readFileSync, true));
});

for (const [ssl, message] of [
  [{}, /^ssl\.keystore\.location is not set: a listener with SSL needs a private key and its certificate$/],
  [{ ...keyStore, 'ssl.keystore.location': '/missing' }, /^Failed to load SSL keystore \/missing of type JKS: ENOENT/],
  [{ ...keyStore, 'ssl.keystore.password': 'x' }, /: ssl\.keystore\.password or ssl\.key\.password is wrong$/],
  [{ ...keyStore, 'ssl.key.password': 'x' }, /: ssl\.keystore\.password or ssl\.key\.password is wrong$/],
  [{ ...keyStore, ...trustStore, 'ssl.truststore.password': 'x' }, /: ssl\.truststore\.password is wrong or missing$/],
  [{ ...keyStore, 'ssl.keystore.type': 'PEM' }, /^SSL key store password cannot be specified with PEM format/],
  [
    { 'ssl.keystore.location': `${stores}trust.jks` },
    /^SSL key store is specified, but key store password is not specified\.$/,
  ],
  [
    { 'ssl.keystore.type': 'PEM', 'ssl.keystore.key': 'x' },
    /^SSL private key is specified, but certificate chain is not/,
  ],
  [
    { 'ssl.keystore.type': 'PEM', 'ssl.keystore.key': 'x', 'ssl.keystore.certificate.chain': 'x' },
    /^Invalid PEM in ssl\.keystore\.key: Private key not provided$/,
  ],
  [
    { ...keyStore, 'ssl.truststore.location': `${stores}broker-openssl1.p12`, 'ssl.truststore.password': 'secret1' },
    undefined,
  ],
  // The key in the trust store has a password of its own, which is not needed.
  [{ ...keyStore, 'ssl.truststore.location': `${stores}broker.jks`, 'ssl.truststore.password': 'secret1' }, undefined],
  [
    { ...keyStore, 'ssl.enabled.protocols': 'TLSv1.1' },
    /ssl\.enabled\.protocols: must include one of TLSv1\.2, TLSv1\.3$/,
  ],
  [
    { ...keyStore, 'ssl.cipher.suites': 'TLS_NONSENSE' },
    /ssl\.cipher\.suites: none of these cipher suites is available$/,
  ],
] as const) {
  const name = message === undefined ? 'accepts' : 'rejects';
  test(`${name} ${JSON.stringify(ssl).replaceAll(stores, '')}`, () => {
    const load = (): unknown => serverTlsOptions(configs(ssl), 'required', readFileSync);
    if (message === undefined) load();
    else assert.throws(load, (error) => error instanceof ConfigError && message.test(error.message));
  });
}

test('decrypts a store once while its bytes are in the same buffer', () => {
  const bytes = readFileSync(keyStore['ssl.keystore.location']);
  const load = (from: Buffer) => loadKeyStore(configs(keyStore), () => from);
  assert.equal(load(bytes), load(bytes));
  assert.notEqual(load(Buffer.from(bytes)), load(bytes));
});

test('a listener that trusts an intermediate CA admits its clients, and not those of another CA below the same root', async (t) => {
  type Identity = { readonly key: KeyObject; readonly certificate: X509Certificate };
  const issue = (commonName: string, issuer: Identity | undefined, isCa = true): Identity => {
    const { publicKey, privateKey: key } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    const times = { notBeforeMs: Date.UTC(2020, 0), notAfterMs: Date.UTC(2060, 0), serial: randomBytes(16) };
    return {
      key,
      certificate: writeCertificate({ ...times, subject: { commonName }, publicKey, isCa }, issuer ?? { key }),
    };
  };
  const root = issue('root', undefined);
  const [own, sibling] = [issue('kafka', root), issue('printers', root)];
  const trust = { 'ssl.truststore.type': 'PEM', 'ssl.truststore.certificates': String(own.certificate) };
  const server = createServer(
    nodeTlsOptions(serverTlsOptions(configs({ ...keyStore, ...trust }), 'requested', readFileSync).options),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());

  for (const issuer of [own, sibling]) {
    const { key, certificate } = issue('billing', issuer, false);
    const identity = {
      key: key.export({ type: 'pkcs8', format: 'pem' }),
      cert: `${certificate}${issuer.certificate}${root.certificate}`,
    };
    const client = connect({
      host: '127.0.0.1',
      port: (server.address() as AddressInfo).port,
      rejectUnauthorized: false,
      ...identity,
    });
    const [socket] = await once(server, 'secureConnection');
    const { authorized } = socket;
    for (const end of [socket, client]) end.destroy();
    assert.equal(authorized, issuer === own);
  }
});
