/**
 * Tests the authorization by Open Policy Agent over TLS. With SKARAB_INTEROP_BROKER=jvm, the broker is JVM Kafka with
 * the plugin `org.openpolicyagent.kafka:opa-authorizer`: the same server.properties and policy must have the same
 * effect.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { request } from 'node:https';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { until } from '../../harness/eventually.ts';
import { type Distribution, requireKafkaJvm, startBrokerProcess } from '../../harness/kafka-jvm/jvm.ts';
import { freePort } from '../../harness/ports.ts';
import { requireThirdParty, scratchDirectory, skarab, type ThirdPartySoftware, writeProperties } from '../harness.ts';
import { type IdentityFiles, STORE_PASSWORD, StoreDirectory } from './stores.ts';

const PLAIN_MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule';

/** Users may write to topics whose names begin with their own, and everyone may read, from any group. */
const POLICY = `package kafka.authz
user := input.requestContext.principal.name
action := input.action
allow if action.operation in {"DESCRIBE", "READ"}
allow if { action.operation in {"WRITE", "CREATE"}; startswith(action.resourcePattern.name, sprintf("%s-", [user])) }
allow if { action.operation == "IDEMPOTENT_WRITE"; startswith(input.requestContext.clientAddress, "/127.") }
`;

/** Starts Open Policy Agent; resolves once it responds. */
async function startAgent(
  t: TestContext,
  { opa }: ThirdPartySoftware,
  { key, certificate }: IdentityFiles,
  directory: string,
  port: number,
): Promise<ChildProcess> {
  await writeFile(join(directory, 'policy.rego'), POLICY);
  const tls = ['--tls-cert-file', certificate, '--tls-private-key-file', key];
  const args = ['run', '--server', '--disable-telemetry', '--addr', `127.0.0.1:${port}`, ...tls];
  const agent = spawn(opa, [...args, join(directory, 'policy.rego')], { stdio: 'ignore' });
  t.after(() => agent.kill('SIGKILL'));
  await until(() => responds(port));
  return agent;
}

function responds(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const sent = request({ port, host: '127.0.0.1', path: '/health', rejectUnauthorized: false }, (response) => {
      response.resume();
      resolve(response.statusCode === 200);
    });
    sent.on('error', () => resolve(false));
    sent.end();
  });
}

test('Open Policy Agent decides who may do what', async (t) => {
  const jvm = await requireKafkaJvm(t);
  const software = jvm && (await requireThirdParty(t, 'opa'));
  if (jvm === undefined || software === undefined) return;

  const directory = await scratchDirectory(t);
  const stores = new StoreDirectory(directory);
  const port = await freePort();
  const agent = await startAgent(t, software, await stores.identity('opa'), directory, port);
  const distribution: Distribution = process.env['SKARAB_INTEROP_BROKER'] === 'jvm' ? jvm : skarab;

  const broker = await startBrokerProcess(distribution, {
    properties: {
      'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'listener.name.plaintext.plain.sasl.jaas.config': `${PLAIN_MODULE} required username="admin" password="a" user_admin="a" user_alice="a" user_bob="a";`,
      'authorizer.class.name': 'org.openpolicyagent.kafka.OpaAuthorizer',
      'super.users': 'User:admin;User:ANONYMOUS',
      'opa.authorizer.url': `https://localhost:${port}/v1/data/kafka/authz/allow`,
      'opa.authorizer.truststore.path': await stores.trustStore('PKCS12'),
      'opa.authorizer.truststore.password': STORE_PASSWORD,
      'opa.authorizer.truststore.type': 'PKCS12',
      'opa.authorizer.cache.expire.after.seconds': '600',
    },
    env: { CLASSPATH: software.opaPlugin },
  });

  t.after(() => broker.stop());
  const tools = jvm.toolServer();
  t.after(() => tools.close());

  const run = async (user: string, tool: string, args: string, input = ''): Promise<string> => {
    const config = await writeProperties(join(directory, `${user}.properties`), {
      'security.protocol': 'SASL_PLAINTEXT',
      'sasl.mechanism': 'PLAIN',
      'sasl.jaas.config': `${PLAIN_MODULE} required username="${user}" password="a";`,
      'max.block.ms': '10000',
    });
    const server = ['--bootstrap-server', broker.bootstrapServers, '--command-config', config];
    const { stdout, stderr } = await tools.tool(tool, [...server, ...args.split(' ')], { input });
    return `${stdout}${stderr}`;
  };

  const write = (user: string, topic: string) => run(user, 'console-producer', `--sync --topic ${topic}`, 'x\n');

  assert.match(await run('alice', 'topics', '--create --topic alice-orders'), /Created topic/);
  assert.match(await run('bob', 'topics', '--create --topic alice-secrets'), /Authorization failed/);
  assert.doesNotMatch(await write('alice', 'alice-orders'), /ERROR|Exception/);
  assert.match(await write('bob', 'alice-orders'), /TopicAuthorizationException/);
  const read = '--topic alice-orders --group bobs --from-beginning --max-messages 1 --timeout-ms 10000';
  assert.match(await run('bob', 'console-consumer', read), /^x$/m);

  // Known decisions stay in force; everything else is refused.
  agent.kill('SIGKILL');
  await once(agent, 'exit');
  assert.doesNotMatch(await write('alice', 'alice-orders'), /ERROR|Exception/);
  assert.match(await run('alice', 'topics', '--create --topic alice-more'), /Authorization failed/);
  assert.match(await run('admin', 'topics', '--create --topic more'), /Created topic/);
});
