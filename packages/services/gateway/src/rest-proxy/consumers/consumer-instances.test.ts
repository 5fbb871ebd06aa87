import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import type { ConsumerInstance } from './consumer-instance.ts';
import { ConsumerInstances } from './consumer-instances.ts';

const name = { group: 'g', name: 'one' };

function setUp() {
  const clock = new ManualClock(0);
  const instances = new ConsumerInstances({ idleMs: 1000, maxInstances: 2, clock, logger: silentLogger });
  const closed: string[] = [];
  const create = (id: string) => () => ({ close: async () => void closed.push(id) }) as unknown as ConsumerInstance;
  return { clock, instances, closed, create };
}

test('closes instances without requests, but not during one', async () => {
  const { clock, instances, closed, create } = setUp();
  instances.add(name, 'User:alice', create('one'));
  const request = Promise.withResolvers<void>();
  const used = instances.use(name, 'User:alice', () => request.promise);
  clock.advance(5000);
  assert.deepEqual(closed, []);
  request.resolve();
  await used;
  clock.advance(900);
  assert.deepEqual(closed, []);
  clock.advance(500);
  assert.deepEqual(closed, ['one']);
  await assert.rejects(instances.delete(name, 'User:alice'), { errorCode: 40403 });
});

test('hides instances from other callers, and limits their number', async () => {
  const { instances, closed, create } = setUp();
  instances.add(name, 'User:alice', create('one'));
  await assert.rejects(instances.delete(name, 'User:bob'), { errorCode: 40403 });
  assert.throws(() => instances.add(name, 'User:bob', create('other')), { errorCode: 40902 });
  instances.add({ group: 'g', name: 'two' }, 'User:bob', create('two'));
  assert.throws(() => instances.add({ group: 'g', name: 'three' }, 'User:bob', create('three')), { status: 503 });
  await instances.close();
  assert.deepEqual(closed, ['one', 'two']);
});

test('one caller cannot use up all instances', () => {
  const clock = new ManualClock(0);
  const instances = new ConsumerInstances({ idleMs: 1000, maxInstances: 8, clock, logger: silentLogger });
  const add = (owner: string, id: number): void =>
    instances.add({ group: owner, name: `${id}` }, owner, () => ({}) as unknown as ConsumerInstance);
  for (const id of [1, 2]) add('User:greedy', id);
  assert.throws(() => add('User:greedy', 3), { status: 503 });
  add('User:other', 1);
  for (const id of [1, 2, 3]) add('User:ANONYMOUS', id);
});
