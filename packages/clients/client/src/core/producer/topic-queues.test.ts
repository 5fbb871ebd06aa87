import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { ProducerBatch, SINGLE } from './producer-batch.ts';
import { TopicQueues } from './topic-queues.ts';

function topicOf(partitions: number, adaptivePartitioning = true): TopicQueues {
  const topic = new TopicQueues('t', { batchSize: 1000, ignoreKeys: false, adaptivePartitioning }, seededRandom(1));
  topic.resize(partitions);
  return topic;
}

/** Returns how many of 4,000 batches go to each partition. */
function distribute(topic: TopicQueues, isAvailable: (partition: number) => boolean = () => true): number[] {
  const counts = topic.partitions.map(() => 0);
  for (let i = 0; i < 4000; i++) counts[topic.select(null, 1000, { isAvailable })]!++;
  return counts;
}

test('records without a key fill a batch before they go to another partition', () => {
  const topic = topicOf(100);
  const selected = Array.from({ length: 30 }, () => topic.select(null, 100, { isAvailable: () => true }));
  for (const start of [0, 10, 20]) assert.equal(new Set(selected.slice(start, start + 10)).size, 1);
  assert.equal(new Set(selected).size, 3);
});

test('batches go to available partitions, and less often to those with waiting batches', () => {
  const topic = topicOf(4);
  for (const count of distribute(topic)) assert.ok(count > 900 && count < 1100, String(count));
  for (let i = 0; i < 3; i++) topic.partitions[0]!.add(new ProducerBatch({}, SINGLE, Buffer.alloc(100), 0, i));
  const [slow, fast] = distribute(topic, (partition) => partition < 2) as [number, number];
  assert.ok(slow > 700 && slow < 900, `${slow} of 4,000 instead of a fifth`);
  assert.equal(slow + fast, 4000);
  const even = topicOf(2, false);
  for (let i = 0; i < 3; i++) even.partitions[0]!.add(new ProducerBatch({}, SINGLE, Buffer.alloc(100), 0, i));
  for (const count of distribute(even)) assert.ok(count > 1900 && count < 2100, String(count));
});

test('a rack-aware producer uses the partitions that are led in its rack, and the others only if none is available', () => {
  const topic = topicOf(4);
  const usedWith = (available: readonly number[]) => {
    const leaders = { isAvailable: (one: number) => available.includes(one), isNear: (one: number) => one < 2 };
    return [...new Set(Array.from({ length: 100 }, () => topic.select(null, 1000, leaders)))].sort();
  };
  assert.deepEqual(usedWith([0, 1, 2, 3]), [0, 1]);
  assert.deepEqual(usedWith([1, 2, 3]), [1]);
  assert.deepEqual(usedWith([2, 3]), [2, 3]);
});
