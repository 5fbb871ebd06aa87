import assert from 'node:assert/strict';
import { test } from 'node:test';
import { includedTopics, topicPattern } from './topic-pattern.ts';

const TOPICS = ['keep.me', 'keepXme', 'orders', 'orders-1'];

for (const select of [topicPattern, includedTopics]) {
  test(`${select.name} reads a pattern as Java does`, () => {
    assert.deepEqual(TOPICS.filter(select('(?!\\Qkeep.me\\E).*')), ['keepXme', 'orders', 'orders-1']);
    assert.deepEqual(TOPICS.filter(select('\\p{Alpha}+')), ['keepXme', 'orders']);
    assert.throws(() => select('\\p{InGreek}'), /is an invalid regex/);
  });
}
