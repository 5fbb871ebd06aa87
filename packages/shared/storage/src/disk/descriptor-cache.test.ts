import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DescriptorCache, type DescriptorOwner } from './descriptor-cache.ts';

function cacheWith(count: number): DescriptorCache {
  const cache = new DescriptorCache(1000);
  for (let i = 0; i < count; i++) {
    const close = (): void => cache.remove(owner);
    const owner: DescriptorOwner = { isRetained: false, path: `/${i}`, closeDescriptor: close, close };
    cache.add(owner);
  }
  return cache;
}

const outOfDescriptors = (): Promise<never> => Promise.reject(Object.assign(new Error(), { code: 'EMFILE' }));

test('calls that run out of descriptors together share the room that the first has made', async () => {
  const cache = cacheWith(100);
  const open = async (): Promise<string> => (cache.openCount < 100 ? 'opened' : outOfDescriptors());
  const results = await Promise.all(Array.from({ length: 16 }, () => cache.withRoomFor(open)));
  assert.deepEqual(new Set(results), new Set(['opened']));
  assert.equal(cache.openCount, 50);
});

test('a call makes room again if others have taken it, and fails once nothing can be closed', async () => {
  const cache = cacheWith(100);
  await cache.withRoomFor(async () => (cache.openCount < 20 ? 'opened' : outOfDescriptors()));
  assert.equal(cache.openCount, 12);
  await assert.rejects(cache.withRoomFor(outOfDescriptors), { code: 'EMFILE' });
});
