import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { BrokerConfig } from '@skarab/config';
import { encodeMetaProperties } from '@skarab/log';
import { MemoryStorage } from '@skarab/storage';
import { identifyDirectories } from './node-identity.ts';

/** Returns whether broker 10001 counts as a replacement if its only directory has just been formatted. */
async function isNewIn(directory: string): Promise<boolean> {
  const storage = new MemoryStorage();
  storage.makeDirectory(directory);
  const meta = { version: 1, clusterId: 'c', nodeId: 10_001, directoryId: null } as const;
  storage.replaceFile(`${directory}/meta.properties`, encodeMetaProperties(meta, 'now'));
  const properties = {
    'node.id': '10001',
    'process.roles': 'broker',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.bootstrap.servers': 'localhost:9093',
    'log.dirs': directory,
  };
  const config = BrokerConfig.fromProperties(new Map(Object.entries(properties)));
  const environment = { storage, clock: new ManualClock(0), random: seededRandom(1) };
  return (await identifyDirectories(environment, config)).hasAllDisks;
}

test('takes a node for a replacement only if an operator has formatted it, and not the launcher of its host', async () => {
  assert.deepEqual([await isNewIn('/data'), await isNewIn('/data/nodes/10001')], [true, false]);
});
