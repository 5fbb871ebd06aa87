import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { BrokerConfig } from '@skarab/config';
import { LoginContexts } from './login-contexts.ts';

const configOf = (properties: Record<string, string>): BrokerConfig =>
  BrokerConfig.fromProperties(
    new Map(
      Object.entries({
        'process.roles': 'broker',
        'node.id': '1',
        'controller.listener.names': 'CONTROLLER',
        'controller.quorum.bootstrap.servers': 'localhost:9093',
        ...properties,
      }),
    ),
  );

function loginsWith(t: TestContext, text: string): LoginContexts {
  const directory = mkdtempSync(join(tmpdir(), 'jaas-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'jaas.conf');
  writeFileSync(file, text);
  return new LoginContexts(new Map([['java.security.auth.login.config', file]]));
}

const namesOf = (logins: LoginContexts, config: BrokerConfig, listener: string): string[] =>
  logins.modulesOf(config, listener, 'PLAIN').map(({ name }) => name);

test('prefers the configuration to the listener’s context of the file, and that to the common one', (t) => {
  const logins = loginsWith(t, 'KafkaServer { Common required; }; external.KafkaServer { External required; };');
  const config = configOf({ 'listener.name.internal.plain.sasl.jaas.config': 'Internal required;' });
  assert.deepEqual(
    ['INTERNAL', 'EXTERNAL', 'OTHER'].map((listener) => namesOf(logins, config, listener)),
    [['Internal'], ['External'], ['Common']],
  );
});

test('ignores a login module without the mechanism in its name', () => {
  const config = configOf({ 'listener.name.x.sasl.jaas.config': 'A required;', 'sasl.jaas.config': 'B required;' });
  assert.throws(() => namesOf(new LoginContexts(), config, 'X'), {
    message:
      "Could not find a 'KafkaServer' or 'x.KafkaServer' entry in the JAAS configuration. System property 'java.security.auth.login.config' is not set",
  });
});

test('does not repeat a malformed configuration, which contains passwords, in the error', () => {
  const config = configOf({ 'listener.name.x.plain.sasl.jaas.config': 'A required user_a="secret"' });
  assert.throws(() => namesOf(new LoginContexts(), config, 'X'), {
    code: 'CONFIG',
    message: 'listener.name.x.plain.sasl.jaas.config: JAAS config entry not terminated by semi-colon',
  });
});

test('finds the module of a mechanism in a context with several', (t) => {
  const logins = loginsWith(
    t,
    'KafkaServer { a.Krb5LoginModule required; b.PlainLoginModule required; b.ScramLoginModule required; };',
  );
  const config = configOf({});
  const names = ['PLAIN', 'SCRAM-SHA-512', 'GSSAPI', 'OAUTHBEARER'].map(
    (name) => logins.moduleOf(config, 'X', name)?.name,
  );
  assert.deepEqual(names, ['b.PlainLoginModule', 'b.ScramLoginModule', 'a.Krb5LoginModule', undefined]);
});

test('rejects login modules that only a JVM can load', () => {
  const config = configOf({ 'listener.name.x.plain.sasl.jaas.config': 'com.example.OurLoginModule required;' });
  assert.throws(() => new LoginContexts().moduleOf(config, 'X', 'PLAIN'), {
    code: 'CONFIG',
    message: /^No LoginModule found for com\.example\.OurLoginModule/,
  });
});
