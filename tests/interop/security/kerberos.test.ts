/**
 * Tests authentication with GSSAPI and a KDC of MIT Kerberos: Kafka's Java client, ours, and librdkafka with MIT's
 * library.
 */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Kafka } from '@skarab/client';
import { requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { requireThirdParty, runProgram, scratchDirectory, skarab, testOnBoth, writeProperties } from '../harness.ts';
import { KerberosRealm } from './kerberos-realm.ts';

testOnBoth('clients log in with Kerberos', async (t, start) => {
  const [jvm, realm, software] = [
    await requireKafkaJvm(t),
    await KerberosRealm.start(t),
    await requireThirdParty(t, 'kcat'),
  ];
  if (jvm === undefined || realm === undefined || software === undefined) return;
  process.env['KAFKA_OPTS'] = `-Djava.security.krb5.conf=${realm.configFile}`;
  t.after(() => delete process.env['KAFKA_OPTS']);

  const broker = await start({
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'GSSAPI',
    'listener.name.plaintext.gssapi.sasl.jaas.config': realm.loginModule('kafka/localhost'),
    'sasl.kerberos.service.name': 'kafka',
    'sasl.kerberos.principal.to.local.rules':
      'RULE:[1:$1](al.*)s/al/Al/,RULE:[1:$1@$0](.*@OTHER\\.LOCAL)s/@.*//,DEFAULT',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:Alice;User:bob;User:ANONYMOUS',
  });
  if (broker === undefined) return;

  // The service has the name of the host that clients connect to.
  const server = `localhost:${broker.port}`;

  await t.test('the Java client', async (t) => {
    const file = await writeProperties(join(await scratchDirectory(t), 'client.properties'), {
      'security.protocol': 'SASL_PLAINTEXT',
      'sasl.kerberos.service.name': 'kafka',
      'sasl.jaas.config': realm.loginModule('alice'),
    });
    const tools = jvm.toolServer();
    t.after(() => tools.close());
    const args = ['--bootstrap-server', server, '--command-config', file, '--create', '--topic', 't'];
    const { code, stdout, stderr } = await tools.tool('topics', args);
    assert.equal(code, 0, stdout + stderr);
  });

  await t.test('@skarab/client', async (t) => {
    process.env['KRB5_CONFIG'] = realm.configFile;
    t.after(() => delete process.env['KRB5_CONFIG']);
    const sasl = { mechanism: 'GSSAPI', keytab: realm.keytab('alice'), principal: 'alice' } as const;
    const properties = {
      'bootstrap.servers': server,
      'security.protocol': 'SASL_PLAINTEXT',
      'sasl.kerberos.service.name': 'kafka',
      'sasl.jaas.config': realm.loginModule('alice'),
    };

    // A user of another realm, which the one of the broker trusts.
    const bob = { mechanism: 'GSSAPI', keytab: realm.keytab('bob@OTHER.LOCAL'), principal: 'bob@OTHER.LOCAL' } as const;
    for (const kafka of [
      new Kafka({ bootstrapServers: server, sasl }),
      new Kafka({ bootstrapServers: server, sasl: bob }),
      Kafka.fromProperties(properties),
    ]) {
      await using producer = kafka.producer();
      await producer.send({ topic: 't', value: 'x' });
    }
  });

  await t.test('our tools, with the files that KAFKA_OPTS names and the tickets of kinit', async (t) => {
    const directory = await scratchDirectory(t);
    const tickets = join(directory, 'tickets');
    const kinit = ['-k', '-t', realm.keytab('alice'), '-c', tickets, 'alice'];
    const { code, stderr } = await runProgram('kinit', kinit, { env: realm.environment });
    assert.equal(code, 0, stderr);

    const config = await writeProperties(join(directory, 'client.properties'), {
      'security.protocol': 'SASL_PLAINTEXT',
      'sasl.kerberos.service.name': 'kafka',
    });

    for (const [name, module] of Object.entries({
      keytab: realm.loginModule('alice'),
      'other-realm': realm.loginModule('bob@OTHER.LOCAL'),
      kinit: 'com.sun.security.auth.module.Krb5LoginModule required useTicketCache=true;',
    })) {
      const jaas = join(directory, `${name}.conf`);
      await writeFile(jaas, `KafkaClient { ${module} };`);
      const files = `-Djava.security.krb5.conf=${realm.configFile} -Djava.security.auth.login.config=${jaas}`;
      const args = ['--bootstrap-server', server, '--command-config', config, '--list'];
      const env = { KAFKA_OPTS: files, KRB5CCNAME: `FILE:${tickets}` };
      const listed = await runProgram(skarab.bin('kafka-topics'), args, { env });
      assert.equal(listed.stdout, 't\n', `${name}: ${listed.stderr}`);
    }
  });

  await t.test('kcat', async () => {
    const settings = {
      'security.protocol': 'SASL_PLAINTEXT',
      'sasl.mechanisms': 'GSSAPI',
      'sasl.kerberos.keytab': realm.keytab('alice'),
      'sasl.kerberos.principal': 'alice',
    };
    const options = Object.entries(settings).flatMap(([name, value]) => ['-X', `${name}=${value}`]);
    const { stdout, stderr } = await runProgram(software.kcat, ['-L', '-b', server, ...options], {
      env: { ...realm.environment, KRB5CCNAME: `${realm.configFile}.tickets` },
      timeoutMs: 30_000,
    });
    assert.match(stdout, /topic "t"/, stderr);
  });
});
