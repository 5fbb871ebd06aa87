/**
 * Runs Skarab and JVM Kafka in one cluster whose nodes authenticate each other over TLS on both listeners, with
 * certificates or with passwords.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { writeProperties } from '../../harness/kafka-jvm/jvm.ts';
import { leaderOf, mustRun, pollUntil, requireTools, startCluster } from '../cluster/harness.ts';
import { scratchDirectory } from '../harness.ts';
import { STORE_PASSWORD, StoreDirectory } from './stores.ts';

const PLAIN =
  'org.apache.kafka.common.security.plain.PlainLoginModule required username="node" password="n" user_node="n";';

/** By security protocol: what nodes and clients need besides their stores. */
const authentication = {
  SSL: { node: { 'ssl.client.auth': 'required' }, client: {} },
  SASL_SSL: {
    node: {
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.mechanism.controller.protocol': 'PLAIN',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'listener.name.controller.plain.sasl.jaas.config': PLAIN,
      'listener.name.plaintext.plain.sasl.jaas.config': PLAIN,
    },
    client: { 'sasl.mechanism': 'PLAIN', 'sasl.jaas.config': PLAIN },
  },
};

for (const protocol of ['SSL', 'SASL_SSL'] as const) {
  test(`nodes of Skarab and JVM Kafka form a quorum and replicate with ${protocol}`, async (t) => {
    const tools = await requireTools(t);
    if (tools === undefined) return;

    const directory = await scratchDirectory(t);
    const stores = new StoreDirectory(directory);
    const ssl = {
      'ssl.keystore.type': 'PKCS12',
      'ssl.keystore.location': (await stores.identity('node')).pkcs12,
      'ssl.keystore.password': STORE_PASSWORD,
      'ssl.truststore.location': await stores.trustStore('JKS'),
      'ssl.truststore.password': STORE_PASSWORD,
    };
    const { ours, jvm: theirs } = tools;

    const cluster = await startCluster(t, {
      nodes: [ours, ours, theirs].map((distribution, i) => ({ id: i + 1, roles: 'broker,controller', distribution })),
      properties: {
        ...ssl,
        'listener.security.protocol.map': `CONTROLLER:${protocol},PLAINTEXT:${protocol}`,
        ...authentication[protocol].node,
        'broker.session.timeout.ms': '3000',
      },
    });

    const client = await writeProperties(join(directory, 'client.properties'), {
      ...ssl,
      ...authentication[protocol].client,
      'security.protocol': protocol,
    });
    const servers = `--bootstrap-server ${cluster.bootstrapServers} --command-config ${client}`;
    await mustRun(tools, 'topics', `${servers} --create --topic t --replica-assignment 1:2:3,2:3:1,3:1:2`);

    const produce = (count: number): Promise<string> =>
      mustRun(
        tools,
        'console-producer',
        `${servers} --topic t --command-property acks=all --command-property partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner`,
        Array.from({ length: count }, (_, i) => `${i}\n`).join(''),
      );

    const inSync = (): Promise<string> =>
      pollUntil(
        () => mustRun(tools, 'topics', `${servers} --describe --topic t --under-replicated-partitions`),
        (text) => !text.includes('Topic: t'),
        'all replicas to be in sync',
        60_000,
      );
    await produce(300);

    // The next active controller can be of the other kind.
    const victim = cluster.node(await leaderOf(tools, servers));
    await victim.kill();
    await produce(300);
    await victim.start();
    await inSync();

    const consumed = await mustRun(
      tools,
      'console-consumer',
      `${servers} --topic t --from-beginning --timeout-ms 120000 --max-messages 600`,
    );
    assert.equal(consumed.trim().split('\n').length, 600);
  });
}
