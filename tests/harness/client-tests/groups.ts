/**
 * Configures groups. JVM Kafka reports a new configuration just before it applies it, so create the group's topic
 * afterwards.
 */
import assert from 'node:assert/strict';
import { Kafka } from '@skarab/client';
import { eventually } from '../eventually.ts';
import type { AnyBroker } from './any-broker.ts';

export async function configureGroup(
  { bootstrapServers }: AnyBroker,
  name: string,
  set: Readonly<Record<string, string>>,
): Promise<void> {
  await using admin = new Kafka({ bootstrapServers }).admin();
  await admin.alterConfigs({ type: 'GROUP', name, set });
  await eventually(async () => {
    const { configs } = await admin.describeConfigs({ type: 'GROUP', name });
    assert.partialDeepStrictEqual(Object.fromEntries(configs.map((config) => [config.name, config.value])), set);
  });
}
