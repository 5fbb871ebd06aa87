/**
 * Replaces the active controller and another node by JVM Kafka, and then by Skarab, as in docs/migration.md: with TLS,
 * SASL and ACLs, while a client writes. The files and the configuration of each node stay the same. With
 * SKARAB_MIGRATE_ALL=1, the third node is replaced too, which takes longer.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { leaderOf, mustRun, pollUntil, requireTools, startCluster } from '../cluster/harness.ts';
import { NumberWriter } from '../cluster/number-writer.ts';
import { requireThirdParty, scratchDirectory, writeProperties } from '../harness.ts';
import { STORE_PASSWORD, StoreDirectory } from './stores.ts';

const PLAIN =
  'org.apache.kafka.common.security.plain.PlainLoginModule required username="node" password="n" user_node="n";';
const scram = (user: string): string =>
  `org.apache.kafka.common.security.scram.ScramLoginModule required username="${user}" password="s";`;
const MECHANISM = 'SCRAM-SHA-512';
/** Connections reauthenticate after this time. */
const SESSION_MS = 4000;
const IDS = [1, 2, 3];
/** Records that are acknowledged after each replacement. */
const SETTLED = 200;
const REPLACED = process.env['SKARAB_MIGRATE_ALL'] === '1' ? 3 : 2;

test('a cluster moves to JVM Kafka and back to Skarab while a client writes', async (t) => {
  const tools = await requireTools(t);
  const software = tools && (await requireThirdParty(t, 'go'));
  if (tools === undefined || software === undefined) return;

  const directory = await scratchDirectory(t);
  const stores = new StoreDirectory(directory);
  const ssl = {
    'ssl.keystore.type': 'PKCS12',
    'ssl.keystore.location': (await stores.identity('node')).pkcs12,
    'ssl.keystore.password': STORE_PASSWORD,
    'ssl.truststore.location': await stores.trustStore('JKS'),
    'ssl.truststore.password': STORE_PASSWORD,
  };

  const cluster = await startCluster(t, {
    nodes: IDS.map((id) => ({ id, roles: 'broker,controller' as const, distribution: tools.ours })),
    formatOptions: ['node', 'app', 'stranger'].flatMap((user) => [
      '--add-scram',
      `${MECHANISM}=[name=${user},password=s]`,
    ]),
    properties: {
      ...ssl,
      'listener.security.protocol.map': 'CONTROLLER:SASL_SSL,PLAINTEXT:SASL_SSL',
      'listener.name.controller.sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.controller.plain.sasl.jaas.config': PLAIN,
      'sasl.mechanism.controller.protocol': 'PLAIN',
      'listener.name.plaintext.sasl.enabled.mechanisms': MECHANISM,
      'listener.name.plaintext.scram-sha-512.sasl.jaas.config': scram('node'),
      'sasl.mechanism.inter.broker.protocol': MECHANISM,
      'connections.max.reauth.ms': String(SESSION_MS),
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:node',
    },
  });

  const serverFor = async (user: string): Promise<string> => {
    const login = { 'security.protocol': 'SASL_SSL', 'sasl.mechanism': MECHANISM, 'sasl.jaas.config': scram(user) };
    const config = await writeProperties(join(directory, `${user}.properties`), { ...ssl, ...login });
    return `--bootstrap-server ${cluster.bootstrapServers} --command-config ${config}`;
  };

  const [admin, stranger] = [await serverFor('node'), await serverFor('stranger')];
  const topic = '--topic numbers';
  await mustRun(
    tools,
    'topics',
    `${admin} --create ${topic} --partitions 6 --replication-factor 3 --config min.insync.replicas=2`,
  );
  await mustRun(tools, 'acls', `${admin} --add --allow-principal User:app --operation Read --operation Write ${topic}`);

  const acls = await mustRun(tools, 'acls', `${admin} --list`);
  const caFile = await stores.caPem();
  const login = ['app', 's', caFile];

  const writer = new NumberWriter(t, software.go('survive'), [
    'franz-go',
    cluster.bootstrapServers,
    'numbers',
    ...login,
  ]);
  await writer.more(SETTLED);
  const consume = `${admin} ${topic} --group readers --from-beginning --max-messages 100 --timeout-ms 30000`;
  await mustRun(tools, 'console-consumer', consume);

  const committed = async (): Promise<unknown> => {
    const groups = await mustRun(tools, 'consumer-groups', `${admin} --describe --group readers --offsets`);
    return [...groups.matchAll(/numbers +(\d) +(\d+)/g)].map(([, partition, offset]) => [partition, offset]).sort();
  };
  const offsets = await committed();

  // The active controller comes last, so that its role moves only once.
  const active = await leaderOf(tools, admin);
  const moved = [...IDS.filter((id) => id !== active), active].slice(-REPLACED);

  for (const [name, distribution] of [
    ['JVM Kafka', tools.jvm],
    ['Skarab', tools.ours],
  ] as const) {
    for (const id of moved) {
      await cluster.node(id).replaceWith(distribution);
      await pollUntil(
        () => mustRun(tools, 'topics', `${admin} --describe --under-replicated-partitions`),
        (text) => !text.includes('Topic:'),
        `all replicas to be in sync after node ${id} has become ${name}`,
        60_000,
      );
      await writer.more(SETTLED);
    }

    assert.equal(await mustRun(tools, 'acls', `${admin} --list`), acls, `ACLs of ${name}`);
    assert.deepEqual(await committed(), offsets, `committed offsets of ${name}`);

    const refused = await tools.server.tool('console-producer', `${stranger} --sync ${topic}`.split(' '), {
      input: 'x\n',
    });
    assert.match(refused.stdout + refused.stderr, /TopicAuthorizationException/, name);
  }

  const found = await writer.end();
  t.diagnostic(JSON.stringify(found));
  assert.deepEqual(found, { Acked: found.Acked, Lost: 0, Twice: 0, OutOfOrder: 0 });
});
