/** `skarab repair` against a controller and two brokers whose files the tests remove. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Kafka } from '@skarab/client';
import { runProgram } from '@skarab/command-line/testing';
import { ApiKey, type ElectLeadersResponse, ErrorCode } from '@skarab/protocol';
import { designatedElections } from '@skarab/protocol/repair';
import { DiskStorage, MemoryStorage } from '@skarab/storage';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { type InMemoryNode, startInMemoryNode } from '../../../../tests/harness/in-memory-node.ts';
import { RawClient } from '../../../../tests/harness/raw-client/raw-client.ts';
import { doctorCommand } from '../src/commands/doctor-command.ts';
import { repairCommand } from '../src/repair/repair-command.ts';
import { skarab } from '../src/skarab.ts';

const program = skarab([repairCommand, doctorCommand], '1.2.3');
const run = (...args: string[]) => runProgram(program, ['repair', ...args]);
const FIRST_SEGMENT = `/data/orders-0/${'0'.repeat(20)}.log`;
const SHARED = {
  'log.dirs': '/data',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
};

/** `orders` is on brokers 2 and 3, and has three records in a segment each. */
async function startCluster(t: TestContext, minIsr: number) {
  const first = await startInMemoryNode('/data', SHARED);
  const disks = { 2: new MemoryStorage(), 3: new MemoryStorage() };
  const nodes = new Map<number, InMemoryNode>();
  const start = async (id: 2 | 3): Promise<void> => {
    const own = { 'node.id': String(id), 'controller.quorum.bootstrap.servers': `127.0.0.1:${first.controllerPort}` };
    nodes.set(id, await startInMemoryNode('/data', { ...SHARED, ...own }, { storage: disks[id] }));
  };
  const bootstrapServers = `127.0.0.1:${first.port}`;
  const kafka = new Kafka({ bootstrapServers });
  const admin = kafka.admin();
  const producer = kafka.producer();
  t.after(async () => {
    await Promise.all([admin.close(), producer.close()]);
    for (const node of [...nodes.values(), first]) await node.stop();
  });

  await Promise.all([start(2), start(3)]);
  const configs = { 'internal.segment.bytes': '1024', 'min.insync.replicas': String(minIsr) };
  await admin.createTopics({ name: 'orders', assignment: [[2, 3]], configs });
  const produce = async () => (await producer.send({ topic: 'orders', value: 'x'.repeat(800) })).offset;
  for (let count = 0; count < 3; count++) await produce();

  const repair = (...args: string[]) => run('--bootstrap-server', bootstrapServers, ...args);
  return {
    admin,
    disks,
    start,
    produce,
    repair,
    doctor: () => runProgram(program, ['doctor', bootstrapServers]),
    stop: (id: number) => nodes.get(id)!.stop(),
    untilListed: (pattern: RegExp) => eventually(async () => assert.match((await repair()).stdout, pattern)),
  };
}

/** Broker 2 has lost offset 0, and broker 3 never had offset 3. */
async function startWithoutCompleteReplica(t: TestContext) {
  const cluster = await startCluster(t, 1);
  await cluster.stop(3);
  await cluster.produce();
  await cluster.stop(2);
  cluster.disks[2].delete(FIRST_SEGMENT);
  await Promise.all([cluster.start(2), cluster.start(3)]);
  await eventually(async () => {
    // Broker 2 is elected in epoch 2, and then reports its replica as lost.
    const [{ leader, replicas }] = JSON.parse((await cluster.repair('--json')).stdout).partitions;
    assert.deepEqual([leader, replicas[0].log.leaderEpoch], [null, 3]);
  });
  await cluster.untilListed(
    /broker 2 has offsets 1 to 3, but has lost offsets 0 to 0\.\n.*broker 3 has offsets 0 to 2/,
  );
  return cluster;
}

test('accepts a loss only when told to, and elects the replica with the latest records', async (t) => {
  const { repair, produce, untilListed } = await startWithoutCompleteReplica(t);
  assert.match((await repair('--elect')).stdout, /needs --accept-loss/);
  assert.equal((await repair('--accept-loss')).code, 2);
  assert.equal((await repair('--topic', 'order')).code, 2);
  assert.match((await repair('--accept-loss', '--all', '--dry-run')).stdout, /would elect broker 2/);
  const { code, stdout } = await repair('--json');
  assert.deepEqual([code, JSON.parse(stdout).partitions[0].leader], [1, null]);

  assert.equal((await repair('--accept-loss', '--topic', 'orders')).code, 0);
  assert.equal(await produce(), 4);
  await untilListed(/^No replica is offline/);
});

test('elects a named replica, and lists and deletes what the other one quarantines', async (t) => {
  const { repair, doctor, untilListed, disks } = await startWithoutCompleteReplica(t);
  const hasStray = (): boolean => disks[2].list('/data').some(({ name }) => name.endsWith('-stray'));
  assert.match((await repair('--accept-loss', '--all', '--leader', '3')).stdout, /elected broker 3/);
  await untilListed(/Quarantined on broker 2: \/data\/orders-0\..*\n.*because the log had lost segments/);
  await repair('--delete-quarantined', '--all', '--dry-run');
  assert.ok(hasStray());
  assert.match((await doctor()).stdout, /has quarantined files\s+.*skarab repair/);
  assert.deepEqual([(await repair('--delete-quarantined', '--topic', 'orders')).code, hasStray()], [0, false]);
});

test('elects a follower without a loss if the last leader stays down', async (t) => {
  const { repair, untilListed, disks, start, stop } = await startCluster(t, 2);
  await stop(3);
  await untilListed(/orders-0: the replica on broker 3 is offline because the broker is down/);
  await stop(2);
  disks[3].delete('/data/.kafka_cleanshutdown');
  await start(3);
  await untilListed(/Elect it with --elect/);
  assert.equal((await repair('--elect')).stdout, 'orders-0: elected broker 3, whose replica has offsets 0 to 2.\n');
});

test('brokers repair a replica with CLUSTER_ACTION alone, but deleting its old files needs ALTER', async (t) => {
  const { admin, repair, untilListed, disks, start, stop } = await startCluster(t, 1);
  await admin.createAcls({
    resourceType: 'CLUSTER',
    resourceName: 'kafka-cluster',
    principal: 'User:ANONYMOUS',
    operation: 'CLUSTER_ACTION',
  });
  for (const id of [3, 2]) await stop(id);
  disks[2].delete(FIRST_SEGMENT);
  await Promise.all([start(2), start(3)]);
  await untilListed(/^Quarantined on broker 2/);
  assert.match((await repair('--delete-quarantined', '--all')).stdout, /needs ALTER on the cluster/);
});

test('shows nothing and elects nobody for a user without permissions on the cluster', async (t) => {
  const node = await startInMemoryNode('/data', { ...SHARED, 'allow.everyone.if.no.acl.found': 'false' });
  t.after(() => node.stop());
  const brokers = `127.0.0.1:${node.port}`;
  assert.match((await run('--bootstrap-server', brokers)).stderr, /needs DESCRIBE on the cluster/);
  const client = await RawClient.connect(node.port);
  t.after(() => client.close());
  const { errorCode } = await client.call<ElectLeadersResponse>(ApiKey.ELECT_LEADERS, 2, designatedElections([]));
  assert.equal(errorCode, ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
});

test('lets a stopped controller start without the metadata that it has lost', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'repair-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const config = join(directory, 'server.properties');
  writeFileSync(
    config,
    `node.id=1\nprocess.roles=controller\nlisteners=C://:1\ncontroller.listener.names=C\ncontroller.quorum.voters=1@localhost:1\nlog.dirs=${directory}\n`,
  );
  const start = () => startInMemoryNode(directory, { 'log.dirs': directory }, { storage: new DiskStorage() });
  const node = await start();
  const whileRunning = await run('--config', config, '--accept-loss');
  await node.stop();
  assert.match(whileRunning.stderr, /node 1 is running/);

  writeFileSync(join(directory, '__cluster_metadata-0/committed-offset'), 'unknown\n');
  await run('--config', config, '--accept-loss', '--dry-run');
  await assert.rejects(start(), /skarab repair --config/);
  await run('--config', config, '--accept-loss');
  await (await start()).stop();
});
