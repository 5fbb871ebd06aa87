import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { readClientProperties } from './client-properties.ts';

test('passwords can come from configuration providers', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'client-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'client.properties');
  writeFileSync(join(directory, 'password'), 'secret');
  const provider = 'config.providers.d.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider';
  writeFileSync(file, `config.providers=d\n${provider}\nssl.key.password=$\{d:${directory}:password}\n`);
  assert.equal(readClientProperties(file).get('ssl.key.password'), 'secret');
});
