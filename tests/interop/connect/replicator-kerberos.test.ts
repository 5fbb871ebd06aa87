/**
 * The replicator logs in to both clusters with Kerberos, with the files that `KAFKA_OPTS` names, as MirrorMaker 2 does.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { startBroker } from '@skarab/testing';
import { runProgram, scratchDirectory, skarab, writeProperties } from '../harness.ts';
import { KerberosRealm } from '../security/kerberos-realm.ts';

test('copies and verifies with Kerberos on both ends', async (t) => {
  const realm = await KerberosRealm.start(t);
  if (realm === undefined) return;

  const options = {
    topics: ['t'],
    listeners: { LOGIN: { advertisedHost: 'localhost' } },
    config: {
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,LOGIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'GSSAPI',
      'listener.name.login.gssapi.sasl.jaas.config': realm.loginModule('kafka/localhost'),
      'sasl.kerberos.service.name': 'kafka',
      'sasl.kerberos.principal.to.local.rules': 'RULE:[1:$1]',
    },
  };

  await using a = await startBroker(options);
  await using b = await startBroker(options);
  await a.produce('t', { value: 'x' });
  const directory = await scratchDirectory(t);
  const jaas = join(directory, 'jaas.conf');
  await writeFile(jaas, `KafkaClient { ${realm.loginModule('alice')} };`);

  const file = await writeProperties(join(directory, 'mm2.properties'), {
    clusters: 'A, B',
    'A.bootstrap.servers': a.addressOf('LOGIN'),
    'B.bootstrap.servers': b.addressOf('LOGIN'),
    'A->B.enabled': 'true',
    'emit.heartbeats.enabled': 'false',
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.kerberos.service.name': 'kafka',
    'A.sasl.jaas.config': realm.loginModule('bob@OTHER.LOCAL'),
  });

  const env = { KAFKA_OPTS: `-Djava.security.krb5.conf=${realm.configFile} -Djava.security.auth.login.config=${jaas}` };
  const script = skarab.bin('connect-mirror-maker');
  const replicator = spawn(script, [file], { env: { ...process.env, ...env }, stdio: 'ignore' });
  t.after(() => replicator.kill('SIGKILL'));
  await b.waitForMessages('A.t', 1, { timeoutMs: 120_000 });
  const { code, stdout, stderr } = await runProgram(join(script, '../skarab'), ['replicate', file, '--verify'], {
    env,
  });
  assert.equal(code, 0, stdout + stderr);
});
