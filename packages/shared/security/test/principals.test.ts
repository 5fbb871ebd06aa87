/**
 * Compares the names of certificates' subjects, and what they are mapped to, with the JVM.
 */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { ConfigError } from '@skarab/base';
import { recordedOutput } from '../../../../tests/harness/recordings.ts';
import { readDer } from '../src/core/der/reader.ts';
import { formatName } from '../src/tls/distinguished-name.ts';
import { parsePrincipalMapper } from '../src/tls/principal-mapper.ts';

/** Returns one line of the oracle's output per line of input; undefined if the test is skipped. */
function askJvm(t: TestContext, lines: readonly string[]): Promise<string[]> {
  return recordedOutput(t, new URL('PrincipalOracle.java', import.meta.url), lines.map((line) => `${line}\n`).join(''));
}

test('writes subjects like X500Principal', async (t) => {
  const names = [
    'CN=alice, OU=Payments, O=Example, L=Berlin, ST=Berlin, C=DE',
    'CN=alice+OU=x, O=Example',
    'OU=x+CN=alice, O=Example',
    'CN="a,b+c=d<e>f;g#h\\"i\\\\j"',
    'CN="  two spaces  "',
    'CN="#start"',
    'CN="a b  c"',
    'CN=Zoë Müller 日本, O=Ünï',
    'UID=u1, DC=example, DC=com',
    'EMAILADDRESS=a@example.com, CN=mail',
    'SERIALNUMBER=12, T=Dr, GIVENNAME=A, SURNAME=B, CN=person',
    'STREET=High Street 1, CN=s',
    '1.2.3.4=#0c0161, CN=oid',
    'CN=""',
  ];

  const answers = await askJvm(
    t,
    names.map((name) => `name ${name}`),
  );
  for (const answer of answers) {
    const [encoded = '', expected] = answer.split('\t');
    assert.equal(formatName(readDer(Buffer.from(encoded, 'hex'))), expected);
  }
});

test('maps subjects like Kafka', async (t) => {
  const name = 'CN=alice,OU=ServiceUsers,O=Example,C=de';

  const rules = [
    'DEFAULT',
    '',
    ' DEFAULT ',
    'default',
    'DEFAULT/L',
    'RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/',
    'RULE:^CN=(.*?),OU=ServiceUsers.*$/$1',
    'RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/L/U',
    'RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/LU',
    'RULE:^CN=(.*?),OU=ServiceUsers.*$/L/U',
    'rule:^CN=(.*?),OU=ServiceUsers.*$/$1/L',
    'RULE:^CN=(.*?),OU=(.*?),O=(.*?),C=(.*?)$/$1@$2/U',
    'RULE:^CN=(.*?),OU=(.*?),O=(.*?),C=(.*?)$/$1@$4$5$12/L',
    'RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/U , DEFAULT',
    'RULE:^CN=bob,.*$/b/, RULE:^CN=(al.*?),.*$/\\$1-\\x$1/,DEFAULT',
    'RULE:^CN=bob,.*$/b/',
    'RULE:alice/x/,DEFAULT',
    'RULE:.*/x/',
    'RULE:(?i)^cn=([^\\@\\-,]+),.*$/$1/',
    'RULE:^CN=(?<user>\\p{Lower}++),\\QOU=\\E.*$/$\u007buser}/',
    'RULE:CN=(.*)/a\\/b$0/',
    'RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/L, , DEFAULT',
    'RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/L DEFAULT',
    'RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/L,DEFAULT,',
    'RULE:(a/$1/',
  ];

  const answers = await askJvm(
    t,
    rules.map((rule) => `map ${rule}\t${name}`),
  );

  const ours = rules.map((rule) => {
    try {
      const mapped = parsePrincipalMapper(rule)(name);
      return mapped === undefined ? 'none' : `=${mapped}`;
    } catch (error) {
      assert.ok(error instanceof ConfigError);
      return 'invalid';
    }
  });
  assert.deepEqual(
    Object.fromEntries(rules.map((rule, i) => [rule, ours[i]])),
    Object.fromEntries(rules.map((rule, i) => [rule, answers[i]])),
  );
});
