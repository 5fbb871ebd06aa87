/** Tests the published libraries together in one project, on the oldest supported Node. */
import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { existsSync } from 'node:fs';
import { cp, glob, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { LIBRARIES, PUBLISHED } from '../../../tools/pack/published.ts';
import { runProgram } from '../../interop/harness.ts';
import { createProject, nodePackage, type Tarballs } from './packed-packages.ts';

const START = `
  import assert from 'node:assert/strict';
  import { Kafka } from '@skarab/client';
  import { startBroker } from '@skarab/testing';
  const broker = await startBroker({ topics: ['orders'], config: { 'auto.create.topics.enable': false } });
  const { bootstrapServers } = broker;
  const kafka = new Kafka({ bootstrapServers });`;

/** For each library, what it must do, and a program that fails otherwise. A library without an entry fails the test. */
const PROGRAMS: Readonly<Record<string, readonly [string, string]>> = {
  '@skarab/client': [
    'signs an OAuth assertion',
    `const { createServer } = await import('node:http');
    const { text } = await import('node:stream/consumers');
    const provider = createServer(async (request) => {
      assert.match(await text(request), /assertion=ey[\\w-]+\\.ey[\\w-]+\\.[\\w-]{86}/);
      process.exit();
    });
    await new Promise((resolve) => provider.listen(0, '127.0.0.1', resolve));
    const module = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;';
    const config = {
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,OAUTH:SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'listener.name.oauth.oauthbearer.sasl.jaas.config': module,
    };
    const secured = await startBroker({ listeners: { oauth: {} }, config });
    await Kafka.fromProperties({
      'bootstrap.servers': secured.addressOf('oauth'),
      'security.protocol': 'SASL_PLAINTEXT',
      'sasl.mechanism': 'OAUTHBEARER',
      'sasl.jaas.config': module,
      'sasl.login.callback.handler.class': 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler',
      'sasl.oauthbearer.token.endpoint.url': 'http://127.0.0.1:' + provider.address().port,
      'sasl.oauthbearer.assertion.algorithm': 'ES256',
      'sasl.oauthbearer.assertion.private.key.file': 'key.pem',
      'sasl.oauthbearer.assertion.claim.iss': 'alice',
    }).admin().listTopics();
    assert.fail('no token was requested');`,
  ],
  '@skarab/kafkajs': [
    'reports the error of a broker as kafkajs does',
    `const adapter = await import('@skarab/kafkajs');
    const admin = new adapter.Kafka({ brokers: [bootstrapServers], logLevel: 0, retry: { retries: 0 } }).admin();
    await assert.rejects(admin.deleteTopics({ topics: ['missing'] }), ({ cause }) => cause instanceof adapter.KafkaJSProtocolError);
    await admin.disconnect();`,
  ],
  '@skarab/serde': [
    'throws errors whose code the client recognizes',
    `const { avro, SchemaRegistry } = await import('@skarab/serde');
    const fetch = async () => Response.json({ error_code: 409, message: 'refused' }, { status: 409 });
    const value = avro({ registry: new SchemaRegistry({ url: 'http://a', fetch }), schema: '"string"' });
    const producer = kafka.producer({ value });
    await assert.rejects(producer.send({ topic: 'orders', value: 'x' }), { code: 'INCOMPATIBLE_SCHEMA' });
    await producer.close();`,
  ],
  '@skarab/streams': [
    'counts in its test driver, and on a broker with state in SQLite',
    `const { text } = await import('@skarab/client');
    const { startStreams, Topology, topic } = await import('@skarab/streams');
    const { TestDriver } = await import('@skarab/streams/testing');
    const [app, orders] = [new Topology(), topic('orders', { key: text, value: text })];
    const { store } = app.stream(orders).groupByKey().count({ name: 'n' });
    const driver = new TestDriver(app);
    await driver.send(orders, { key: 'a', value: 'x' }, { key: 'a', value: 'y' });
    assert.equal(driver.query(store).get('a'), 2);
    await broker.produce('orders', { key: 'a', value: 'x' });
    const options = { applicationId: 'counter', stateDirectory: 'state', stateCacheBytes: 0 };
    const streams = await startStreams(kafka, app, options);
    const query = streams.query(store, { timeoutMs: 60_000 });
    while ((await query.get('a')) !== 1) await new Promise((resolve) => setTimeout(resolve, 20));
    await streams.close();`,
  ],
  '@skarab/testing': [
    'creates the installed client, and starts the installed registry under fake timers',
    `assert.ok((await broker.client()) instanceof Kafka);
    const timers = { setTimeout, setImmediate };
    Object.assign(globalThis, { setTimeout: () => assert.fail('a fake timer'), setImmediate: () => {} });
    const { schemaRegistryUrl } = await startBroker({ schemaRegistry: true });
    Object.assign(globalThis, timers);
    assert.deepEqual(await (await fetch(schemaRegistryUrl + '/subjects')).json(), []);`,
  ],
  '@skarab/schema-registry': [
    'stores a schema of the installed serde, and can demand a login',
    `const { parseRegistryProperties, SchemaRegistryServer } = await import('@skarab/schema-registry');
    const { SchemaRegistry } = await import('@skarab/serde');
    const server = await SchemaRegistryServer.start({ kafka, port: 0 });
    const registry = new SchemaRegistry({ url: server.url });
    const schema = { schemaType: 'PROTOBUF', schema: 'message M { optional string a = 1; }' };
    assert.equal((await registry.register('orders-value', schema)).id, 1);
    await assert.rejects(registry.latest('missing'), { code: 'SUBJECT_NOT_FOUND' });
    await server.close();
    (await import('node:fs')).writeFileSync('users', 'alice: secret');
    const { options } = parseRegistryProperties(new Map([['authentication.method', 'BASIC'], ['authentication.users.file', 'users']]));
    const secured = await SchemaRegistryServer.start({ ...options, kafka, port: 0 });
    assert.equal((await fetch(secured.url + '/subjects')).status, 401);
    await secured.close();`,
  ],
  '@skarab/gateway': [
    'responds with 404 for a missing topic, also with the errors of a second copy of the client',
    `const { GatewayServer } = await import('@skarab/gateway');
    const { createRequire } = await import('node:module');
    const hasLoadedGrpc = () => Object.keys(createRequire(import.meta.url).cache).join().includes('@connectrpc');
    assert.equal(hasLoadedGrpc(), false);
    const copy = await import('./node_modules/client-copy/index.mjs');
    assert.notEqual(copy.Kafka, Kafka);
    for (const client of [kafka, new copy.Kafka({ bootstrapServers })]) {
      const gateway = await GatewayServer.start({ kafka: client, port: 0 });
      const status = async (path, options) => (await fetch(gateway.url + path, options)).status;
      assert.deepEqual([await status('/topics/orders'), await status('/topics/missing')], [200, 404]);
      const call = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' };
      assert.equal(await status('/skarab.v1.AdminService/ListTopics', call), 200);
      await gateway.close();
    }
    assert.equal(hasLoadedGrpc(), true);`,
  ],
  '@skarab/connector': [
    'checks settings, and keeps large integers',
    `const { parseJson, readSettings, setting, stringifyJson } = await import('@skarab/connector');
    assert.throws(() => readSettings({ size: setting.int('The size.') }, { size: 'x' }), /Not a number of type INT/);
    assert.equal(stringifyJson(parseJson('[9007199254740993]')), '[9007199254740993]');`,
  ],
};

const TYPED = `
  import { Kafka } from '@skarab/client';
  import { GatewayServer } from '@skarab/gateway';
  import { Kafka as Adapter } from '@skarab/kafkajs';
  import { SchemaRegistryServer } from '@skarab/schema-registry';
  import { avro, SchemaRegistry } from '@skarab/serde';
  import { startBroker } from '@skarab/testing';
  const fromBroker: Kafka = await (await startBroker()).client();
  for (const kafka of [new Kafka({ bootstrapServers: 'a:1' }), fromBroker]) {
    const { url } = await SchemaRegistryServer.start({ kafka });
    await GatewayServer.start({ kafka, schemaRegistry: { url } });
    const orders = kafka.producer({ value: avro<{ id: number }>({ registry: new SchemaRegistry({ url }) }) });
    // @ts-expect-error: the type argument determines the type.
    orders.write({ topic: 't', value: { id: 'x' } });
  }
  // @ts-expect-error: the adapter's class is another one.
  await GatewayServer.start({ kafka: new Adapter({ brokers: [] }) });`;

/**
 * Prints what an editor shows for three members. The docstrings of the first two are in object types, and that of the
 * third is inherited.
 */
const HOVERS = `
  const ts = require('typescript');
  const text = \`
    new (await import('@skarab/client')).Kafka({ bootstrapServers: '', requestTimeoutMs: 1 });
    new (await import('@skarab/kafkajs')).Kafka({ brokers: [] }).admin().deleteTopics;
    (await (await import('@skarab/testing')).startBroker()).untilConsumed; export {};\`;
  require('node:fs').writeFileSync('hovers.mts', text);
  const service = ts.createLanguageService({
    ...ts.sys,
    useCaseSensitiveFileNames: () => true,
    getScriptFileNames: () => ['hovers.mts'],
    getScriptVersion: () => '1',
    getScriptSnapshot: (path) => ts.ScriptSnapshot.fromString(ts.sys.readFile(path) ?? ''),
    getCompilationSettings: () => ({ module: ts.ModuleKind.NodeNext, types: [] }),
    getDefaultLibFileName: ts.getDefaultLibFilePath,
  });
  for (const word of ['requestTimeoutMs', 'deleteTopics', 'untilConsumed'])
    console.log(service.getQuickInfoAtPosition('hovers.mts', text.indexOf(word)).documentation[0]?.text);`;

/** Returns a project with all packages, the oldest supported Node, and TypeScript. */
export function createLibraryProject(t: TestContext, tarballs: Tarballs): Promise<string> {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const tools = { [nodePackage]: '22.15.0', typescript: '5.9.3', '@types/node': '22.15.0' };
  const files = { 'key.pem': privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(), 'together.mts': TYPED };
  return createProject(t, { ...tarballs, ...tools }, files);
}

export async function testLibraries(t: TestContext, project: string): Promise<void> {
  const modules = join(project, 'node_modules');
  await cp(join(modules, '@skarab/client'), join(modules, 'client-copy'), { recursive: true });
  for (const name of LIBRARIES) {
    const [behaviour, program] = PROGRAMS[name] ?? assert.fail(`${name} is published, so add it to PROGRAMS`);
    await t.test(`${name} ${behaviour}, without a warning`, async () => {
      const args = ['--input-type=module', '--eval', START + program];
      const options = { cwd: project, timeoutMs: 120_000, env: { NODE_OPTIONS: undefined } };
      const { code, stderr } = await runProgram(join(modules, nodePackage, 'bin/node'), args, options);
      assert.deepEqual([code, stderr], [0, '']);
    });
  }

  await t.test('the examples of streams work, and have the right types', async () => {
    await cp(join(import.meta.dirname, '../../../examples/streams'), join(project, 'streams'), { recursive: true });
    await writeFile(join(project, 'streams/package.json'), '{ "type": "module" }');
    const options = {
      cwd: project,
      timeoutMs: 300_000,
      env: { NODE_OPTIONS: undefined, NODE_TEST_CONTEXT: undefined },
    };
    const files = await Array.fromAsync(glob('streams/*.ts', { cwd: project }));
    const tests = files.filter((file) => file.endsWith('.test.ts'));
    const ran = await runProgram(process.execPath, ['--test', '--test-isolation=none', ...tests], options);
    assert.ok(ran.code === 0 && tests.length > 0, ran.stdout + ran.stderr);

    const strict = [
      '--noEmit',
      '--strict',
      '--target',
      'esnext',
      '--module',
      'nodenext',
      '--allowImportingTsExtensions',
      '--skipLibCheck',
    ];
    const checked = await runProgram(join(modules, '.bin/tsc'), [...strict, ...files], options);
    assert.equal(checked.code, 0, checked.stdout);
  });

  await t.test('an editor shows the docstrings of settings, mapped methods and inherited methods', async () => {
    const { stdout, stderr } = await runProgram(process.execPath, ['--eval', HOVERS], {
      cwd: project,
      timeoutMs: 120_000,
    });
    assert.match(stdout, /^How long a request.*\nDeletes topics.*\nWaits until a group/, stdout + stderr);
  });

  await t.test('the links of all published pages lead to files of their package', async () => {
    for (const name of Object.keys(PUBLISHED)) {
      assert.ok(existsSync(join(modules, name, 'README.md')), name);
      for await (const page of glob(join(modules, name, '{README.md,docs/**/*.md,examples/**/*.md}'))) {
        const prose = (await readFile(page, 'utf8')).replaceAll(/```.*?```/gs, '');
        for (const [, link] of prose.matchAll(/\]\((?![a-z]+:|#)([^)#]+)/g)) {
          const path = join(dirname(page), link!);
          assert.ok(path.startsWith(join(modules, name)) && existsSync(path), `${page}: ${link}`);
        }
      }
    }
  });
}
