import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@skarab/base';
import {
  type CreateTopicsRequest,
  type CreateTopicsResponse,
  ErrorCode,
  newCreatableTopicResult,
  newCreateTopicsResponse,
} from '@skarab/protocol';
import { AutoTopicCreation } from './auto-topic-creation.ts';

const settings = { isEnabled: true, numPartitions: -1, replicationFactor: -1, internalTopics: new Map() };

test('creates the missing topics of a request together, except those in flight', async () => {
  const sent: { names: string[]; respond: (response: CreateTopicsResponse) => void }[] = [];
  const send = ({ topics }: CreateTopicsRequest): Promise<CreateTopicsResponse> =>
    new Promise((respond) => sent.push({ names: topics.map(({ name }) => name), respond }));
  const creation = new AutoTopicCreation(settings, send, silentLogger);
  creation.request(['a', 'b']);
  creation.request(['a', 'c']);
  creation.request(['b']);
  assert.deepEqual(
    sent.map(({ names }) => names),
    [['a', 'b'], ['c']],
  );
  sent[0]!.respond(newCreateTopicsResponse());
  await new Promise(setImmediate);
  creation.request(['a', 'c']);
  assert.deepEqual(sent[2]!.names, ['a']);
});

test('logs one line for each kind of error', async () => {
  const lines: unknown[] = [];
  const logger = { ...silentLogger, warn: (fields: object | string) => lines.push(fields) };
  const failures = { b: ErrorCode.POLICY_VIOLATION, c: ErrorCode.POLICY_VIOLATION, d: ErrorCode.TOPIC_ALREADY_EXISTS };
  const topics = Object.entries({ a: ErrorCode.NONE, ...failures }).map(([name, errorCode]) =>
    newCreatableTopicResult({ name, errorCode, errorMessage: 'too many' }),
  );
  const creation = new AutoTopicCreation(settings, async () => newCreateTopicsResponse({ topics }), logger);
  creation.request(['a', 'b', 'c', 'd']);
  await new Promise(setImmediate);
  assert.deepEqual(lines, [{ topics: 'b, c', error: 'POLICY_VIOLATION', message: 'too many' }]);
});
