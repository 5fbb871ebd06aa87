import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PeerConnection } from '@skarab/network';
import { BrokerConnections } from './broker-connections.ts';

const connection = (id: string): PeerConnection => ({ id, isClosed: false }) as PeerConnection;

test('reports the loss of the latest heartbeat connection once', () => {
  const lost: number[][] = [];
  const connections = new BrokerConnections(({ id, epoch }) => lost.push([id, epoch]));
  const [first, second, unrelated] = [connection('1'), connection('2'), connection('3')];
  connections.onHeartbeat(first, 7, 100);
  connections.onHeartbeat(second, 7, 100);
  connections.onClosed(unrelated);
  connections.onClosed(first);
  assert.deepEqual(lost, []);
  connections.onClosed(second);
  connections.onClosed(second);
  assert.deepEqual(lost, [[7, 100]]);
});

test('reports a connection that was closed before its heartbeat was processed', () => {
  const lost: number[][] = [];
  const connections = new BrokerConnections(({ id, epoch }) => lost.push([id, epoch]));
  const closed = { ...connection('1'), isClosed: true } as PeerConnection;
  connections.onHeartbeat(closed, 7, 100);
  connections.onClosed(closed);
  assert.deepEqual(lost, [[7, 100]]);
});
