import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { type Address, NodeChannel, type NodeChannelOptions } from '@skarab/connections';
import { listGroupsApi, newListGroupsRequest, newListGroupsResponse } from '@skarab/protocol';
import { FakeCluster, settle } from './fake-cluster.ts';

const PORT = 9;

/** A channel to one node, and a way to send a request through it. */
function channelTo(changes: Partial<NodeChannelOptions> = {}) {
  const network = new FakeCluster(() => newListGroupsResponse());
  const clock = new ManualClock(0);
  const channel = new NodeChannel({
    node: 'node 2',
    address: () => ({ host: 'node2', port: PORT }),
    clientId: 'test',
    dialer: network,
    maxInFlight: 5,
    maxResponseBytes: 1 << 20,
    setupTimeout: { initialMs: 100, maxMs: 1000 },
    reconnect: { initialMs: 50, maxMs: 1000 },
    requestTimeoutMs: 1000,
    clock,
    random: seededRandom(1),
    ...changes,
  });
  const send = (): Promise<unknown> => channel.send(listGroupsApi, newListGroupsRequest(), 1000);
  return { network, clock, channel, send };
}

test('requests share one connection, which is replaced after it breaks', async () => {
  const { network, channel, send } = channelTo();
  assert.equal(channel.inFlight, undefined);
  await Promise.all([send(), send()]);
  await send();
  assert.equal(channel.inFlight, 0);
  assert.equal(network.dialed.length, 1);
  network.open[0]!.onClosed('reset');
  assert.equal(channel.inFlight, undefined);
  await send();
  assert.equal(network.dialed.length, 2);
});

test('a failed attempt to connect fails its requests immediately, and the next attempt waits longer each time', async () => {
  const { network, clock, channel, send } = channelTo();
  network.down.add(PORT);
  await assert.rejects(send(), { code: 'REFUSED' });
  assert.ok(channel.reconnectDelayMs >= 40 && channel.reconnectDelayMs <= 60);

  const second = assert.rejects(send(), { code: 'REFUSED' });
  clock.advance(39);
  await settle();
  assert.equal(network.dialed.length, 1);

  clock.advance(21);
  await second;
  assert.equal(network.dialed.length, 2);

  network.down.clear();
  const third = send();
  clock.advance(79);
  await settle();
  assert.equal(network.dialed.length, 2);

  clock.advance(41);
  await third;
  assert.equal(network.dialed.length, 3);
  assert.equal(channel.reconnectDelayMs, 0);
});

test('connects to the new address of a node that moves, and fails while the address is unknown', async () => {
  let address: Address | undefined = { host: 'here', port: 1 };
  const { network, send } = channelTo({ address: () => address, reconnect: { initialMs: 0, maxMs: 0 } });
  await send();
  address = { host: 'there', port: 2 };
  await send();
  assert.deepEqual(network.dialed, [
    { host: 'here', port: 1 },
    { host: 'there', port: 2 },
  ]);
  network.open[1]!.onClosed('reset');
  address = undefined;
  await assert.rejects(send(), { code: 'UNKNOWN_ADDRESS' });
});

test('a closed channel fails requests, also those that wait for a connection', async () => {
  const { channel, send } = channelTo();
  const early = send();
  channel.close();
  await assert.rejects(early, { code: 'STATE' });
  await assert.rejects(send(), { code: 'STATE' });
});

test('onLost is called when an open connection breaks, not when connecting fails or the channel is closed', async () => {
  let lost = 0;
  const { network, clock, channel, send } = channelTo({ onLost: () => lost++ });
  await send();
  network.open[0]!.onClosed('connection reset');
  assert.equal(lost, 1);
  network.down.add(PORT);
  await assert.rejects(send(), { code: 'REFUSED' });
  assert.equal(lost, 1);
  network.down.clear();
  clock.advance(1000);
  await send();
  channel.close();
  assert.equal(lost, 1);
});

test('closing a channel fails the requests that wait for an address where nothing responds', async () => {
  let closes = 0;
  const { channel, send } = channelTo({ dialer: { dial: () => ({ write: () => {}, close: () => void closes++ }) } });
  const failed = assert.rejects(send(), /the channel to node 2 is closed/);
  await settle();
  channel.close();
  assert.equal(closes, 1);
  await failed;
});
