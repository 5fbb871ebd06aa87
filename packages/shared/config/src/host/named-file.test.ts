import assert from 'node:assert/strict';
import { test } from 'node:test';
import { configuredProviders } from '../config-variables.ts';
import { kafkaProviders } from './kafka-providers.ts';
import { readNamedFile } from './named-file.ts';

test('refuses a device, also in a placeholder, because reading one may never end', () => {
  assert.throws(() => readNamedFile('/dev/null'), /must be a regular file/);
  const properties = new Map([
    ['config.providers', 'file'],
    ['config.providers.file.class', 'org.apache.kafka.common.config.provider.FileConfigProvider'],
  ]);
  const provider = configuredProviders(properties, kafkaProviders({})).get('file')!;
  assert.throws(() => provider.get('/dev/null', 'key'), /Could not read properties/);
});
