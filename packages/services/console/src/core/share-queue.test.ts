import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Unknown } from './reading.ts';
import { QUEUE_CONFIGS, type QueueFacts, queueWarning } from './share-queue.ts';

const { prefix, autoCreate, enable, minInSync } = QUEUE_CONFIGS;
const healthy = { leader: 1, replicas: [1, 2], inSyncReplicas: [1, 2] };
const missing = new Unknown('it does not exist', 'UNKNOWN_TOPIC_OR_PARTITION');

function warningOf(facts: Partial<QueueFacts>, changed: Record<string, string | null> = {}): string {
  const configs = { [prefix]: 'dlq.', [autoCreate]: 'false', [enable]: 'true', [minInSync]: '2', ...changed };
  const usual = { topic: 'dlq.jobs', shareVersion: 2, partitions: [healthy] };
  return queueWarning({ ...usual, configs: new Map(Object.entries(configs)), ...facts }) ?? 'none';
}

test('says why a dead letter queue drops or delays records, or that this is unknown', () => {
  assert.equal(warningOf({}), 'none');
  assert.equal(warningOf({ partitions: missing }, { [autoCreate]: 'true' }), 'none');
  assert.match(warningOf({ shareVersion: 1 }), /dropped.*share.version/);
  assert.match(warningOf({ topic: 'foo' }), /dropped.*start with dlq\./);
  assert.match(warningOf({ partitions: missing }), /dropped.*does not exist/);
  assert.match(warningOf({}, { [enable]: 'false' }), /dropped.*group.enable=true/);
  assert.match(warningOf({ partitions: [healthy, { ...healthy, inSyncReplicas: [1] }] }), /wait for it/);
  assert.match(warningOf({}, { [enable]: null }), /cannot tell/);
});
