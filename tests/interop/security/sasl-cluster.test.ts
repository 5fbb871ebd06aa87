/**
 * Runs Skarab and JVM Kafka in one cluster whose nodes authenticate to each other on every listener: with PLAIN to
 * controllers, and with OAuth or Kerberos to brokers. Only their user is authorized for the requests of nodes, and
 * sessions last a few seconds. `migration.test.ts` uses SCRAM over TLS.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { simulateDelay } from '../../harness/delays.ts';
import { mustRun, pollUntil, requireTools, startCluster } from '../cluster/harness.ts';
import { scratchDirectory, writeProperties } from '../harness.ts';
import { AUDIENCE, IdentityProvider, SECRET } from './identity-provider.ts';
import { KerberosRealm } from './kerberos-realm.ts';

const PLAIN =
  'org.apache.kafka.common.security.plain.PlainLoginModule required username="node" password="n" user_node="n";';
const OAUTH = 'org.apache.kafka.common.security.oauthbearer';
const SESSION_MS = 4000;

/** The configuration of one mechanism between brokers, which the tools use too. */
interface Login {
  readonly mechanism: string;
  readonly client: Readonly<Record<string, string>>;
  /** Additional configuration of the listener. */
  readonly server?: Readonly<Record<string, string>>;
}

function nodeProperties({ mechanism, client, server }: Login): Record<string, string> {
  const own = Object.entries({ ...client, ...server }).map(([name, value]) => [
    `listener.name.plaintext.${mechanism.toLowerCase()}.${name}`,
    value,
  ]);
  return {
    'listener.security.protocol.map': 'CONTROLLER:SASL_PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT',
    'listener.name.controller.sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.controller.plain.sasl.jaas.config': PLAIN,
    'sasl.mechanism.controller.protocol': 'PLAIN',
    'listener.name.plaintext.sasl.enabled.mechanisms': mechanism,
    'sasl.mechanism.inter.broker.protocol': mechanism,
    'connections.max.reauth.ms': String(SESSION_MS),
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:node;User:kafka',
    'sasl.kerberos.service.name': 'kafka',
    ...Object.fromEntries(own),
  };
}

async function oauthLogin(t: TestContext): Promise<Login> {
  const provider = await IdentityProvider.start(t);
  const [jwks, tokens] = [`${provider.issuer}/jwks`, `${provider.issuer}/token`];
  process.env['KAFKA_OPTS'] = `-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=${jwks},${tokens}`;
  t.after(() => delete process.env['KAFKA_OPTS']);

  return {
    mechanism: 'OAUTHBEARER',
    client: {
      'sasl.jaas.config': `${OAUTH}.OAuthBearerLoginModule required;`,
      'sasl.login.callback.handler.class': `${OAUTH}.OAuthBearerLoginCallbackHandler`,
      'sasl.oauthbearer.token.endpoint.url': tokens,
      'sasl.oauthbearer.client.credentials.client.id': 'node',
      'sasl.oauthbearer.client.credentials.client.secret': SECRET,
    },
    server: {
      'sasl.server.callback.handler.class': `${OAUTH}.OAuthBearerValidatorCallbackHandler`,
      'sasl.oauthbearer.jwks.endpoint.url': jwks,
      'sasl.oauthbearer.expected.audience': AUDIENCE,
      'sasl.oauthbearer.expected.issuer': provider.issuer,
    },
  };
}

async function kerberosLogin(t: TestContext): Promise<Login | undefined> {
  const realm = await KerberosRealm.start(t);
  if (realm === undefined) return undefined;
  process.env['KAFKA_OPTS'] = `-Djava.security.krb5.conf=${realm.configFile}`;
  t.after(() => delete process.env['KAFKA_OPTS']);
  return {
    mechanism: 'GSSAPI',
    client: { 'sasl.jaas.config': realm.loginModule('kafka/localhost'), 'sasl.kerberos.service.name': 'kafka' },
  };
}

const logins: Readonly<Record<string, (t: TestContext) => Promise<Login | undefined>>> = {
  OAUTHBEARER: oauthLogin,
  GSSAPI: kerberosLogin,
};

for (const [mechanism, loginFor] of Object.entries(logins)) {
  test(`nodes of Skarab and JVM Kafka authenticate to each other with ${mechanism}`, async (t) => {
    const login = await loginFor(t);
    const tools = await requireTools(t);
    if (login === undefined || tools === undefined) return;

    const { ours, jvm: theirs } = tools;
    const roles = 'broker,controller';
    const cluster = await startCluster(t, {
      nodes: [
        { id: 1, roles, distribution: ours },
        { id: 2, roles, distribution: ours },
        { id: 3, roles, distribution: theirs },
      ],
      properties: nodeProperties(login),
    });

    const client = await writeProperties(join(await scratchDirectory(t), 'client.properties'), {
      'security.protocol': 'SASL_PLAINTEXT',
      'sasl.mechanism': mechanism,
      ...login.client,
    });
    const server = `--bootstrap-server ${cluster.bootstrapServers} --command-config ${client}`;
    const created = '--create --topic t --replica-assignment 1:2:3,2:3:1,3:1:2 --config min.insync.replicas=3';
    await mustRun(tools, 'topics', `${server} ${created}`);

    const produce = (name: string) =>
      mustRun(
        tools,
        'console-producer',
        `${server} --topic t --command-property acks=all --command-property partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner`,
        Array.from({ length: 300 }, (_, i) => `${name}-${i}\n`).join(''),
      );

    const expectRecords = async (count: number): Promise<void> => {
      const args = `${server} --topic t --from-beginning --timeout-ms 30000 --max-messages ${count}`;
      const lines = (await mustRun(tools, 'console-consumer', args)).trim().split('\n');
      assert.equal(new Set(lines).size, count);
    };

    await t.test('replicate records over several sessions', async () => {
      await produce('a');
      await simulateDelay(2.5 * SESSION_MS);
      await produce('b');
      await expectRecords(600);
    });

    for (const [victim, count] of [
      [3, 900],
      [1, 1200],
    ] as const) {
      await t.test(`replicate again after node ${victim} was replaced`, async () => {
        await cluster.node(victim).stop();
        await cluster.node(victim).start();
        await pollUntil(
          () => mustRun(tools, 'topics', `${server} --describe --topic t --under-replicated-partitions`),
          (text) => !text.includes('Topic: t'),
          'all replicas to be in sync',
        );
        await produce(`c${victim}`);
        await expectRecords(count);
      });
    }
  });
}
