import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { clientSecurity } from '@skarab/connections/client-security';

const properties = new Map(Object.entries({ 'security.protocol': 'SASL_PLAINTEXT', 'sasl.mechanism': 'PLAIN' }));

test('takes the login module from the JAAS file of KAFKA_OPTS unless the properties have one', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'jaas-'));
  const before = process.env['KAFKA_OPTS'];
  t.after(() => {
    rmSync(directory, { recursive: true });
    if (before === undefined) delete process.env['KAFKA_OPTS'];
    else process.env['KAFKA_OPTS'] = before;
  });

  delete process.env['KAFKA_OPTS'];
  assert.throws(() => clientSecurity(properties), {
    message:
      "Could not find a 'KafkaClient' entry in the JAAS configuration. System property 'java.security.auth.login.config' is not set",
  });

  const file = join(directory, 'jaas.conf');
  writeFileSync(file, 'KafkaClient { org.x.PlainLoginModule required username="a" password="b"; };');
  for (const location of [file, `=${file}`, `file:${file}`]) {
    process.env['KAFKA_OPTS'] = `-Djava.security.auth.login.config=${location}`;
    assert.equal(clientSecurity(properties).sasl?.mechanism, 'PLAIN');
  }

  const own = new Map([...properties, ['sasl.jaas.config', 'org.x.PlainLoginModule required username="a";']]);
  assert.throws(() => clientSecurity(own), /must set username="…" and password="…"/);
});
