import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RequestsInFlight } from './requests-in-flight.ts';

test('a response matches only the oldest request', () => {
  const requests = new RequestsInFlight<string>(2);
  const first = {
    correlationId: requests.nextCorrelationId(),
    apiKey: 0,
    apiVersion: 13,
    deadlineMs: 100,
    context: 'a',
  };

  const second = {
    correlationId: requests.nextCorrelationId(),
    apiKey: 1,
    apiVersion: 17,
    deadlineMs: 50,
    context: 'b',
  };
  requests.add(first);

  requests.add(second);
  assert.equal(requests.isFull, true);
  assert.equal(requests.nextDeadlineMs, 50);
  assert.equal(requests.take(second.correlationId), undefined);
  assert.equal(requests.take(first.correlationId), first);
  assert.equal(requests.isFull, false);
  assert.equal(requests.nextDeadlineMs, 50);
  assert.deepEqual(requests.drain(), [second]);
  assert.equal(requests.take(second.correlationId), undefined);
  assert.equal(requests.nextDeadlineMs, undefined);
});
