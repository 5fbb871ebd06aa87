/**
 * A quorum of one JVM controller and two of Skarab: they follow it, become voters, lead after it is killed, and later
 * follow it again.
 */
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { seededRandom, systemClock } from '@skarab/base';
import { ConfigResourceType } from '@skarab/config';
import { LogHost } from '@skarab/log';
import {
  type AddRaftVoterResponse,
  ApiKey,
  ErrorCode,
  newAddRaftVoterRequest,
  newCreatableTopic,
  newCreateTopicsRequest,
} from '@skarab/protocol';
import { openRaftLog, type RaftLog } from '@skarab/raft';
import { MemoryStorage } from '@skarab/storage';
import { until } from '../../../../tests/harness/eventually.ts';
import { requireKafkaJvm } from '../../../../tests/harness/kafka-jvm/jvm.ts';
import { freePort } from '../../../../tests/harness/ports.ts';
import { RawClient } from '../../../../tests/harness/raw-client/raw-client.ts';
import { TcpController } from './tcp-controller.ts';
import { access, CLUSTER_ID, format, joinBroker, startNode, type TestNode } from './test-node.ts';

const directoryIdOf = (id: number) => `DIRECTORY00000000000${id}A`;

interface Ours extends TestNode {
  readonly id: number;
  readonly listener: TcpController;
  readonly log: RaftLog;
}

async function startOurs(id: number, bootstrapPorts: readonly number[]): Promise<Ours> {
  const listener = await TcpController.listen();
  const storage = new MemoryStorage();
  const random = seededRandom(id);
  await format(storage, '/data', { nodeId: id, initialControllers: [] });
  const log = await openRaftLog(new LogHost({ storage, clock: systemClock, random }), '/data');

  const node = await startNode({
    nodeId: id,
    directoryId: directoryIdOf(id),
    endpoints: [{ name: 'CONTROLLER', host: '127.0.0.1', port: listener.port, securityProtocol: 0 }],
    bootstrapServers: bootstrapPorts.map((port) => ({ host: '127.0.0.1', port })),
    transport: listener.transport,
    shutdownTimeoutMs: 500,
    snapshots: { maxBytes: 1, maxIntervalMs: 0 },
    storage,
    log,
    random,
    onCreated: (created) => {
      listener.node = created;
    },
  });

  return { ...node, id, listener, log };
}

/** Changes a voter; retries while the previous change is not committed. */
async function changeVoter(
  change: () => Promise<{ readonly errorCode: number; readonly errorMessage: string | null }>,
): Promise<void> {
  await until(async () => {
    const { errorCode, errorMessage } = await change();
    if (errorCode === ErrorCode.REQUEST_TIMED_OUT) return false;
    assert.equal(errorCode, ErrorCode.NONE, errorMessage ?? '');
    return true;
  });
}

async function addVoter(port: number, { id, listener }: Ours): Promise<void> {
  const client = await RawClient.connect(port);
  const request = newAddRaftVoterRequest({
    clusterId: CLUSTER_ID,
    timeoutMs: 10_000,
    voterId: id,
    voterDirectoryId: directoryIdOf(id),
    listeners: [{ name: 'CONTROLLER', host: '127.0.0.1', port: listener.port }],
  });
  await changeVoter(() => client.call<AddRaftVoterResponse>(ApiKey.ADD_RAFT_VOTER, 1, request));
  client.close();
}

const topicsRequest = (name: string) =>
  newCreateTopicsRequest({ topics: [newCreatableTopic({ name, numPartitions: 1, replicationFactor: 1 })] });

test('JVM and Skarab controllers form a quorum', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const dataDir = await mkdtemp(join(tmpdir(), 'skarab-quorum-'));
  t.after(() => rm(dataDir, { recursive: true, force: true }));
  // Write snapshots as often as possible.
  const theirs = await jvm.startBroker({
    dataDir,
    properties: { 'metadata.log.max.record.bytes.between.snapshots': '1' },
  });
  t.after(() => theirs.kill());
  const createTheirTopic = (name: string) =>
    jvm.run('topics', ['--bootstrap-server', theirs.bootstrapServers, '--create', '--topic', name]);
  await createTheirTopic('theirs');

  // Port of the JVM after its restart.
  const port = await freePort();
  const ours = await Promise.all([2, 3].map((id) => startOurs(id, [theirs.controllerPort, port])));
  t.after(async () => {
    await Promise.all(ours.map(({ node }) => node.close()));
    for (const { listener } of ours) listener.close();
  });
  const has = (name: string) => () => ours.every(({ node }) => node.image.topics.byName.has(name));
  const leader = () => ours.find(({ id, node }) => node.leader.leaderId === id);

  await t.test('Skarab follows the JVM as an observer', async () => {
    await until(has('theirs'), 'the topic is replicated');
    for (const { log } of ours) assert.ok(log.startOffset > 0, 'fetched a snapshot from the JVM');
    for (const { node } of ours) assert.equal(node.leader.leaderId, 1);
  });

  await t.test('the JVM adds Skarab to the voters', async () => {
    for (const our of ours) await addVoter(theirs.controllerPort, our);
    const controller = ['--bootstrap-controller', `127.0.0.1:${theirs.controllerPort}`];
    const { stdout } = await jvm.run('metadata-quorum', [...controller, 'describe', '--replication']);
    assert.match(stdout, /\n2\s+DIRECTORY000000000002A\s+\d+\s+\d+\s+\d+\s+\d+\s+Follower/);
    assert.match(stdout, /\n3\s+DIRECTORY000000000003A\s+\d+\s+\d+\s+\d+\s+\d+\s+Follower/);
    await createTheirTopic('together');
    await until(has('together'), 'the topic is replicated');
  });

  await t.test('Skarab leads after the JVM is killed', async () => {
    await theirs.kill();
    await until(() => leader() !== undefined, 'a Skarab node leads');
    const active = leader()!;
    await joinBroker(active, 9);
    const created = await active.node.controller.createTopics({ requestVersion: 7 }, topicsRequest('ours'), access);
    assert.equal(created.topics[0]?.errorCode, ErrorCode.NONE);
    await until(has('ours'), 'the topic is replicated');
    assert.deepEqual(active.node.image.topics.byName.has('theirs'), true);
  });

  await t.test('a new JVM controller fetches a snapshot from Skarab', async () => {
    const address = `CONTROLLER://127.0.0.1:${await freePort()}`;
    const late = await jvm.startBroker({
      format: ['-t', CLUSTER_ID, '--no-initial-controllers'],
      properties: {
        'process.roles': 'controller',
        'node.id': '4',
        listeners: address,
        'advertised.listeners': address,
        'controller.quorum.bootstrap.servers': ours.map(({ listener }) => `127.0.0.1:${listener.port}`).join(','),
      },
    });
    t.after(() => late.kill());

    const active = leader()!;
    assert.ok(active.listener.receivedApis.has(ApiKey.FETCH_SNAPSHOT));
    const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];

    const isCaughtUp = async (): Promise<boolean> => {
      const { highWatermark, controller } = active.node;
      const described = await controller.describeQuorum({ requestVersion: 2 }, { topics });
      const { observers } = described.topics[0]!.partitions[0]!;
      return observers.some(({ replicaId, logEndOffset }) => replicaId === 4 && Number(logEndOffset) >= highWatermark);
    };
    await until(isCaughtUp, 'the new controller has caught up');
    await late.kill();
  });

  await t.test('the JVM restarts on another port, follows Skarab, and leads after its removal', async () => {
    const address = `CONTROLLER://127.0.0.1:${port}`;
    const back = await jvm.startBroker({
      dataDir,
      format: false,
      properties: {
        'process.roles': 'controller',
        listeners: address,
        'advertised.listeners': address,
        'controller.quorum.bootstrap.servers': ours.map(({ listener }) => `127.0.0.1:${listener.port}`).join(','),
      },
    });
    t.after(() => back.kill());

    const hasUpdatedVoter = () => ours.some(({ listener }) => listener.receivedApis.has(ApiKey.UPDATE_RAFT_VOTER));
    await until(hasUpdatedVoter, 'the JVM has sent its new port');
    const active = leader()!;
    const other = ours.find(({ id }) => id !== active.id)!;
    for (const { id } of [other, active]) {
      const request = { clusterId: CLUSTER_ID, voterId: id, voterDirectoryId: directoryIdOf(id) };
      const context = { listener: 'CONTROLLER', apiVersion: 0 };
      await changeVoter(() => active.node.handleRaft(ApiKey.REMOVE_RAFT_VOTER, request, context));
    }

    await until(() => ours.every(({ node }) => node.leader.leaderId === 1), 'the JVM leads');
    const controller = ['--bootstrap-controller', `127.0.0.1:${port}`];
    const { stdout } = await jvm.run('metadata-quorum', [...controller, 'describe', '--status']);
    assert.match(stdout, /LeaderId:\s+1\n/);

    const topic = ['--entity-type', 'topics', '--entity-name', 'ours', '--alter', '--add-config', 'retention.ms=1234'];
    await jvm.run('configs', [...controller, ...topic]);
    const retention = ({ node }: Ours) => node.image.configs.get(ConfigResourceType.TOPIC, 'ours').get('retention.ms');
    await until(() => ours.every((our) => retention(our) === '1234'), 'the change is replicated');
    await back.stop();
  });

  assert.deepEqual(
    ours.flatMap(({ faults }) => faults),
    [],
  );
});
