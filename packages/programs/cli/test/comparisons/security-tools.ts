import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { compareTool } from './compare-tool.ts';

const LOGIN_MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule';

const acls = (options: string): string => `kafka-acls ${options} --command-config CONFIG`;
const tokens = (options: string): string => `kafka-delegation-tokens ${options} --command-config CONFIG`;

const calls: readonly string[] = [
  'kafka-acls',
  'kafka-acls --help',
  acls('--list --add'),
  acls('--list --producer'),
  acls('--add --principal User:alice --topic orders'),
  acls('--add --producer --allow-principal User:alice'),
  acls('--add --idempotent --allow-principal User:alice --topic orders'),
  acls('--add --consumer --allow-principal User:alice --topic orders'),
  acls('--add --allow-principal User:alice'),
  acls('--add --topic orders'),
  acls('--add --allow-principal alice --topic orders'),
  acls('--add --allow-principal User:alice --topic orders --resource-pattern-type match'),
  acls('--add --allow-principal User:alice --topic orders --resource-pattern-type nope'),
  acls('--add --allow-principal User:alice --topic orders --operation CreateTokens'),
  acls('--add --allow-principal User:alice --topic orders --operation nope'),
  acls('--add --allow-principal User:alice --topic orders --operation Read --operation describeconfigs'),
  acls('--add --allow-principal User:alice --topic orders --operation Read'),
  acls('--add --allow-principal User:* --deny-principal User:bob --deny-host 10.0.0.1 --deny-host 10.0.0.2 --cluster'),
  acls('--add --deny-principal User:bob --deny-host 10.0.0.0/8 --topic ranges'),
  acls('--add --deny-principal User:bob --deny-host 10.0.0.0/33 --topic ranges'),
  acls(
    '--add --allow-principal User:carol --producer --consumer --idempotent --topic orders --group g --transactional-id x',
  ),
  acls('--add --allow-principal User:carol --group team- --resource-pattern-type prefixed'),
  acls('--add --allow-principal User:carol --user-principal bob --operation CreateTokens --delegation-token t'),
  acls('--add --allow-principal User:carol --user-principal bob --operation CreateTokens'),
  acls('--list'),
  acls('--list --bootstrap-controller CONTROLLER'),
  acls('--list --topic orders --group g'),
  acls('--list --group team-a --resource-pattern-type match'),
  acls('--list --principal User:alice --principal User:bob'),
  acls('--remove --force --topic orders --allow-principal User:alice --operation Read'),
  acls('--remove --force --group team- --resource-pattern-type prefixed'),
  acls('--remove --force'),
  acls('--list'),

  'kafka-delegation-tokens',
  'kafka-delegation-tokens --create',
  tokens('--create --renew'),
  tokens('--create'),
  tokens('--renew --renew-time-period 5'),
  tokens('--create --max-life-time-period 5 --hmac a'),
  tokens('--create --max-life-time-period -1 --renewer-principal bob'),
  tokens('--create --max-life-time-period -1 --renewer-principal User:bob --renewer-principal User:carol'),
  tokens('--create --max-life-time-period 3600000 --owner-principal User:alice'),
  tokens('--describe --owner-principal User:alice'),
  tokens('--renew --hmac abcd --renew-time-period -1'),
  tokens('--expire --hmac abcd --expiry-time-period -1'),
];

test('tools for ACLs and delegation tokens print what the JVM’s print', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'security-tools-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const config = join(directory, 'client.properties');
  writeFileSync(
    config,
    `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${LOGIN_MODULE} required username="admin" password="secret";\n`,
  );

  return compareTool(t, {
    calls: calls.map((call) => call.replace('CONFIG', config)),
    clientConfig: config,
    options: {
      topics: ['orders'],
      config: {
        'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
        'sasl.enabled.mechanisms': 'PLAIN',
        'sasl.mechanism.controller.protocol': 'PLAIN',
        'sasl.mechanism.inter.broker.protocol': 'PLAIN',
        'listener.name.plaintext.plain.sasl.jaas.config': `${LOGIN_MODULE} required username="admin" password="secret" user_admin="secret";`,
        'listener.name.controller.plain.sasl.jaas.config': `${LOGIN_MODULE} required username="admin" password="secret" user_admin="secret";`,
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:admin',
        'delegation.token.secret.key': 'secret',
      },
    },
    essence: (text) =>
      text
        .replace(/(?<=^ID )\S+==/gm, 'HMAC')
        .replace(/^ \t/gm, '\t')
        .replace(/\d{4}-\d\d-\d\dT\d\d:\d\d/g, 'TIME')
        .replace(/127\.0\.0\.1:\d+/g, 'ADDRESS')
        .replace(/(?<=only supports operations \[).*/g, (names) => names.replace(']', '').split(', ').sort().join())
        .split('\n')
        .map((line) => line.trimEnd())
        .sort()
        .join('\n'),
  });
});
