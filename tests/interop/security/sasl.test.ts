/**
 * Tests authentication with PLAIN and SCRAM: Kafka's Java tools, kafkajs, franz-go and librdkafka, with right and wrong
 * passwords.
 */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { silentLogger, systemClock } from '@skarab/base';
import { Kafka as SkarabKafka } from '@skarab/client';
import { GatewayServer, parseGatewayProperties } from '@skarab/gateway';
import { Kafka, logLevel, type SASLOptions } from 'kafkajs';
import { requireKafkaJvm, type ToolServer } from '../../harness/kafka-jvm/jvm.ts';
import {
  type BrokerProcess,
  requireThirdParty,
  runProgram,
  scratchDirectory,
  type ToolResult,
  testOnBoth,
  writeProperties,
} from '../harness.ts';

const PLAIN_MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule';
const SCRAM_MODULE = 'org.apache.kafka.common.security.scram.ScramLoginModule';
const SCRAM = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;
const MECHANISMS = ['PLAIN', ...SCRAM] as const;
type Mechanism = (typeof MECHANISMS)[number];

const properties = {
  'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT',
  'sasl.enabled.mechanisms': MECHANISMS.join(','),
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': `${PLAIN_MODULE} required username="admin" password="a" user_admin="a" user_alice="pass,word=1";`,
  ...Object.fromEntries(
    SCRAM.map((name) => [
      `listener.name.plaintext.${name.toLowerCase()}.sasl.jaas.config`,
      `${SCRAM_MODULE} required;`,
    ]),
  ),
};

/** Authenticates with a client. Returns `brokers: N`, or the error of the broker. */
type LogIn = (mechanism: Mechanism, user: string, password: string) => Promise<string>;

/** Kafka's own client, which also creates the users of SCRAM. */
class JavaClient {
  readonly #tools: ToolServer;
  readonly #server: string;
  readonly #file: string;

  constructor(tools: ToolServer, { bootstrapServers }: BrokerProcess, directory: string) {
    this.#tools = tools;
    this.#server = bootstrapServers;
    this.#file = join(directory, 'client.properties');
  }

  readonly logIn: LogIn = async (mechanism, user, password) => {
    await this.use(mechanism, user, password);
    const { stdout, stderr } = await this.#call('broker-api-versions');
    return `${stdout}${stderr}`.includes('(id: 1 ') ? 'brokers: 1' : `${stdout}${stderr}`;
  };

  async createUser(user: string, password: string): Promise<void> {
    await this.use('PLAIN', 'admin', 'a');
    // Kafka rejects two mechanisms in one request.
    for (const mechanism of SCRAM) {
      const entity = ['--entity-type', 'users', '--entity-name', user];
      const added = ['--alter', ...entity, '--add-config', `${mechanism}=[password=${password}]`];
      const { code, stdout, stderr } = await this.#call('configs', ...added);
      assert.equal(code, 0, stdout + stderr);
    }
  }

  /** Calls kafka-delegation-tokens. */
  async tokens(...args: readonly string[]): Promise<string> {
    const { stdout, stderr } = await this.#call('delegation-tokens', ...args);
    return stdout + stderr;
  }

  /** Describes tokens until the output is as expected: the JVM's broker learns of changed tokens a little later. */
  async describesUntil(expected: RegExp): Promise<void> {
    let output = '';
    for (let attempt = 0; attempt < 10 && !expected.test(output); attempt++) output = await this.tokens('--describe');
    assert.match(output, expected);
  }

  #call(tool: string, ...args: readonly string[]): Promise<ToolResult> {
    return this.#tools.tool(tool, ['--bootstrap-server', this.#server, '--command-config', this.#file, ...args]);
  }

  /** Authenticates with these credentials from now on. */
  async use(mechanism: Mechanism, user: string, password: string, options = ''): Promise<void> {
    const module = mechanism === 'PLAIN' ? PLAIN_MODULE : SCRAM_MODULE;
    await writeProperties(this.#file, {
      'security.protocol': 'SASL_PLAINTEXT',
      'sasl.mechanism': mechanism,
      'sasl.jaas.config': `${module} required username="${user}" password="${password}"${options};`,
    });
  }
}

function kafkajsLogin({ bootstrapServers }: BrokerProcess): LogIn {
  return async (mechanism, username, password) => {
    const sasl = { mechanism: mechanism.toLowerCase(), username, password } as SASLOptions;
    const brokers = [bootstrapServers];
    const admin = new Kafka({ brokers, sasl, logLevel: logLevel.NOTHING, retry: { retries: 0 } }).admin();
    try {
      await admin.connect();
      return `brokers: ${(await admin.describeCluster()).brokers.length}`;
    } catch (error) {
      return String(error);
    } finally {
      await admin.disconnect();
    }
  };
}

function clientLogin({ bootstrapServers }: BrokerProcess): LogIn {
  return async (mechanism, username, password) => {
    const producer = new SkarabKafka({ bootstrapServers, sasl: { mechanism, username, password } }).producer();
    try {
      const { partition } = await producer.send({ topic: 'logins', value: mechanism });
      return `brokers: ${partition + 1}`;
    } catch (error) {
      return String(error);
    } finally {
      await producer.close();
    }
  };
}

function programLogin({ bootstrapServers }: BrokerProcess, program: readonly [string, ...string[]]): LogIn {
  return async (...login) => {
    const [command, ...args] = program;
    const { stdout, stderr } = await runProgram(command, [...args, bootstrapServers, ...login], { timeoutMs: 30_000 });
    return `${stdout}${stderr}`;
  };
}

async function expectLogins(logIn: LogIn): Promise<void> {
  assert.match(await logIn('PLAIN', 'alice', 'pass,word=1'), /brokers: 1/);
  assert.match(await logIn('PLAIN', 'alice', 'wrong'), /Authentication failed: Invalid username or password/);
  for (const mechanism of SCRAM) {
    assert.match(await logIn(mechanism, 'bob', 'secret'), /brokers: 1/, mechanism);
    const failed = new RegExp(
      `failed during authentication due to invalid credentials with SASL mechanism ${mechanism}`,
    );
    for (const [user, password] of [
      ['bob', 'wrong'],
      ['nobody', 'secret'],
    ] as const)
      assert.match(await logIn(mechanism, user, password), failed, user);
  }
}

testOnBoth('clients log in with PLAIN and SCRAM', async (t, start) => {
  const jvm = await requireKafkaJvm(t);
  const broker = jvm && (await start(properties));
  if (jvm === undefined || broker === undefined) return;

  const tools = jvm.toolServer();
  t.after(() => tools.close());
  const java = new JavaClient(tools, broker, await scratchDirectory(t));
  await java.createUser('bob', 'secret');
  await t.test('Kafka’s Java client', () => expectLogins(java.logIn));
  await t.test('kafkajs', () => expectLogins(kafkajsLogin(broker)));
  await t.test('@skarab/client', () => expectLogins(clientLogin(broker)));
  await t.test('franz-go', async (t) => {
    const software = await requireThirdParty(t, 'go');
    if (software !== undefined) await expectLogins(programLogin(broker, [software.go('sasl')]));
  });

  await t.test('librdkafka', async (t) => {
    const software = await requireThirdParty(t, 'python');
    const program = join(dirname(fileURLToPath(import.meta.url)), '..', 'python', 'sasl_with_confluent.py');
    if (software !== undefined) await expectLogins(programLogin(broker, [software.python, program]));
  });
});

testOnBoth('clients log in with delegation tokens', async (t, start) => {
  const jvm = await requireKafkaJvm(t);
  const broker =
    jvm &&
    (await start({
      ...properties,
      'delegation.token.secret.key': 'key',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:admin;User:ANONYMOUS',
      'allow.everyone.if.no.acl.found': 'true',
    }));
  if (jvm === undefined || broker === undefined) return;

  const tools = jvm.toolServer();
  t.after(() => tools.close());
  const directory = await scratchDirectory(t);
  const client = new JavaClient(tools, broker, directory);
  await client.use('PLAIN', 'alice', 'pass,word=1');
  const created = await client.tokens('--create', '--max-life-time-period', '-1', '--renewer-principal', 'User:bob');
  const [, tokenId = '', hmac = '', owner] = /^([\w-]{22})\s+(\S+)\s+(\S+)/m.exec(created) ?? [];
  assert.equal(owner, 'User:alice', created);

  await client.tokens('--renew', '--renew-time-period', '-1', '--hmac', hmac);
  const others = await client.tokens('--create', '--max-life-time-period', '-1', '--owner-principal', 'User:carol');
  assert.match(others, /User:carol\s+User:alice/);

  for (const mechanism of SCRAM) {
    await client.use(mechanism, tokenId, hmac, ' tokenauth=true');
    await client.describesUntil(/Delegation Token requests are not allowed/);
    assert.match(await client.tokens('--create', '--max-life-time-period', '-1'), /requests are not allowed/);
  }
  await client.use('SCRAM-SHA-256', tokenId, 'd3Jvbmc=', ' tokenauth=true');
  assert.match(await client.tokens('--describe'), /invalid credentials with SASL mechanism SCRAM-SHA-256/);

  await client.use('PLAIN', 'alice', 'pass,word=1');
  assert.match(await client.tokens('--describe', '--owner-principal', 'User:alice'), new RegExp(tokenId));
  await client.tokens('--expire', '--expiry-time-period', '-1', '--hmac', hmac);
  await client.use('SCRAM-SHA-256', tokenId, hmac, ' tokenauth=true');
  await client.describesUntil(/invalid credentials with SASL mechanism SCRAM-SHA-256/);
  await expectDelegation(broker, directory);
});

/** The gateway writes with the permissions of its callers, though their passwords are wrong for Kafka. */
async function expectDelegation({ bootstrapServers }: BrokerProcess, directory: string): Promise<void> {
  const users = join(directory, 'users');
  await writeFile(users, 'carol: one,user\ndave: two,user\n');

  const properties = new Map([
    ['listeners', 'http://127.0.0.1:0'],
    ['authentication.method', 'BASIC'],
    ['authentication.users.file', users],
    ['delegation.token.mechanism', 'SCRAM-SHA-512'],
  ]);
  const { options } = parseGatewayProperties(properties, { env: {}, clock: systemClock, logger: silentLogger });
  const sasl = { mechanism: 'PLAIN', username: 'admin', password: 'a' } as const;
  const kafka = new SkarabKafka({ bootstrapServers, sasl });
  await using admin = kafka.admin();
  await admin.createTopics({ name: 'orders' });

  const permission = { principal: 'User:carol', operation: 'WRITE' } as const;
  await admin.createAcls({ resourceType: 'TOPIC', resourceName: 'orders', ...permission });
  await using gateway = await GatewayServer.start({ ...options, kafka });

  const write = async (login: string): Promise<number> => {
    const headers = { authorization: `Basic ${Buffer.from(login).toString('base64')}` };
    const response = await fetch(`${gateway.url}/v1/topics/orders/records`, { method: 'POST', headers, body: 'hello' });
    return response.status;
  };
  assert.deepEqual(await Promise.all(['carol:one', 'dave:two'].map(write)), [200, 403]);
}

testOnBoth('a broker takes its users from the JAAS file that KAFKA_OPTS names', async (t, start) => {
  const file = join(await scratchDirectory(t), 'jaas.conf');
  const modules = `${SCRAM_MODULE} required; ${PLAIN_MODULE} required username="admin" password="a" user_alice="b";`;
  await writeFile(file, `KafkaServer { ${modules} };`);
  process.env['KAFKA_OPTS'] = `-Djava.security.auth.login.config=${file}`;
  t.after(() => delete process.env['KAFKA_OPTS']);
  const settings = Object.entries(properties).filter(([name]) => !name.endsWith('sasl.jaas.config'));
  const broker = await start(Object.fromEntries(settings));
  if (broker === undefined) return;
  assert.equal(await kafkajsLogin(broker)('PLAIN', 'alice', 'b'), 'brokers: 1');
  assert.match(await kafkajsLogin(broker)('PLAIN', 'alice', 'a'), /Invalid username or password/);
});
