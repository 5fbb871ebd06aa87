/** Nodes that restart while a disk is missing, dead, or not the one that they had. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Admin } from '../src/clients/admin.ts';
import { Producer } from '../src/clients/producer.ts';
import { untilRecovered } from '../src/cluster/recovery.ts';
import type { SimNode } from '../src/cluster/sim-node.ts';
import { Simulation } from '../src/cluster/simulation.ts';
import { registrations } from '../src/scenarios/victims.ts';
import { FIRST_CLIENT, RECOVERY_MS } from '../src/workloads/workload.ts';
import { takeSnapshot } from '../src/world/volume-snapshot.ts';

const TOPIC = 'orders';

/** Starts a cluster whose nodes have the records of one partition in `/more`, and their metadata log in `/data`. */
async function filledCluster(t: TestContext, nodes: number, properties: Record<string, string> = {}, voters = nodes) {
  const simulation = await Simulation.start({
    seed: 1,
    nodes,
    voters,
    properties: { 'log.dirs': '/data,/more', ...properties },
  });
  t.after(() => simulation.close());
  for (const { kafka } of simulation.nodes)
    kafka!.broker!.logs.directories.prefer({ topic: TOPIC, partition: 0 }, '/more');

  const admin = new Admin(simulation, FIRST_CLIENT);
  const run = <Result>(work: Promise<Result>) => simulation.run('a step of the test', work, 2 * RECOVERY_MS);
  await run(admin.createTopic(TOPIC, { partitions: 1, replicationFactor: nodes }, {}));
  let lastClient = FIRST_CLIENT;
  const produce = async (): Promise<number> => {
    const producer = new Producer(simulation, ++lastClient, TOPIC, 0);
    producer.start();
    await simulation.pass(1000);
    await run(producer.stop());
    return producer.acknowledged.length;
  };
  const records = await produce();
  await simulation.pass(2000);

  const restart = async (node: SimNode, meanwhile: () => unknown): Promise<void> => {
    await run(node.stop());
    await meanwhile();
    const failures = simulation.failures.length;
    node.start();
    await simulation.until(
      'the start ends',
      () => node.isServing || simulation.failures.length > failures,
      RECOVERY_MS,
    );
    await simulation.pass(2000);
  };
  return { simulation, admin, run, restart, produce, node: simulation.node(1), records };
}

const endOn = ({ kafka }: SimNode): number | undefined => kafka?.broker?.replicas.get(TOPIC, 0)?.log.logEndOffset;

function unmount({ storage }: SimNode): void {
  storage.rename('/more', '/unmounted');
  storage.makeDirectory('/more');
}

function mount(node: SimNode): void {
  node.overrides = {};
  node.storage.delete('/more');
  node.storage.rename('/unmounted', '/more');
}

const editId = ({ storage }: SimNode, line: string): void => {
  const text = Buffer.from(storage.readFile('/more/meta.properties')!).toString();
  storage.replaceFile('/more/meta.properties', Buffer.from(text.replace(/^directory.id=.*$/m, line)));
};

const refusals: readonly (readonly [string, RegExp, (node: SimNode) => void])[] = [
  ['is not mounted', /No `meta.properties` found in \/more .* mount its disk/, unmount],
  [
    'is mounted twice',
    /Duplicate directory ID/,
    ({ storage }) => storage.replaceFile('/more/meta.properties', storage.readFile('/data/meta.properties')!),
  ],
  [
    'with the only metadata log is removed from log.dirs',
    /__cluster_metadata-0 is missing or empty, although this node is the only controller/,
    (node) => {
      node.overrides = { 'log.dirs': '/more', 'controller.quorum.voters': '1@127.0.0.1:9093' };
    },
  ],
  [
    'has damage in the middle of the only metadata log',
    /The metadata log ends at offset \d+, but it was committed up to/,
    ({ storage }) => {
      const file = storage.file('/data/__cluster_metadata-0/00000000000000000000.log');
      file.write([new Uint8Array(100)], file.size() >> 1);
    },
  ],
  [
    'has changed places with the one that holds the metadata log',
    /Found unexpected metadata location in data directory `\/data\/__cluster_metadata-0`/,
    (node) => {
      node.overrides = { 'log.dirs': '/more,/data' };
    },
  ],
];

for (const [what, message, change] of refusals) {
  test(`does not start if a disk ${what}`, async (t) => {
    const { simulation, node, restart } = await filledCluster(t, 1);
    simulation.mayFail = true;
    await restart(node, () => change(node));
    assert.match(String(simulation.failures[0]?.error), message);
  });
}

const failures: Readonly<Record<string, (node: SimNode) => void>> = {
  'cannot be read': ({ storage }) => storage.fail({ operation: 'read', path: '/more', errno: 'EIO' }),
  'has a damaged meta.properties': (node) => editId(node, 'directory.id=?'),
};

for (const [what, change] of Object.entries(failures)) {
  test(`starts without a disk that ${what}, and keeps its partitions offline`, async (t) => {
    const { node, restart } = await filledCluster(t, 1);
    await restart(node, () => change(node));
    assert.deepEqual([node.kafka!.broker!.logs.onlineDirectories(), endOn(node)], [['/data'], undefined]);
  });
}

test('gives an ID to a directory that was formatted without one', async (t) => {
  const { node, restart, records } = await filledCluster(t, 1);
  await restart(node, () => editId(node, ''));
  assert.deepEqual([node.kafka!.broker!.logs.directories.ids('online').length, endOn(node)], [2, records]);
});

const remedies: Readonly<Record<string, (node: SimNode) => unknown>> = {
  'a start script formats the mount point': (node) => node.format(),
  'the disk is removed from log.dirs': (node) => {
    node.overrides = { 'log.dirs': '/data' };
  },
};

for (const [what, remedy] of Object.entries(remedies)) {
  const withoutDisk = (node: SimNode) => () => {
    unmount(node);
    return remedy(node);
  };

  test(`keeps the last copy offline until its disk is back if ${what}`, async (t) => {
    const { simulation, node, restart, records } = await filledCluster(t, 1);
    await restart(node, withoutDisk(node));
    await restart(node, () => {});
    assert.deepEqual([node.isServing, endOn(node), registrations(simulation, TOPIC)[0]!.leader], [true, undefined, -1]);

    await restart(node, () => mount(node));
    assert.deepEqual([endOn(node), registrations(simulation, TOPIC)[0]!.leader], [records, 1]);
  });

  test(`starts the last copy empty once the topic accepts the loss if ${what}`, async (t) => {
    const { simulation, admin, run, node, restart } = await filledCluster(t, 1);
    await restart(node, withoutDisk(node));
    await run(admin.configureTopic(TOPIC, { 'unclean.leader.election.enable': 'true' }));
    await simulation.until('a leader', () => registrations(simulation, TOPIC)[0]!.leader === 1, 5000);
    assert.equal(endOn(node), 0);
  });

  test(`starts the last copy empty after an unclean election if ${what}`, async (t) => {
    const { simulation, admin, run, node, restart } = await filledCluster(t, 1);
    await restart(node, withoutDisk(node));
    await run(admin.electUncleanly(TOPIC, 0));
    await untilRecovered(simulation);
    assert.equal(endOn(node), 0);
  });

  test(`copies the records from another replica if ${what}`, async (t) => {
    const { node, restart, records } = await filledCluster(t, 3);
    await restart(node, withoutDisk(node));
    assert.equal(endOn(node), records);
  });
}

type FilledCluster = Awaited<ReturnType<typeof filledCluster>>;

/** Stops all nodes cleanly, node 1 last, and starts it first and with a damaged log. It is the only voter. */
async function restartAllWith({ simulation, run }: FilledCluster, damage: (node: SimNode) => void): Promise<void> {
  for (const node of simulation.nodes.toReversed()) await run(node.stop());
  damage(simulation.node(1));
  for (const node of simulation.nodes) {
    node.start();
    await simulation.pass(5000);
  }
}

/** Like `restartAllWith`, but node 1 first commits records that no other replica has. */
async function restartLastCopyWith(cluster: FilledCluster, damage: (node: SimNode) => void): Promise<void> {
  for (const follower of cluster.simulation.nodes.slice(1)) await cluster.run(follower.stop());
  await cluster.produce();
  await restartAllWith(cluster, damage);
}

const quarantinedOn = ({ kafka }: SimNode): number => kafka!.broker!.logs.quarantined().length;

const damages: Readonly<Record<string, (node: SimNode) => void>> = {
  removed: ({ storage }) => void storage.delete(`/more/${TOPIC}-0`),
  cut: ({ storage }) => {
    const segment = storage.list(`/more/${TOPIC}-0`).findLast(({ name }) => name.endsWith('.log'))!;
    const path = `/more/${TOPIC}-0/${segment.name}`;
    storage.file(path).truncate(storage.status(path)!.size - 10);
  },
};

for (const [what, damage] of Object.entries(damages)) {
  test(`does not elect a replica whose log was ${what} after a clean shutdown`, async (t) => {
    const cluster = await filledCluster(t, 3, { 'min.insync.replicas': '2' }, 1);
    await restartAllWith(cluster, damage);
    assert.deepEqual(cluster.simulation.nodes.map(endOn), Array(3).fill(cluster.records));
  });

  test(`elects a replica that has all records if the log of the only eligible leader was ${what}`, async (t) => {
    const cluster = await filledCluster(t, 3, { 'min.insync.replicas': '1' }, 1);
    await restartAllWith(cluster, damage);
    await untilRecovered(cluster.simulation);
    assert.deepEqual(cluster.simulation.nodes.map(endOn), Array(3).fill(cluster.records));
  });

  test(`waits for an unclean election if the last copy of some records was ${what}`, async (t) => {
    const cluster = await filledCluster(t, 3, { 'min.insync.replicas': '1' }, 1);
    const { simulation, admin, run, node, restart, records } = cluster;
    await restartLastCopyWith(cluster, damage);
    await restart(node, () => {});
    await simulation.pass(5000);
    assert.equal(registrations(simulation, TOPIC)[0]!.leader, -1);

    await run(admin.electUncleanly(TOPIC, 0));
    await simulation.pass(5000);
    assert.deepEqual(simulation.nodes.map(endOn), Array(3).fill(records));
  });
}

/** Returns the paths of the segments, without a suffix. */
const segmentsOn = ({ storage }: SimNode): string[] =>
  storage
    .list(`/more/${TOPIC}-0`)
    .filter(({ name }) => name.endsWith('.log'))
    .map(({ name }) => `/more/${TOPIC}-0/${name.slice(0, -'.log'.length)}`)
    .sort();

const removeSegment = (
  node: SimNode,
  index: number,
  suffixes = ['.log', '.index', '.timeindex', '.snapshot'],
): void => {
  const segment = segmentsOn(node)[index]!;
  for (const suffix of suffixes) node.storage.delete(`${segment}${suffix}`);
};

const gaps: Readonly<Record<string, (node: SimNode) => void>> = {
  'its first segment': (node) => removeSegment(node, 0),
  'a segment in the middle': (node) => removeSegment(node, 1),
  'the content of a closed segment': (node) => node.storage.file(`${segmentsOn(node)[1]}.log`).truncate(0),
  'its first and its last segment': (node) => {
    removeSegment(node, 0);
    removeSegment(node, segmentsOn(node).length - 1);
  },
  'its first .log file after a crash': (node) => {
    node.storage.delete('/more/.kafka_cleanshutdown');
    removeSegment(node, 0, ['.log']);
  },
  'a .log file in the middle after a crash': (node) => {
    node.storage.delete('/more/.kafka_cleanshutdown');
    removeSegment(node, 1, ['.log']);
  },
  'all files of its first segment after a crash': (node) => {
    node.storage.delete('/more/.kafka_cleanshutdown');
    removeSegment(node, 0);
  },
};

const SHORT_SEGMENTS = { 'log.roll.ms': '100', 'min.insync.replicas': '2' };
const sizeOn = ({ kafka }: SimNode): number | undefined => kafka?.broker?.replicas.get(TOPIC, 0)?.log.size;

for (const [what, damage] of Object.entries(gaps)) {
  test(`copies a replica again that has lost ${what}`, async (t) => {
    const cluster = await filledCluster(t, 3, SHORT_SEGMENTS, 1);
    const size = sizeOn(cluster.node);
    await restartAllWith(cluster, damage);
    await untilRecovered(cluster.simulation);
    assert.deepEqual(cluster.simulation.nodes.map(sizeOn), [size, size, size]);
  });
}

test('keeps the log of a follower that has lost only what its leader has deleted', async (t) => {
  const { simulation, restart, records } = await filledCluster(t, 3, SHORT_SEGMENTS, 1);
  const node = simulation.node(2);
  await restart(node, () => {
    removeSegment(node, 0);
    const leader = simulation.node(registrations(simulation, TOPIC)[0]!.leader);
    leader.kafka!.broker!.replicas.get(TOPIC, 0)!.deleteRecordsBefore(records - 1);
  });
  await untilRecovered(simulation);
  assert.deepEqual([endOn(node), quarantinedOn(node)], [records, 0]);
});

test('goes on if the first segment was removed from all replicas', async (t) => {
  const cluster = await filledCluster(t, 3, SHORT_SEGMENTS, 1);
  const { simulation, records } = cluster;
  await restartAllWith(cluster, () => simulation.nodes.map((node) => removeSegment(node, 0)));
  await untilRecovered(simulation);
  assert.deepEqual(simulation.nodes.map(endOn), Array(3).fill(records));
});

const ONE_COPY = { ...SHORT_SEGMENTS, 'min.insync.replicas': '1' };

test('deletes a damaged replica with its topic', async (t) => {
  const cluster = await filledCluster(t, 3, ONE_COPY, 1);
  const { simulation, admin, run, node } = cluster;
  await restartLastCopyWith(cluster, gaps['its first segment']!);
  assert.equal(node.kafka!.broker!.missingReplicas.length, 1);

  await run(admin.deleteTopic(TOPIC));
  await simulation.until('the log is deleted', () => node.storage.status(`/more/${TOPIC}-0`) === null, RECOVERY_MS);
  assert.deepEqual(node.kafka!.broker!.missingReplicas, []);
});

test('waits while no replica has all records, and goes on once the segment is restored', async (t) => {
  const cluster = await filledCluster(t, 3, ONE_COPY, 1);
  const { simulation, node, restart } = cluster;
  const path = `${segmentsOn(node)[0]}.log`;
  await restartLastCopyWith(cluster, ({ storage }) => storage.rename(path, '/backup'));
  await restart(node, () => {});
  assert.equal(registrations(simulation, TOPIC)[0]!.leader, -1);

  await restart(node, () => node.storage.rename('/backup', path));
  await untilRecovered(simulation);
  assert.deepEqual(
    simulation.nodes.map(({ kafka }) => kafka!.broker!.replicas.get(TOPIC, 0)!.log.logStartOffset),
    [0, 0, 0],
  );
});

test('serves what is left of a sole replica', async (t) => {
  const { node, restart, records } = await filledCluster(t, 1, { 'log.roll.ms': '100' });
  await restart(node, () => removeSegment(node, 0));
  assert.deepEqual([endOn(node), node.storage.status(`/more/${TOPIC}-0/missing-records`)], [records, null]);
});

test('does not start if the last commit in the only metadata log was damaged after a crash', async (t) => {
  const { simulation, admin, run, node } = await filledCluster(t, 1);
  const file = node.storage.file('/data/__cluster_metadata-0/00000000000000000000.log');
  const position = file.size();
  await run(admin.configureTopic(TOPIC, { 'retention.ms': '-1' }));
  node.kill();
  file.write([new Uint8Array(40)], position + 30);

  simulation.mayFail = true;
  node.start();
  await simulation.until('the start ends', () => node.isServing || simulation.failures.length > 0, RECOVERY_MS);
  assert.match(String(simulation.failures[0]?.error), /but it was committed up to/);
});

test('lets no voter that has lost its metadata log elect one that lags', async (t) => {
  const { simulation, admin, run } = await filledCluster(t, 3);
  const [lost, complete, lagging] = [simulation.node(1), simulation.node(2), simulation.node(3)];
  await run(lagging.stop());
  await run(admin.createTopic('late', { partitions: 1, replicationFactor: 2 }, {}));
  for (const node of [lost, complete]) node.kill();
  lost.storage.delete('/data/__cluster_metadata-0');

  for (const node of [lost, lagging]) node.start();
  await simulation.pass(20_000);
  complete.start();
  await simulation.until('all serve', () => simulation.nodes.every((node) => node.isServing), 2 * RECOVERY_MS);
  assert.equal(registrations(simulation, 'late').length, 1);

  // It votes again.
  complete.kill();
  await simulation.pass(20_000);
  await run(admin.createTopic('later', { partitions: 1, replicationFactor: 2 }, {}));
});

test('stops a running broker when the only controller returns with an earlier metadata log', async (t) => {
  const { simulation, node, restart } = await filledCluster(t, 2, {}, 1);
  simulation.mayFail = true;
  // The test itself breaks the invariant that committed metadata stays.
  simulation.invariants.check = () => {};
  await restart(node, () => {
    const file = node.storage.file('/data/__cluster_metadata-0/00000000000000000000.log');
    file.truncate(file.size() >> 1);
    node.storage.delete('/data/__cluster_metadata-0/committed-offset');
  });
  assert.match(String(simulation.failures[0]?.error), /The leader's metadata log differs from offset/);
});

test('replaces a damaged metadata log with that of the other voters', async (t) => {
  const { simulation, restart } = await filledCluster(t, 3, { 'metadata.log.max.snapshot.interval.ms': '500' });
  for (const node of simulation.nodes) {
    await restart(node, () => {
      const directory = '/data/__cluster_metadata-0';
      for (const { name } of node.storage.list(directory))
        if (name.endsWith('.checkpoint') && Number.parseInt(name, 10) > 0)
          node.storage.file(`${directory}/${name}`).write([new Uint8Array(9).fill(7)], 70);
    });
    await untilRecovered(simulation);
    assert.notEqual(node.storage.status('/data/__cluster_metadata-0/damaged'), null);
  }
});

/** Restores the metadata of node 1, the only voter, to its state before `change`. */
async function rollBack({ simulation, node }: FilledCluster, change: () => Promise<unknown>): Promise<void> {
  const restore = takeSnapshot(node.storage, '/data/__cluster_metadata-0');
  await change();
  await simulation.pass(2000);
  simulation.close();
  restore();
  simulation.invariants.forgetHistory();
  for (const each of simulation.nodes) each.start();
  await untilRecovered(simulation);
}

test('leaves nothing to clean up after a rollback of idle metadata', async (t) => {
  const cluster = await filledCluster(t, 2, {}, 1);
  await rollBack(cluster, async () => {});
  const broker = cluster.simulation.node(2);
  assert.deepEqual(
    [endOn(broker), broker.storage.status('/data/__cluster_metadata-0/rolled-back')],
    [cluster.records, null],
  );
});

test('keeps the longer retention after a rollback of the metadata, until it is changed', async (t) => {
  const cluster = await filledCluster(t, 2, {}, 1);
  const { simulation, admin, run, restart } = cluster;
  await rollBack(cluster, () => run(admin.configureBrokers({ 'log.retention.ms': '-1' })));
  await restart(simulation.node(2), () => {});
  const retentionMs = (): number => simulation.node(2).kafka!.broker!.replicas.get(TOPIC, 0)!.log.config.retentionMs;
  assert.equal(retentionMs(), -1);

  await run(admin.configureTopic(TOPIC, { 'retention.ms': '1000' }));
  await simulation.until('the new retention applies', () => retentionMs() === 1000, RECOVERY_MS);
});

test('uses no leader epoch twice after a rollback of the metadata', async (t) => {
  const cluster = await filledCluster(t, 3, {}, 1);
  const { simulation, run, produce } = cluster;
  const partition = () => registrations(simulation, TOPIC)[0]!;
  await rollBack(cluster, async () => {
    await run(simulation.node(partition().leader).kafka!.broker!.replicas.get(TOPIC, 0)!.requestLeaderEpoch(20));
    await produce();
  });
  await produce();
  assert.ok(partition().leaderEpoch > 20);
});

for (const elections of [1, 3]) {
  test(`does not follow a controller that was formatted with the same cluster ID, in epoch ${elections}`, async (t) => {
    const { simulation, node, restart, records } = await filledCluster(t, 2, {}, 1);
    const broker = simulation.node(2);
    const disks = ['/data', '/more'];
    simulation.mayFail = true;
    simulation.invariants.check = () => {};
    await restart(broker, async () => {
      await restart(node, () => {
        for (const disk of disks) node.storage.rename(disk, `${disk}-unmounted`);
        return node.format();
      });
      for (let epoch = 1; epoch < elections; epoch++) await restart(node, () => {});
    });
    await restart(broker, () => {});
    assert.equal(simulation.failures.filter(({ error }) => /have been formatted/.test(String(error))).length, 2);

    await restart(node, () => {
      for (const disk of disks) {
        node.storage.delete(disk);
        node.storage.rename(`${disk}-unmounted`, disk);
      }
    });
    await restart(broker, () => {});
    assert.deepEqual([endOn(broker), quarantinedOn(broker)], [records, 0]);
  });
}

test('prefers a replica with a log to an empty one, also if the topic accepts a loss', async (t) => {
  const cluster = await filledCluster(t, 3, { 'min.insync.replicas': '1' }, 1);
  const { simulation, admin, run, records } = cluster;
  await restartLastCopyWith(cluster, damages['removed']!);
  await run(admin.configureTopic(TOPIC, { 'unclean.leader.election.enable': 'true' }));
  await simulation.pass(2000);
  await run(admin.electUncleanly(TOPIC, 0));
  await simulation.pass(5000);
  assert.deepEqual(simulation.nodes.map(endOn), Array(3).fill(records));
});

test('quarantines committed records if the only eligible leader has lost them without a trace', async (t) => {
  const cluster = await filledCluster(t, 3, { 'min.insync.replicas': '1' }, 1);
  await restartAllWith(cluster, (node) => {
    damages['removed']!(node);
    node.storage.makeDirectory(`/more/${TOPIC}-0`);
    node.storage.delete('/more/replication-offset-checkpoint');
  });
  const { nodes } = cluster.simulation;
  assert.deepEqual(nodes.map(endOn), [0, 0, 0]);
  assert.deepEqual(nodes.map(quarantinedOn), [0, 1, 1]);
});

test('suspends retention while its dynamic default cannot be applied', async (t) => {
  const properties = { 'log.retention.ms': '20000', 'log.retention.check.interval.ms': '100' };
  const { simulation, admin, run, node, restart } = await filledCluster(t, 1, properties);
  const startOffset = (): number => node.kafka!.broker!.replicas.get(TOPIC, 0)!.log.logStartOffset;
  const variables = { 'config.providers': 'p', 'config.providers.p.class': 'P', 'max.connections': `$\{p:key}` };
  node.configProviders = () => ({ get: () => '1000' });
  await run(admin.configureBrokers({ ...variables, 'log.retention.ms': '-1' }));

  await restart(node, () => {
    node.configProviders = () => undefined;
  });
  await simulation.pass(30_000);
  assert.equal(startOffset(), 0);

  node.configProviders = () => ({ get: () => '1000' });
  await run(admin.configureBrokers({ 'log.retention.ms': '20000' }));
  await simulation.until('retention resumes', () => startOffset() > 0, RECOVERY_MS);
});
