import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { BrokerConfig } from '@skarab/config';
import { nodeProperties } from '../commands/node-options.ts';
import { checkLeftOutNodes } from './left-out-nodes.ts';

test('refuses to leave out a node with partitions on any disk, and warns of an empty one', (t) => {
  const root = mkdtempSync(join(tmpdir(), 'skarab-host-'));
  t.after(() => rmSync(root, { recursive: true }));
  const paths = ['b/nodes/10001/orders-0', 'a/nodes/20001/__cluster_metadata-0', 'a/nodes/20001/old-0.12ab-delete'];
  for (const path of paths) mkdirSync(join(root, path), { recursive: true });
  const config = BrokerConfig.fromProperties(nodeProperties({ 'log-dir': `${root}/a,${root}/b`, set: [] }));
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (_fields: unknown, text: string) => void warnings.push(text) };
  assert.throws(
    () => checkLeftOutNodes(config, 1, logger),
    /node 10001 has partitions in .*b.nodes.10001.* --nodes 2 /,
  );
  checkLeftOutNodes(config, 3, logger);
  assert.equal(warnings.length, 0);
  checkLeftOutNodes(config, 2, logger);
  assert.match(warnings.join('\n'), /^node 20001 no longer runs: .* unregister --id 20001[^\n]*$/);
});
