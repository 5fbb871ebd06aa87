import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BrokerConfig, ConfigResourceType, DynamicBrokerConfig } from '@skarab/config';
import type { MetadataImage } from '@skarab/metadata';
import { shareGroupSettings } from './share-group-settings.ts';

test('a group reads only committed records if it is configured so, and others by the configuration of the broker', () => {
  const node = {
    'process.roles': 'broker,controller',
    'node.id': '1',
    listeners: 'PLAINTEXT://:9092,CONTROLLER://:9093',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': '1@localhost:9093',
    'group.share.delivery.count.limit': '7',
  };
  const overrides = new Map([['share.isolation.level', 'read_committed']]);

  const configs = {
    get: (type: number, name: string) =>
      type === ConfigResourceType.GROUP && name === 'strict' ? overrides : new Map<string, string>(),
  };
  const image = { configs, features: { finalizedVersions: new Map() } } as unknown as MetadataImage;
  const settingsOf = shareGroupSettings(
    new DynamicBrokerConfig(BrokerConfig.fromProperties(new Map(Object.entries(node)))),
    () => image,
  );

  assert.deepEqual(
    ['strict', 'other'].map((group) => [settingsOf(group).isReadCommitted, settingsOf(group).deliveryCountLimit]),
    [
      [true, 7],
      [false, 7],
    ],
  );
});
