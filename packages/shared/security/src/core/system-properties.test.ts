import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemProperties } from './system-properties.ts';

test('reads the definitions in KAFKA_OPTS and ignores other options of the JVM', () => {
  const env = { KAFKA_OPTS: ' -Xmx1g -Djava.security.auth.login.config=/etc/jaas.conf  -Dflag -Da=b=c' };
  assert.deepEqual(
    [...systemProperties(env)],
    [
      ['java.security.auth.login.config', '/etc/jaas.conf'],
      ['flag', ''],
      ['a', 'b=c'],
    ],
  );
  assert.equal(systemProperties({}).size, 0);
});
