import assert from 'node:assert/strict';
import { test } from 'node:test';
import { javaHashCode } from '@skarab/base/java';
import { TimelineTableOrder } from './timeline-table-order.ts';

test("Kafka's timeline table iterates by bucket, newest key first", () => {
  const order = new TimelineTableOrder();
  const keys = ['uniform', 'range'];
  for (const [size] of keys.entries()) order.onPut(size);
  assert.deepEqual(order.sort(keys), ['uniform', 'range']);
  assert.equal(javaHashCode('uniform'), -286926412);
});
