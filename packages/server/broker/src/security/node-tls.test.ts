import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type Logger, silentLogger } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { BrokerConfig, DynamicBrokerConfig } from '@skarab/config';
import { tcpDialer } from '@skarab/connections';
import { CertificateAuthority } from '@skarab/network/testing';
import { MetricsRegistry, renderPrometheus } from '@skarab/telemetry';
import { addCertificateMetrics } from '../metrics/certificate-metrics.ts';
import { NodeTls } from './node-tls.ts';

const ca = new CertificateAuthority('test CA');
const CHECK_MS = 1_000;

function setUp(t: TestContext, more: Record<string, string> = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'node-tls-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'broker.pem');

  const write = (name: string): void => {
    const { key, cert } = ca.issue(name, ['localhost']);
    writeFileSync(file, key + cert);
  };
  write('broker');

  const properties = {
    'process.roles': 'broker,controller',
    'node.id': '1',
    listeners: 'SSL://:9092,CONTROLLER://:9093',
    'listener.security.protocol.map': 'SSL:SSL,CONTROLLER:PLAINTEXT',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': '1@localhost:9093',
    'security.inter.broker.protocol': 'SSL',
    'listener.name.ssl.ssl.keystore.type': 'PEM',
    'listener.name.ssl.ssl.keystore.location': file,
    ...more,
  };

  const lines: string[] = [];
  const log = (_fields: unknown, message: string): void => void lines.push(message);
  const logger: Logger = { ...silentLogger, info: log, warn: log, error: log };
  const config = new DynamicBrokerConfig(BrokerConfig.fromProperties(new Map(Object.entries(properties))));
  const clock = new ManualClock(Date.now());
  const tls = new NodeTls({ config, dialer: tcpDialer, clock, logger });
  t.after(() => tls.stop());

  const [endpoint] = config.current.listeners.broker;
  tls.transportOf(endpoint!, () => {});
  return { tls, config, clock, lines, write, file };
}

test('reads a changed file once it no longer changes, and warns of certificates that expire soon', (t) => {
  const { clock, lines, write } = setUp(t);
  clock.advance(CHECK_MS);
  assert.deepEqual(lines.splice(0), ['a certificate expires soon; clients will then be unable to connect']);
  write('broker');
  clock.advance(CHECK_MS);
  assert.deepEqual(lines, []);
  clock.advance(CHECK_MS);
  assert.equal(lines.shift(), 'new connections use the certificates that were just read');
});

test('reads a file again that has changed between the starts of two listeners', (t) => {
  const { tls, config, clock, lines, write } = setUp(t);
  write('broker');
  tls.transportOf(config.current.listeners.broker[0]!, () => {});
  clock.advance(CHECK_MS);
  clock.advance(CHECK_MS);
  assert.equal(lines.filter((line) => line.startsWith('new connections use')).length, 1);
});

test('keeps its certificates if the new ones are unreadable or those of another node', (t) => {
  const { clock, lines, write, file } = setUp(t);
  clock.advance(CHECK_MS);
  lines.length = 0;
  for (const change of [() => writeFileSync(file, 'x'), () => write('another')]) {
    change();
    clock.advance(CHECK_MS);
    clock.advance(CHECK_MS);
    assert.equal(lines[0], 'cannot use the new certificates; the previous ones remain in use');
    lines.length = 0;
  }
});

test('keeps its certificates on all listeners if the new one has expired, or its peers would not trust it', (t) => {
  const trust = { 'ssl.truststore.type': 'PEM', 'ssl.truststore.certificates': ca.cert.replaceAll('\n', ' ') };
  const { tls, clock, lines, file } = setUp(t, trust);
  tls.dialerTo('SSL');
  clock.advance(CHECK_MS);

  const untrusted = new CertificateAuthority('another CA').issue('broker', ['localhost']);
  for (const { key, cert } of [untrusted, ca.issue('broker', ['localhost'], -3_600_000)]) {
    lines.length = 0;
    writeFileSync(file, key + cert);
    clock.advance(CHECK_MS);
    clock.advance(CHECK_MS);
    assert.deepEqual(lines, [
      'cannot use the new certificates; the previous ones remain in use',
      'a certificate expires soon; clients will then be unable to connect',
    ]);
  }
});

test('rejects a renewal that is valid only for servers if the brokers authenticate each other with it', (t) => {
  const trust = { 'ssl.truststore.type': 'PEM', 'ssl.truststore.certificates': ca.cert.replaceAll('\n', ' ') };
  for (const [clientAuth, outcome] of [
    ['required', /^cannot use the new certificates/],
    ['none', /^new connections use/],
  ] as const) {
    const { clock, lines, file } = setUp(t, { ...trust, 'ssl.client.auth': clientAuth });
    clock.advance(CHECK_MS);
    lines.length = 0;

    const { key, cert } = ca.issueForServer('broker', ['localhost']);
    writeFileSync(file, key + cert);
    clock.advance(CHECK_MS);
    clock.advance(CHECK_MS);
    assert.match(lines[0]!, outcome);
  }
});

test('the metric shows the expiry of the certificate in use, and not that of a rejected renewal', (t) => {
  const { tls, clock, file } = setUp(t);
  const metrics = new MetricsRegistry();
  addCertificateMetrics(metrics, () => tls.uses);
  const renewed = ca.issue('broker', ['localhost'], 100 * 86_400_000);
  const value = new X509Certificate(renewed.cert).validToDate.getTime() / 1000;

  for (const { key, cert } of [renewed, ca.issue('broker', ['elsewhere'], 200 * 86_400_000)]) {
    writeFileSync(file, key + cert);
    clock.advance(CHECK_MS);
    clock.advance(CHECK_MS);
    assert.match(
      [...renderPrometheus(metrics, () => 0)].join(''),
      new RegExp(`_timestamp_seconds\\{listener="SSL"\\} ${value}$`, 'm'),
    );
  }
});

test('accepts the certificate of another node if the configuration allows it', (t) => {
  const { clock, lines, write } = setUp(t, { 'ssl.allow.dn.changes': 'true', 'ssl.allow.san.changes': 'true' });
  clock.advance(CHECK_MS);
  lines.length = 0;
  write('another');
  clock.advance(CHECK_MS);
  clock.advance(CHECK_MS);
  assert.equal(lines[0], 'new connections use the certificates that were just read');
});

test('rejects the start of a node whose peers would not trust it', (t) => {
  const trusted = new CertificateAuthority('another CA').cert.replaceAll('\n', ' ');
  const { tls } = setUp(t, { 'ssl.truststore.type': 'PEM', 'ssl.truststore.certificates': trusted });
  assert.throws(() => tls.dialerTo('SSL'), /^ConfigError: A client SSLEngine created with the provided settings can't/);
});

test('reads certificates again in later turns of the event loop', (t) => {
  const { tls, clock, lines } = setUp(t);
  tls.reload();
  tls.reload();
  assert.deepEqual(lines, []);
  clock.runSoon();
  assert.equal(lines[0], 'new connections use the certificates that were just read');
});

test('uses the plain dialer for listeners without TLS', (t) => {
  assert.equal(setUp(t).tls.dialerTo('CONTROLLER'), tcpDialer);
});
