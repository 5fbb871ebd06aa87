/** The procedures of the manual on a real node: after the loss of directories, and after the restore of a backup. */
import assert from 'node:assert/strict';
import { cpSync, existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ProcessCluster } from '../../../../tests/harness/cluster/process-cluster.ts';
import { skarab } from '../../../../tests/harness/raw-client/brokers.ts';
import { connect, newBucket, TIERED, TOPIC } from './tiered-stage.ts';

test('serves the same records at the same offsets after the loss of the metadata topic, and of a sole replica', async (t) => {
  const bucket = newBucket(t);
  const [cache, logDirs] = [join(bucket.directory, 'cache'), ['a', 'b'].map((name) => join(bucket.directory, name))];
  const properties = {
    ...bucket.config,
    'log.dirs': logDirs.join(','),
    'rsm.config.fetch.chunk.cache.class': 'io.aiven.kafka.tieredstorage.fetch.cache.DiskChunkCache',
    'rsm.config.fetch.chunk.cache.path': cache,
    'rsm.config.fetch.chunk.cache.size': String(1 << 20),
  };

  const cluster = await ProcessCluster.start({
    nodes: [{ id: 1, roles: 'broker,controller', distribution: skarab }],
    properties,
  });
  bucket.closers.push(() => cluster.end());

  const lose = async (...topics: string[]): Promise<void> => {
    await cluster.node(1).stop();
    for (const logDir of logDirs)
      for (const name of readdirSync(logDir))
        if (topics.some((topic) => name.startsWith(topic))) rmSync(join(logDir, name), { recursive: true });
    await cluster.node(1).start();
  };

  const clients = await connect(bucket, cluster.bootstrapServers);
  await clients.admin.createTopics({ name: TOPIC, configs: TIERED });
  await clients.produce(['a', 'b', 'c']);
  await clients.untilRemote(2);
  assert.ok(existsSync(join(cache, 'skarab-chunks')));

  await lose('__remote_log_metadata');
  await clients.produce(['d']);
  const audit = await clients.run('verify-storage', '--delete-orphans');
  assert.deepEqual(
    [audit.code, /0 orphaned, 6 unlisted/.test(audit.stdout), await clients.offset('earliest')],
    [1, true, 0],
  );
  assert.equal((await clients.run('rebuild-tiered')).code, 0);
  assert.deepEqual(await clients.consume(3), ['0 a', '1 b', '2 c', '3 d']);
  await clients.untilRemote(3);

  await lose('__remote_log_metadata', TOPIC);
  assert.match((await clients.run('rebuild-tiered')).stdout, /partition 0: offsets 0 to 2 in 3 segments, 3 added/);
  assert.deepEqual(await clients.produce(['e', 'f']), [3, 4]);
  await clients.untilRemote(4);
  assert.deepEqual(await clients.consume(4), ['0 a', '1 b', '2 c', '3 e', '4 f']);
  assert.equal((await clients.run('verify-storage')).code, 0);
});

test('continues after the store when a whole node is restored from a backup, with no step but the rebuild', async (t) => {
  const bucket = newBucket(t);
  const [logDir, backup] = [join(bucket.directory, 'logs'), join(bucket.directory, 'backup')];
  const cluster = await ProcessCluster.start({
    nodes: [{ id: 1, roles: 'broker,controller', distribution: skarab }],
    properties: { ...bucket.config, 'log.dirs': logDir },
  });
  bucket.closers.push(() => cluster.end());

  const restart = async (whileDown = (): void => {}): Promise<void> => {
    await cluster.node(1).stop();
    whileDown();
    await cluster.node(1).start();
  };

  const clients = await connect(bucket, cluster.bootstrapServers);
  await clients.admin.createTopics({ name: TOPIC, configs: TIERED });
  await clients.produce(['a', 'b']);
  await clients.untilRemote(1);
  await restart(() => cpSync(logDir, backup, { recursive: true }));
  await clients.produce(['c']);

  // The store gets records of leader epochs that the backup has never seen.
  await restart();
  await restart();
  await clients.produce(['d', 'not copied']);
  await clients.untilRemote(4);
  await clients.close();

  await restart(() => {
    rmSync(logDir, { recursive: true });
    cpSync(backup, logDir, { recursive: true });
  });
  const restored = await connect(bucket, cluster.bootstrapServers);
  const produced = restored.produce(['e', 'f']);
  const { code, stdout } = await restored.run('rebuild-tiered');
  assert.deepEqual([code, /offsets 0 to 3 in 4 segments, 3 added/.test(stdout), await produced], [0, true, [4, 5]]);
  await restored.untilRemote(5);
  assert.deepEqual(await restored.consume(5), ['0 a', '1 b', '2 c', '3 d', '4 e', '5 f']);
  assert.equal((await restored.run('verify-storage')).code, 0);
});
