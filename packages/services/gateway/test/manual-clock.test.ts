import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom, systemClock } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { GatewayServer } from '@skarab/gateway';
import { startBroker } from '@skarab/testing';

test('a gateway on a manual clock closes an idle consumer instance when that clock says so', async () => {
  const clock = Object.assign(new ManualClock(0), { soon: systemClock.soon });
  await using broker = await startBroker();
  const kafka = await broker.client();
  await using gateway = await GatewayServer.start({ kafka, port: 0, clock, random: seededRandom(1) });
  const metric = async (name: string): Promise<number> =>
    Number(new RegExp(`^${name} (.*)$`, 'm').exec(await (await fetch(`${gateway.url}/metrics`)).text())?.[1]);
  const headers = { 'content-type': 'application/vnd.kafka.v2+json' };
  const created = await fetch(`${gateway.url}/consumers/readers`, { method: 'POST', headers, body: '{"name":"one"}' });
  const { base_uri: instance } = (await created.json()) as { base_uri: string };
  clock.advance(299_000);
  assert.equal(await metric('gateway_consumer_instances'), 1);
  clock.advance(76_000);
  assert.equal(await metric('gateway_consumer_instances'), 0);
  assert.equal((await fetch(`${instance}/subscription`)).status, 404);
  // No request has taken any time on this clock.
  assert.equal(await metric('http_server_request_duration_seconds_sum.*/metrics.*'), 0);
});
