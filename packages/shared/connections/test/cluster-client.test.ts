import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { ClusterClient, type ClusterClientOptions } from '@skarab/connections';
import {
  ApiKey,
  describeQuorumApi,
  ErrorCode,
  listGroupsApi,
  type MetadataRequest,
  metadataApi,
  newListGroupsRequest,
  newListGroupsResponse,
  newMetadataRequest,
  newMetadataResponse,
  newMetadataResponseBroker,
  newMetadataResponsePartition,
  newMetadataResponseTopic,
} from '@skarab/protocol';
import { FakeCluster, settle } from './fake-cluster.ts';

/**
 * Three brokers with ports 1 to 3, a bootstrap server on port 9, and what they know of the only partition of each
 * topic.
 */
class Fixture {
  readonly clock = new ManualClock(0);
  /** Leader and epoch, by port; the entry 0 is for all other ports. */
  readonly known = new Map([[0, { leaderId: 1, leaderEpoch: 5 }]]);
  errorCode: ErrorCode = ErrorCode.NONE;
  /** The number of responses that fail as a whole, and how. */
  rebootstrap = 0;
  errorOfResponse: ErrorCode = ErrorCode.REBOOTSTRAP_REQUIRED;
  readonly network = new FakeCluster((apiKey, port, request: MetadataRequest) =>
    apiKey === ApiKey.METADATA ? this.#metadata(port, request) : undefined,
  );
  readonly client: ClusterClient;

  constructor(options: Partial<ClusterClientOptions> = {}) {
    this.client = new ClusterClient({
      bootstrap: [{ host: 'bootstrap', port: 9 }],
      clientId: 'test',
      dialer: this.network,
      clock: this.clock,
      random: seededRandom(1),
      ...options,
    });
  }

  /** Moves the clock until the leader is found. */
  async leaderOf(topic: string, timeoutMs?: number): Promise<number> {
    let isSettled = false;
    const leader = this.client.leaderOf(topic, 0, timeoutMs).finally(() => {
      isSettled = true;
    });
    leader.catch(() => {});
    for (await settle(); !isSettled; await settle()) this.clock.advance(10);
    return (await leader).nodeId;
  }

  #metadata(port: number, { topics }: MetadataRequest): object {
    const { errorCode } = this;
    if (this.rebootstrap > 0) {
      this.rebootstrap--;
      return newMetadataResponse({ errorCode: this.errorOfResponse });
    }
    const partitions = [newMetadataResponsePartition(this.known.get(port) ?? this.known.get(0)!)];
    return newMetadataResponse({
      brokers: [1, 2, 3].map((nodeId) => newMetadataResponseBroker({ nodeId, host: `node${nodeId}`, port: nodeId })),
      topics: topics!.map(({ name }) =>
        newMetadataResponseTopic({ name, errorCode, partitions: errorCode === ErrorCode.NONE ? partitions : [] }),
      ),
    });
  }
}

test('finds a leader through the bootstrap server, and remembers it', async () => {
  const { network, client } = new Fixture();
  const found = await Promise.all([client.leaderOf('a', 0), client.leaderOf('a', 0)]);
  assert.deepEqual(
    found.map(({ nodeId }) => nodeId),
    [1, 1],
  );
  await client.leaderOf('a', 0);
  assert.deepEqual(network.requests, ['9 Metadata']);
});

test('repeats metadata requests with increasing delays until a response contains the new leader', async () => {
  const fixture = new Fixture();
  const { client, known, clock, network } = fixture;
  client.metadata.markStale(await client.leaderOf('a', 0));
  assert.equal(await fixture.leaderOf('a'), 1, 'the first response confirms the old leader');
  client.metadata.markStale(await client.leaderOf('a', 0));
  const startMs = clock.monotonicMs();
  known.set(0, { leaderId: -1, leaderEpoch: 6 });
  setImmediate(() => clock.after(900, () => known.set(0, { leaderId: 2, leaderEpoch: 7 })));
  assert.equal(await fixture.leaderOf('a'), 2);
  const tookMs = clock.monotonicMs() - startMs;
  assert.ok(tookMs >= 900 && tookMs < 2500, `${tookMs} ms`);
  assert.ok(network.requests.length < 9, `${network.requests.length} requests`);
});

test('ignores the older leader epochs of brokers that lag behind', async () => {
  const fixture = new Fixture();
  const { client, known } = fixture;
  known.set(0, { leaderId: 2, leaderEpoch: 6 });
  client.metadata.markStale(await client.leaderOf('a', 0));
  for (const port of [1, 2]) known.set(port, { leaderId: 1, leaderEpoch: 5 });
  known.set(3, { leaderId: 3, leaderEpoch: 7 });
  fixture.network.open[0]!.onClosed('reset');
  fixture.network.down.add(1).add(2);
  assert.equal(await fixture.leaderOf('a'), 3);
});

test('looks for leaders again after a failed request without a response, and after a lost connection', async () => {
  const fixture = new Fixture();
  const { client, network } = fixture;
  const request = newMetadataRequest({ topics: [] });
  await client.leaderOf('a', 0);
  network.down.add(1);
  await assert.rejects(client.post(1, metadataApi, request), { code: 'REFUSED' });
  assert.equal(client.metadata.leaderOf('a', 0), undefined);
  network.down.clear();
  assert.equal(await fixture.leaderOf('a'), 1);
  fixture.clock.advance(1000);
  await client.send(1, metadataApi, request);
  assert.equal(client.metadata.leaderOf('a', 0)?.nodeId, 1);
  network.open.at(-1)!.onClosed('connection reset');
  assert.equal(client.metadata.leaderOf('a', 0), undefined);
});

test('metadata requests do not wait for long requests if another connection is free', async () => {
  const { client } = new Fixture();
  await client.leaderOf('a', 0);
  for (const nodeId of [1, 2, 3]) client.send(nodeId, listGroupsApi, newListGroupsRequest()).catch(() => {});
  await client.sendUrgent(2, metadataApi, newMetadataRequest({ topics: [] }));
  assert.equal(await client.refreshMetadata(), undefined);
  client.close();
});

test('uses the connection to a bootstrap server while there is no other, and opens none', async () => {
  const { client, network } = new Fixture();
  const request = newMetadataRequest({ topics: [] });
  assert.equal(await client.sendToConnected(metadataApi, request), undefined);
  await client.refreshMetadata();
  assert.notEqual(await client.sendToConnected(metadataApi, request), undefined);
  await client.send(2, metadataApi, request);
  await client.sendToConnected(metadataApi, request);
  assert.deepEqual(network.requests, ['9 Metadata', '9 Metadata', '2 Metadata', '2 Metadata']);
});

test('returns to the bootstrap servers when no broker can be reached', async () => {
  const fixture = new Fixture();
  const { client, network, known } = fixture;
  client.metadata.markStale(await client.leaderOf('a', 0));
  for (const port of [1, 2, 3]) network.down.add(port);
  known.set(0, { leaderId: 3, leaderEpoch: 7 });
  assert.equal(await fixture.leaderOf('a'), 3);
  assert.equal(network.requests.at(-1), '9 Metadata');
});

test('starts again with the bootstrap servers when a broker requires it, or after long failures', async () => {
  const fixture = new Fixture();
  const { client, network, clock } = fixture;
  await client.leaderOf('a', 0);
  fixture.rebootstrap = 1;
  assert.equal((await client.refreshMetadata())?.code, 'REBOOTSTRAP_REQUIRED');

  clock.advance(1000);
  await client.refreshMetadata();
  assert.deepEqual(
    network.requests.slice(1).map((request) => request[0] === '9'),
    [false, true],
  );
  assert.equal(client.isMetadataOld, false);

  clock.advance(300_000);
  assert.equal(client.isMetadataOld, true);
  fixture.rebootstrap = 2;
  fixture.errorOfResponse = ErrorCode.UNKNOWN_SERVER_ERROR;
  await client.refreshMetadata();
  clock.advance(5000);
  await client.refreshMetadata();
  assert.equal(network.requests.at(-1), '9 Metadata');
});

test('replaces connections that were idle for long', async () => {
  const fixture = new Fixture({ maxIdleMs: 1000 });
  const { client, network, clock } = fixture;
  await client.leaderOf('a', 0);
  const dialed = (): number => network.dialed.length;
  await client.send(1, metadataApi, newMetadataRequest({ topics: [] }));
  const before = dialed();
  clock.advance(900);
  await client.send(1, metadataApi, newMetadataRequest({ topics: [] }));
  clock.advance(900);
  await client.send(1, metadataApi, newMetadataRequest({ topics: [] }));
  assert.equal(dialed(), before);
  clock.advance(1100);
  await client.send(1, metadataApi, newMetadataRequest({ topics: [] }));
  assert.equal(dialed(), before + 1);
});

test('reports why there is no leader: immediately if the error is not retriable, else after the timeout', async () => {
  const fixture = new Fixture();
  fixture.errorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  await assert.rejects(fixture.leaderOf('secret'), { code: 'TOPIC_AUTHORIZATION_FAILED' });
  assert.equal(fixture.clock.monotonicMs(), 0);
  fixture.errorCode = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  await assert.rejects(fixture.leaderOf('missing', 2000), { code: 'UNKNOWN_TOPIC_OR_PARTITION' });
  assert.ok(fixture.clock.monotonicMs() >= 2000);
  fixture.network.down.add(9).add(1).add(2).add(3);
  for (const connection of fixture.network.open) connection.onClosed('reset');
  await assert.rejects(fixture.leaderOf('missing', 2000), { code: 'REFUSED' });
});

test('a closed client fails requests', async () => {
  const { client } = new Fixture();
  client.close();
  await assert.rejects(client.leaderOf('a', 0), { code: 'STATE' });
});

test('rejects an empty list of bootstrap servers', () => {
  assert.throws(() => new ClusterClient({ bootstrap: [], clientId: 'test' }), {
    name: 'ConfigError',
    option: 'bootstrap',
  });
});

test('asks the next bootstrap server if one knows no brokers', async () => {
  const fixture = new Fixture({ bootstrap: [8, 9].map((port) => ({ host: 'bootstrap', port })) });
  fixture.rebootstrap = 1;
  fixture.errorOfResponse = ErrorCode.NONE;
  await fixture.leaderOf('a');
  assert.deepEqual(fixture.network.requests, ['8 Metadata', '9 Metadata']);
});

test('asks the next bootstrap server after one has not responded in time', async () => {
  const { client, clock, network } = new Fixture({ bootstrap: [8, 9].map((port) => ({ host: 'bootstrap', port })) });
  for (let i = 0; i < 2; i++) {
    const failed = assert.rejects(client.sendToAny(listGroupsApi, newListGroupsRequest(), 100), { code: 'TIMEOUT' });
    await settle();
    clock.advance(100);
    await failed;
  }
  assert.deepEqual(network.requests, ['8 ListGroups', '9 ListGroups']);
});

test('asks the next bootstrap server after a retriable error, and stays after other responses', async () => {
  const { COORDINATOR_NOT_AVAILABLE, CLUSTER_AUTHORIZATION_FAILED, NONE } = ErrorCode;
  const errorCodes = [COORDINATOR_NOT_AVAILABLE, CLUSTER_AUTHORIZATION_FAILED, NONE, NONE];
  const network = new FakeCluster(() => newListGroupsResponse({ errorCode: errorCodes.shift()! }));
  const { client } = new Fixture({ dialer: network, bootstrap: [8, 9].map((port) => ({ host: 'bootstrap', port })) });
  while (errorCodes.length > 0) await client.sendToAny(listGroupsApi, newListGroupsRequest());
  assert.deepEqual(network.requests, ['8 ListGroups', '9 ListGroups', '9 ListGroups', '9 ListGroups']);
});

test('goes on with the brokers that it, or another client, has seen when the bootstrap server has left', async () => {
  const seen = { addresses: [] };
  const { client, network } = new Fixture({ seen });
  await client.lookForBrokers();
  await client.lookForBrokers();
  assert.deepEqual(network.requests, ['9 Metadata']);
  const later = new Fixture({ seen });
  later.network.down.add(9).add(1);
  await later.client.sendToAny(metadataApi, newMetadataRequest({ topics: [] }));
  assert.deepEqual(later.network.requests, ['2 Metadata']);
});

test('looks the bootstrap servers up again after none could be reached', async () => {
  const results = [new Error('no discovery'), 8, 9];
  const bootstrap = async () => {
    const port = results.shift()!;
    if (port instanceof Error) throw port;
    return [{ host: 'bootstrap', port }];
  };
  const { client, network } = new Fixture({ bootstrap });
  network.down.add(8);
  const send = () => client.sendToAny(metadataApi, newMetadataRequest({ topics: [] }));
  await assert.rejects(send(), { code: 'CONNECT', retriable: true, message: /no discovery/ });
  await assert.rejects(send(), { code: 'REFUSED' });
  await send();
  await send();
  assert.deepEqual(network.requests, ['9 Metadata', '9 Metadata']);
});

for (const [result, leaderId, message] of [
  ['ends early if another broker leads by then', 2, /has lost partitions/],
  ['lasts until its timeout if the broker still leads', 1, /no connection after/],
] as const) {
  test(`an attempt to connect to a silent leader ${result}`, async () => {
    const fixture = new Fixture();
    const { client, clock, network, known } = fixture;
    await fixture.leaderOf('a');
    await client.send(3, metadataApi, newMetadataRequest({ topics: [] }));
    network.silent.add(1);
    known.set(0, { leaderId, leaderEpoch: 6 });
    network.requests.length = 0;
    const failed = assert.rejects(client.send(1, listGroupsApi, newListGroupsRequest()), { code: 'CONNECT', message });
    for (let second = 0; second < 15; second++) {
      await settle();
      clock.advance(1000);
    }
    await failed;
    assert.deepEqual(network.requests, ['3 Metadata']);
  });
}

test('a request that waits for the controller does not delay other requests to the same broker', async () => {
  const fixture = new Fixture();
  const { client } = fixture;
  await fixture.leaderOf('t');
  const forwarded = [1, 2, 3].map(() => client.sendToAny(describeQuorumApi, { topics: [] }).catch(() => {}));
  await settle();
  // On a connection with an earlier request in flight, this response would be out of order.
  for (const nodeId of [1, 2, 3]) await client.send(nodeId, metadataApi, newMetadataRequest({ topics: [] }));
  client.close();
  await Promise.all(forwarded);
});
