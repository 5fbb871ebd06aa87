/**
 * Tests that certificates and listeners can be replaced while the broker runs, by an alteration and by a changed file,
 * and what is rejected.
 */
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { copyFile, readFile } from 'node:fs/promises';
import { connect, type TLSSocket } from 'node:tls';
import { eventually, until } from '../../harness/eventually.ts';
import { requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { freePorts } from '../../harness/ports.ts';
import { scratchDirectory, testWithThreads } from '../harness.ts';
import { STORE_PASSWORD, StoreDirectory } from './stores.ts';

const PROBE_TIMEOUT_MS = 2000;

async function open(port: number): Promise<TLSSocket> {
  const socket = connect({ port, host: 'localhost', rejectUnauthorized: false });
  socket.on('error', () => {});
  await once(socket, 'secureConnect');
  return socket;
}

/**
 * Resolves with false also if the connection stays silent. While JVM Kafka removes a listener, it can accept a
 * connection for a network thread that has already ended; it then neither serves nor closes it.
 */
function refuses(port: number): Promise<boolean> {
  const socket = connect({ port, host: 'localhost', rejectUnauthorized: false, timeout: PROBE_TIMEOUT_MS });
  return new Promise<boolean>((resolve) => {
    socket.on('error', () => resolve(true));
    for (const event of ['secureConnect', 'timeout']) socket.on(event, () => resolve(false));
  }).finally(() => socket.destroy());
}

/** Returns the serial number of the certificate that new connections get. */
async function serialAt(port: number): Promise<string> {
  const socket = await open(port);
  const serial = socket.getPeerX509Certificate()?.serialNumber ?? '';
  socket.destroy();
  return serial;
}

testWithThreads('replaces certificates and listeners while the broker runs', async (t, start) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;

  const directory = await scratchDirectory(t);
  const stores = new StoreDirectory(directory);
  const paths: string[] = [];
  const serials: string[] = [];

  for (const name of ['broker', 'broker', 'broker', 'other']) {
    const path = `${directory}/${paths.length}.p12`;
    const files = await stores.identity(name);
    await copyFile(files.pkcs12, path);
    paths.push(path);
    serials.push(new X509Certificate(await readFile(files.certificate)).serialNumber);
  }

  const [first = '', second = '', third = '', other = ''] = paths;
  const [secured = 0, plain = 0, controller = 0, added = 0] = await freePorts(4);
  const listeners = `SECURED://localhost:${secured},PLAIN://localhost:${plain},CONTROLLER://127.0.0.1:${controller}`;

  const broker = await start({
    'controller.quorum.bootstrap.servers': `127.0.0.1:${controller}`,
    listeners,
    'advertised.listeners': listeners,
    'inter.broker.listener.name': 'PLAIN',
    'listener.security.protocol.map': 'SECURED:SSL,PLAIN:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'listener.name.secured.ssl.keystore.type': 'PKCS12',
    'listener.name.secured.ssl.keystore.location': first,
    'listener.name.secured.ssl.keystore.password': STORE_PASSWORD,
    'listener.name.added.ssl.keystore.type': 'PKCS12',
    'listener.name.added.ssl.keystore.location': other,
    'listener.name.added.ssl.keystore.password': STORE_PASSWORD,
  });
  if (broker === undefined) return;

  const tools = jvm.toolServer();
  t.after(() => tools.close());

  const alter = async (change: string): Promise<string> => {
    const args = `--bootstrap-server localhost:${plain} --entity-type brokers --entity-name 1 --alter ${change}`;
    const { stdout, stderr } = await tools.tool('configs', args.split(' '));
    return stdout + stderr;
  };
  const useStore = (path: string): Promise<string> =>
    alter(`--add-config listener.name.secured.ssl.keystore.location=${path}`);

  /** Waits until connections in a row get the certificate, since Kafka updates one network thread after the other. */
  const untilServed = (serial: string | undefined): Promise<void> =>
    eventually(async () => {
      for (let i = 0; i < 6; i++) assert.equal(await serialAt(secured), serial);
    }, 'the new certificate');

  const established = await open(secured);
  assert.match(await useStore(second), /Completed updating config for broker 1/);
  await untilServed(serials[1]);

  await copyFile(third, second);
  // Kafka reads changed files only when the configuration is altered, even to the same value.
  await useStore(second);
  await untilServed(serials[2]);

  const refusal = await useStore(other);
  assert.match(
    refusal,
    /InvalidRequestException: Invalid value org\.apache\.kafka\.common\.config\.ConfigException: Validation of dynamic config update of SSLFactory failed: org\.apache\.kafka\.common\.config\.ConfigException: Keystore DistinguishedName does not match: {2}existing=\{alias=\S*, DN=CN=broker\}, new=\{alias=\S*, DN=CN=other\} for configuration Invalid dynamic configuration/,
  );
  assert.match(await useStore(`${directory}/missing`), /Failed to load SSL keystore .*missing of type PKCS12/);
  assert.equal(await serialAt(secured), serials[2]);

  const protocols = 'SECURED:SSL,ADDED:SSL,PLAIN:PLAINTEXT,CONTROLLER:PLAINTEXT';
  const extended = `listeners=[${listeners},ADDED://localhost:${added}],listener.security.protocol.map=[${protocols}]`;
  assert.match(await alter(`--add-config ${extended}`), /Completed updating config/);
  await until(async () => (await serialAt(added).catch(() => '')) === serials[3]);
  assert.match(await alter('--delete-config listeners,listener.security.protocol.map'), /Completed updating config/);
  await until(() => refuses(added));
  assert.equal(await serialAt(secured), serials[2]);
  assert.equal(established.destroyed, false);
  established.destroy();
});
