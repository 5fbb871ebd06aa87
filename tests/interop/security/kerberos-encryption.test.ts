/** Tests how our Kerberos client and two KDCs agree on an encryption type. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { silentLogger, systemClock, systemRandom } from '@skarab/base';
import { KerberosLogin, type SaslResult } from '@skarab/security';
import { requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { requireThirdParty, scratchDirectory, writeProperties } from '../harness.ts';
import { ProgramProcess } from '../program-process.ts';
import { KerberosRealm } from './kerberos-realm.ts';

const ALL_TYPES = ['aes256-sha2', 'aes128-sha2', 'aes256-sha1', 'aes128-sha1'];

/** Logs in with a krb5.conf that has one more setting. */
async function logIn(realm: Pick<KerberosRealm, 'configFile' | 'keytab'>, principal: string, setting = '') {
  const file = `${realm.configFile}.changed`;
  await writeFile(
    file,
    `[libdefaults]\n dns_canonicalize_hostname = false\n ${setting}\ninclude ${realm.configFile}\n`,
  );
  return new KerberosLogin(
    { name: 'Krb5LoginModule', options: new Map(Object.entries({ keyTab: realm.keytab(principal), principal })) },
    {
      systemProperties: new Map([['java.security.krb5.conf', file]]),
      clock: systemClock,
      random: systemRandom,
      logger: silentLogger,
    },
  );
}

/** Returns the user that the service has authenticated, or undefined if it has rejected the client. */
async function authenticate(client: KerberosLogin, service: KerberosLogin): Promise<string | undefined> {
  const initiator = client.client('kafka').begin('localhost');
  const acceptor = service.exchanges(['DEFAULT'])();
  let result: SaslResult = { state: 'challenge', token: new Uint8Array() };
  while (result.state === 'challenge') {
    const token: Uint8Array | undefined = await initiator.respond(result.token);
    result = await new Promise<SaslResult>((resolve) => acceptor.evaluate(token!, resolve));
  }
  return result.state === 'complete' ? result.principal.name : undefined;
}

test("MIT's KDC, which permits only the types with SHA-1", async (t) => {
  const realm = await KerberosRealm.start(t, 'aes256-sha1 aes128-sha1');
  if (realm === undefined) return;
  const service = await logIn(realm, 'kafka/localhost');

  for (const [user, types, attributes] of [
    ['all-types', ALL_TYPES, ''],
    ['pre-authenticated', ALL_TYPES, '+requires_preauth'],
    ['one-common-type', ['aes256-sha2', 'aes128-sha1'], '+requires_preauth'],
  ] as const) {
    await realm.addPrincipal(user, [...types], attributes);
    await t.test(`authenticates the client ${user}`, async () => {
      assert.equal(await authenticate(await logIn(realm, user), service), user);
    });
  }

  for (const [list, rejected] of [
    ['default_tkt_enctypes', 'krbtgt'],
    ['permitted_enctypes', 'krbtgt'],
    ['default_tgs_enctypes', 'kafka'],
  ]) {
    await t.test(`the client offers only the types in ${list}`, async () => {
      const withTypes = async (types: string) =>
        authenticate(await logIn(realm, 'pre-authenticated', `${list} = ${types}`), service);
      assert.equal(await withTypes('aes128-sha2 rc4-hmac aes128-cts'), 'pre-authenticated');
      await assert.rejects(
        withTypes('aes128-sha2'),
        new RegExp(`Kerberos error 14.* service ${rejected}/.* types aes128-cts-hmac-sha256-128\\)`),
      );
    });
  }

  await t.test('the client fails if krb5.conf allows none of its keys', async () => {
    const client = await logIn(realm, 'alice', 'permitted_enctypes = aes256-sha2');
    await assert.rejects(authenticate(client, service), /no key of alice@TEST.LOCAL .*permitted_enctypes/);
  });

  await t.test('the service rejects a session key whose type is not in its permitted_enctypes', async () => {
    const strict = await logIn(realm, 'kafka/localhost', 'permitted_enctypes = aes256-cts');
    assert.equal(await authenticate(await logIn(realm, 'alice'), strict), 'alice');
    assert.equal(
      await authenticate(await logIn(realm, 'alice', 'default_tgs_enctypes = aes128-cts'), strict),
      undefined,
    );
  });
});

test("Kafka's MiniKdc, which does not accept the strongest key that it has issued", async (t) => {
  const jvm = await requireKafkaJvm(t);
  const software = await requireThirdParty(t, 'minikdc');
  if (jvm === undefined || software === undefined) return;
  const directory = await scratchDirectory(t);
  const realm = { configFile: join(directory, 'krb5.conf'), keytab: () => join(directory, 'keytab') };
  const config = await writeProperties(join(directory, 'kdc.properties'), { 'kdc.bind.address': '127.0.0.1' });
  const kdc = new ProgramProcess(
    t,
    jvm.bin('kafka-run-class'),
    ['org.apache.kafka.security.minikdc.MiniKdc', directory, config, realm.keytab(), 'alice', 'kafka/localhost'],
    {
      ...process.env,
      CLASSPATH: software.miniKdc,
      KAFKA_OPTS: '--add-exports java.security.jgss/sun.security.krb5=ALL-UNNAMED',
    },
  );
  await kdc.until(async () => kdc.output.includes('MiniKdc Running'), 'the KDC runs');

  // The KDC's own krb5.conf names the one type that it accepts. It computes a wrong checksum for a TGS-REQ that offers
  // the types with SHA-2, which it does not know.
  for (const setting of ['', 'default_tkt_enctypes = aes\n default_tgs_enctypes = aes256-cts aes128-cts']) {
    assert.equal(
      await authenticate(await logIn(realm, 'alice', setting), await logIn(realm, 'kafka/localhost')),
      'alice',
    );
  }
  await kdc.kill();
});
