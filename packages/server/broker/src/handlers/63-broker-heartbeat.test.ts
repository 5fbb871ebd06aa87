import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ControllerApi } from '@skarab/metadata';
import { ErrorCode, newBrokerHeartbeatRequest, newBrokerHeartbeatResponse } from '@skarab/protocol';
import { BrokerConnections } from '../controller/broker-connections.ts';
import type { RequestContext } from '../dispatch/request-context.ts';
import { brokerHeartbeatHandler } from './63-broker-heartbeat.ts';

/** Returns the brokers that are reported as lost if a connection closes after one heartbeat. */
async function lostAfter(errorCode: ErrorCode, mayAct: boolean): Promise<number[][]> {
  const lost: number[][] = [];
  const connections = new BrokerConnections(({ id, epoch }) => lost.push([id, epoch]));
  const controller = {
    processBrokerHeartbeat: () => Promise.resolve(newBrokerHeartbeatResponse({ errorCode })),
  } as unknown as ControllerApi;
  const connection = { id: '1', isClosed: false };
  const context = { connection, isAuthorizedForCluster: () => mayAct, apiVersion: 2 } as unknown as RequestContext;
  const handler = brokerHeartbeatHandler(controller, connections);
  const request = newBrokerHeartbeatRequest({ brokerId: 7, brokerEpoch: 100n });
  await (handler.handle(context, request) as Promise<unknown>).catch(() => {});
  connections.onClosed(connection as never);
  return lost;
}

test('reports a broker as lost when the connection of its heartbeats closes', async () => {
  assert.deepEqual(await lostAfter(ErrorCode.NONE, true), [[7, 100]]);
});

test('does not report a broker whose heartbeat was rejected', async () => {
  assert.deepEqual(await lostAfter(ErrorCode.STALE_BROKER_EPOCH, true), []);
  assert.deepEqual(await lostAfter(ErrorCode.NONE, false), []);
});
