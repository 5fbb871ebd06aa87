import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KafkaError } from '@skarab/base';
import { read, toConsoleError } from './console-error.ts';

test('a refusal by JVM Kafka is shown without its dump of the request', async () => {
  const dump = 'Request Request(processor=5, session=Session@50269bb6, envelope=Some(x)) needs DESCRIBE permission.';
  const error = new KafkaError('CLUSTER_AUTHORIZATION_FAILED', `cannot describe ACLs: ${dump}`);
  const expected = 'cannot describe ACLs: This needs DESCRIBE permission.';
  assert.equal((toConsoleError(error) as Error).message, expected);
  assert.equal((await read<never>(Promise.reject(error))).reason, expected);
});
