/** A host with two nodes (`--nodes 2`) whose disks are added, unmounted and dead. */
import assert from 'node:assert/strict';
import { appendFileSync, existsSync, mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ProcessCluster } from '../harness/cluster/process-cluster.ts';
import { runProgram } from '../harness/kafka-jvm/jvm.ts';
import { scratchDirectory, skarab } from '../harness/raw-client/brokers.ts';

test('formats the further node on a new disk, but never on a disk that is not mounted', async (t) => {
  const disk = join(await scratchDirectory(t), 'disk');
  await using cluster = await ProcessCluster.start({
    nodes: [{ id: 1, roles: 'broker,controller', distribution: skarab, hasSecondNode: true }],
  });
  const host = cluster.node(1);
  await host.stop();

  appendFileSync(host.propertiesFile, `\nlog.dirs=${host.dataDir},${disk}\n`);
  mkdirSync(disk);
  assert.equal(await host.launch().started, false);
  assert.deepEqual(readdirSync(disk), []);

  const format = ['format', '-t', '5L6g3nShT-eMCtK--X86sw', '-c', host.propertiesFile, '--ignore-formatted'];
  assert.equal((await runProgram(skarab.bin('kafka-storage'), format, {})).code, 0);
  await host.start();
  assert.ok(existsSync(join(disk, 'nodes/10001/meta.properties')));
  await host.stop();

  // Every call below a file fails, as on a dead disk.
  renameSync(disk, `${disk}.dead`);
  writeFileSync(disk, '');
  await host.start();
});
