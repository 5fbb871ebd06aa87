import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { Krb5Conf } from './krb5-conf.ts';

test('reads the default realm and the KDCs of a realm', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'krb5-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'krb5.conf');
  mkdirSync(join(directory, 'more'));
  writeFileSync(join(directory, 'more', 'default'), '[libdefaults]\n default_realm = A.COM\n');
  writeFileSync(join(directory, 'more', 'default~'), '[libdefaults]\n default_realm = OLD.COM\n');

  writeFileSync(
    file,
    `includedir ${directory}/more
include ${file}
[realms]
 B.COM = { kdc = other }
 A.COM = {
  kdc = one.a.com
  # kdc = old.a.com
  kdc = two.a.com:1088
  admin_server = one.a.com
 }
[domain_realm]
 one.b.com = A.COM
 .b.com = B.COM
 c.com = C.COM
[capaths]
 other.com = C.COM`,
  );

  const conf = new Krb5Conf(new Map([['java.security.krb5.conf', file]]));
  assert.equal(conf.defaultRealm, 'A.COM');
  assert.deepEqual(await conf.kdcsOf('A.COM'), [
    { host: 'one.a.com', port: 88 },
    { host: 'two.a.com', port: 1088 },
  ]);

  const realms = ['ONE.b.com', 'two.b.com', 'x.two.b.com', 'b.com', 'x.c.com', 'other.com'].map((host) =>
    conf.realmOf(host),
  );
  assert.deepEqual(realms, ['A.COM', 'B.COM', 'B.COM', undefined, 'C.COM', undefined]);

  const properties = { 'java.security.krb5.realm': 'C.COM', 'java.security.krb5.kdc': 'one:two' };
  const kdcs = await new Krb5Conf(new Map(Object.entries(properties))).kdcsOf('C.COM');
  assert.deepEqual(
    kdcs.map(({ host }) => host),
    ['one', 'two'],
  );

  const missing = new Map([['java.security.krb5.conf', join(directory, 'missing')]]);
  assert.equal(new Krb5Conf(missing).defaultRealm, '');
});
