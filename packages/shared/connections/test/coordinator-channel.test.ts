import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { ClusterClient, CoordinatorChannel, CoordinatorType } from '@skarab/connections';
import {
  ApiKey,
  ErrorCode,
  type FindCoordinatorRequest,
  type HeartbeatResponse,
  heartbeatApi,
  newFindCoordinatorResponse,
  newFindCoordinatorResponseCoordinator,
  newHeartbeatRequest,
  newHeartbeatResponse,
  newMetadataResponse,
  newMetadataResponseBroker,
} from '@skarab/protocol';
import { FakeCluster, settle } from './fake-cluster.ts';

const brokers = [1, 2, 3].map((nodeId) => newMetadataResponseBroker({ nodeId, host: 'node', port: nodeId }));

/** Brokers 1 to 3, whose port is their ID, and a bootstrap server on port 9. All of them name the same coordinator. */
class Fixture {
  readonly clock = new ManualClock(0);
  nodeId = 1;
  errorCode: ErrorCode = ErrorCode.NONE;
  /** The node that knows no coordinator. */
  cutOffPort: number | undefined;
  searches = 0;
  readonly network = new FakeCluster((apiKey, port, request: FindCoordinatorRequest) => {
    if (apiKey === ApiKey.METADATA) return newMetadataResponse({ brokers });
    return apiKey === ApiKey.FIND_COORDINATOR ? this.#coordinator(request, port) : newHeartbeatResponse();
  });
  readonly channel: CoordinatorChannel;

  constructor() {
    const cluster = new ClusterClient({
      bootstrap: [{ host: 'bootstrap', port: 9 }],
      clientId: 'test',
      dialer: this.network,
      clock: this.clock,
      random: seededRandom(1),
    });
    this.channel = new CoordinatorChannel(cluster, CoordinatorType.GROUP, 'readers');
  }

  send(): Promise<HeartbeatResponse> {
    return this.channel.send(heartbeatApi, newHeartbeatRequest({ groupId: 'readers' }));
  }

  #coordinator({ keyType, coordinatorKeys }: FindCoordinatorRequest, port: number): object {
    assert.deepEqual([keyType, coordinatorKeys], [0, ['readers']]);
    this.searches++;
    const { nodeId } = this;
    const errorCode = port === this.cutOffPort ? ErrorCode.COORDINATOR_NOT_AVAILABLE : this.errorCode;
    const found = newFindCoordinatorResponseCoordinator({ nodeId, host: 'node', port: nodeId, errorCode });
    return newFindCoordinatorResponse({ coordinators: [found] });
  }
}

test('looks for the coordinator once, and again after `forget` or a failed request', async () => {
  const fixture = new Fixture();
  const { network, channel } = fixture;
  const heartbeats = (): string[] => network.requests.splice(0).filter((request) => request.endsWith('Heartbeat'));
  await Promise.all([fixture.send(), fixture.send()]);
  await fixture.send();
  assert.equal(fixture.searches, 1);
  assert.deepEqual(heartbeats(), ['1 Heartbeat', '1 Heartbeat', '1 Heartbeat']);

  fixture.nodeId = 2;
  channel.forget();
  await fixture.send();
  assert.equal(fixture.searches, 2);
  assert.deepEqual(heartbeats(), ['2 Heartbeat']);

  network.down.add(2);
  for (const connection of network.open) connection.onClosed('reset');
  await assert.rejects(fixture.send(), { code: 'REFUSED' });

  fixture.nodeId = 3;
  await fixture.send();
  assert.equal(fixture.searches, 3);
  assert.deepEqual(heartbeats(), ['3 Heartbeat']);
});

test('retries while no coordinator is available', async () => {
  const fixture = new Fixture();
  fixture.errorCode = ErrorCode.COORDINATOR_NOT_AVAILABLE;
  const sent = fixture.send();
  for (let i = 0; i < 50; i++) {
    await settle();
    fixture.clock.advance(10);
  }
  assert.ok(fixture.searches >= 2 && fixture.searches <= 4, `${fixture.searches} searches in 500 ms`);
  fixture.errorCode = ErrorCode.NONE;
  fixture.clock.advance(1200);
  await sent;
});

test('fails immediately when the group is forbidden', async () => {
  const fixture = new Fixture();
  fixture.errorCode = ErrorCode.GROUP_AUTHORIZATION_FAILED;
  await assert.rejects(fixture.send(), { code: 'GROUP_AUTHORIZATION_FAILED' });
});

test('asks other brokers if the bootstrap server knows no coordinator', async () => {
  const fixture = new Fixture();
  fixture.cutOffPort = 9;
  void fixture.send();
  for (let i = 0; i < 50; i++) {
    await settle();
    fixture.clock.advance(10);
  }
  assert.equal(fixture.network.requests.at(-1), '1 Heartbeat');
});
