import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProducerIds } from './producer-ids.ts';

test('returns every ID once, across blocks and for concurrent callers', async () => {
  let first = 0;
  const ids = new ProducerIds(async () => {
    first += 10;
    return { first: first - 10, length: 10 };
  });
  const allocated = await Promise.all(Array.from({ length: 25 }, () => ids.next()));
  assert.deepEqual(
    [...allocated].sort((a, b) => a - b),
    Array.from({ length: 25 }, (_, i) => i),
  );
});

test('retries after a failed allocation', async () => {
  let attempts = 0;
  const ids = new ProducerIds(async () => {
    attempts++;
    if (attempts === 1) throw new Error('no controller');
    return { first: 5, length: 1 };
  });
  await assert.rejects(ids.next(), /no controller/);
  assert.equal(await ids.next(), 5);
});

test('takeNow returns null and requests a block when no ID is available', async () => {
  let first = 0;
  const ids = new ProducerIds(async () => {
    first += 2;
    return { first: first - 2, length: 2 };
  });
  assert.equal(ids.takeNow(), null);
  await ids.whenAvailable();
  assert.deepEqual([ids.takeNow(), ids.takeNow(), ids.takeNow()], [0, 1, null]);
  await ids.whenAvailable();
  assert.deepEqual([ids.takeNow(), ids.takeNow()], [2, 3]);
});
