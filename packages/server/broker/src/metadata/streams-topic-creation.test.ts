import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import {
  type CreateTopicsRequest,
  type CreateTopicsResponse,
  ErrorCode,
  newCreatableTopic,
  newCreatableTopicResult,
  newCreateTopicsResponse,
} from '@skarab/protocol';
import { ANONYMOUS } from '@skarab/security';
import { StreamsTopicCreation } from './streams-topic-creation.ts';

const topics = ['a', 'b'].map((name) => newCreatableTopic({ name }));

/** Requests stay in flight until the test calls `respond`. */
function creation() {
  const clock = new ManualClock(0);
  const sent: { request: CreateTopicsRequest; respond: (response: CreateTopicsResponse) => void }[] = [];
  const send = (request: CreateTopicsRequest) =>
    new Promise<CreateTopicsResponse>((respond) => void sent.push({ request, respond }));
  return { clock, sent, topics: new StreamsTopicCreation(send, clock, silentLogger) };
}

function responseWith(errors: Readonly<Record<string, ErrorCode>>): CreateTopicsResponse {
  return newCreateTopicsResponse({
    topics: Object.entries(errors).map(([name, errorCode]) =>
      newCreatableTopicResult({ name, errorCode, errorMessage: 'why' }),
    ),
  });
}

const client = { principal: ANONYMOUS, host: '127.0.0.1', clientId: 'app' };

test('does not request a topic again while its creation is in flight', async () => {
  const { sent, topics: creating } = creation();
  creating.request(topics, client, 1000);
  creating.request([...topics, newCreatableTopic({ name: 'c' })], client, 1000);
  assert.deepEqual(
    sent.map(({ request }) => request.topics.map(({ name }) => name)),
    [['a', 'b'], ['c']],
  );
  sent[0]!.respond(responseWith({ a: ErrorCode.NONE, b: ErrorCode.TOPIC_ALREADY_EXISTS }));
  await Promise.resolve();
  await Promise.resolve();
  assert.equal(creating.errorsOf(['a', 'b', 'c']).size, 0);
  creating.request(topics, client, 1000);
  assert.equal(sent.length, 3);
});

test('reports a failed creation, and retries it only after the error has expired', async () => {
  const { clock, sent, topics: creating } = creation();
  creating.request(topics, client, 1000);
  sent[0]!.respond(responseWith({ a: ErrorCode.POLICY_VIOLATION, b: ErrorCode.NONE }));
  await Promise.resolve();
  await Promise.resolve();
  assert.deepEqual([...creating.errorsOf(['a', 'b'])], [['a', 'why']]);
  creating.request(topics.slice(0, 1), client, 1000);
  assert.equal(sent.length, 1);
  clock.advance(1000);
  assert.equal(creating.errorsOf(['a']).size, 0);
  creating.request(topics.slice(0, 1), client, 1000);
  assert.equal(sent.length, 2);
});
