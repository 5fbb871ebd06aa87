import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startBroker } from '@skarab/testing';
import { KEEPS_DESCRIPTIONS, startShop } from '../../../../tests/harness/streams/shop.ts';
import type { GroupDetails, GroupTopology } from '../src/api/groups.ts';
import { startConsole, Visitor } from './visitor.ts';

const topics = ['orders', 'rates', 'totals'];

test('shows the assignor of a streams group, and its processors in the order of the flow', async () => {
  await using broker = await startBroker({ topics, config: KEEPS_DESCRIPTIONS });
  await using _shop = await startShop(broker.bootstrapServers);
  await using server = await startConsole(broker.bootstrapServers);
  const visitor = new Visitor(server);
  assert.equal((await visitor.get<GroupDetails>('groups/shop')).assignor, 'sticky');
  await visitor.until<GroupTopology>('groups/shop/topology', ({ parts, missingReason }) => {
    assert.equal(missingReason, undefined);
    assert.deepEqual(
      parts.map(({ title, nodes }) => [title, ...nodes.map(({ type }) => type)]),
      [
        ['Subtopology 0', 'source', 'processor', 'processor', 'processor', 'sink'],
        ['Global store rates', 'source', 'processor'],
      ],
    );
  });
});

test('shows the topics of a streams group whose processors are not known, and says why', async () => {
  await using broker = await startBroker({ topics });
  await using _shop = await startShop(broker.bootstrapServers);
  await using server = await startConsole(broker.bootstrapServers);
  const { parts, missingReason } = await new Visitor(server).get<GroupTopology>('groups/shop/topology');
  assert.deepEqual(parts, [
    { title: 'Subtopology 0', inputs: ['orders'], internalTopics: ['shop-counts-changelog'], nodes: [] },
  ]);
  assert.match(missingReason!, /description\.plugin\.class/);
});
