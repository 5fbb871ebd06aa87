import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseJaasConfig, parseJaasFile } from './jaas.ts';

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule';

test('reads the class and the options of a login module', () => {
  const text = `${PLAIN} required // the broker's own user
    username="admin" password='a "b"' /* clients */ user_alice="q\\"\\\\\\t\\101;" debug=true;`;
  assert.deepEqual(parseJaasConfig(text), {
    name: PLAIN,
    options: new Map([
      ['username', 'admin'],
      ['password', 'a "b"'],
      ['user_alice', 'q"\\\tA;'],
      ['debug', 'true'],
    ]),
  });
});

for (const [text, message] of [
  ['', 'Login module not specified in JAAS config'],
  [PLAIN, 'Login module control flag not specified in JAAS config'],
  [`${PLAIN} = a;`, 'Login module control flag is not available in the JAAS config'],
  [`${PLAIN} needed a="b";`, "Invalid login module control flag 'needed' in JAAS config"],
  [`${PLAIN} required username;`, "Value not specified for key 'username' in JAAS config"],
  [`${PLAIN} required username=5;`, "Value not specified for key 'username' in JAAS config"],
  [`${PLAIN} required username=a`, 'JAAS config entry not terminated by semi-colon'],
  ['A required; B required;', 'JAAS config property contains 2 login modules, should be 1 module'],
] as const) {
  test(`rejects ${JSON.stringify(text)} with Kafka's text`, () =>
    assert.throws(() => parseJaasConfig(text), { message }));
}

test('does not quote the rest of a password that has an unescaped quote', () => {
  assert.throws(() => parseJaasConfig(`${PLAIN} required password="ab"rest";`), /key '\[hidden\]'/);
});

test('reads the login contexts of a file', () => {
  const contexts = parseJaasFile(`
    KafkaServer { ${PLAIN} required user_a="1"; Other optional user_a="2" x=y; };
    external.KafkaServer { Other required; };`);
  assert.deepEqual([...contexts.keys()], ['KafkaServer', 'external.KafkaServer']);
  assert.deepEqual(contexts.get('KafkaServer'), [
    { name: PLAIN, options: new Map([['user_a', '1']]) },
    {
      name: 'Other',
      options: new Map([
        ['user_a', '2'],
        ['x', 'y'],
      ]),
    },
  ]);
});

test('rejects a file with an unfinished login context', () => {
  assert.throws(() => parseJaasFile('KafkaServer { A required; }'), {
    message: 'Configuration Error: expected [;], found [end of file]',
  });
});
