/** The properties of Java's clients and their defaults, compared with ours. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Kafka } from '@skarab/client';
import type { SettingTable } from '@skarab/config/settings';
import { recordedOutput } from '../../../../tests/harness/recordings.ts';
import { connectionSettings } from '../src/settings/connection-settings.ts';
import { consumerSettings } from '../src/settings/consumer-settings.ts';
import { producerSettings } from '../src/settings/producer-settings.ts';

const TABLES: readonly SettingTable[] = [connectionSettings, producerSettings, consumerSettings];
/** Defaults that differ on purpose. Java's clients fail at once if no bootstrap server resolves; ours retry. */
const OWN_DEFAULTS = new Set(['bootstrap.resolve.timeout.ms', 'client.id', 'group.protocol']);

test('every property of Java clients is known, with the same default', async (t) => {
  const configs = await recordedOutput(t, new URL('java/ClientConfigs.java', import.meta.url));
  assert.ok(configs.length > 100);
  const settings = new Map(TABLES.flatMap((table) => Object.values(table)).map((one) => [one.kafkaName, one]));
  for (const [name = '', value = ''] of configs.map((line) => line.split('\t'))) {
    // The file of an application contains no property without a value.
    if (value !== '') Kafka.fromProperties({ 'bootstrap.servers': 'localhost:9092', [name]: value });
    const setting = settings.get(name);
    if (setting === undefined || OWN_DEFAULTS.has(name)) continue;
    assert.deepEqual(value === '' ? (setting.fallback ?? '') : setting.parse(value), setting.fallback ?? '', name);
  }
});
