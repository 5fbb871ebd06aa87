import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConnectionSlots, type CountedListener } from './connection-slots.ts';

const unlimited = (): number => Number.POSITIVE_INFINITY;

function listener(events: string[], name: string, overrides: Partial<CountedListener> = {}): CountedListener {
  return {
    maxConnections: unlimited,
    isProtected: false,
    onFree: () => events.push(`${name} free`),
    closeLongestIdle: () => {
      events.push(`${name} closes one`);
      return true;
    },
    ...overrides,
  };
}

test('the limit of an address applies to all listeners together', () => {
  const slots = new ConnectionSlots({ maxConnections: unlimited, maxConnectionsPerAddress: () => 2 });
  const [a, b] = [listener([], 'a'), listener([], 'b')];
  slots.register(a);
  slots.register(b);
  slots.take(a, '::1');
  assert.equal(slots.hasReachedLimit('::1'), false);
  slots.take(b, '::1');
  assert.equal(slots.hasReachedLimit('::1'), true);
  assert.equal(slots.hasReachedLimit('::2'), false);
  slots.release(a, '::1');
  assert.equal(slots.hasReachedLimit('::1'), false);
});

test('limits each listener and all listeners together, and notifies them of a free slot', () => {
  const events: string[] = [];
  const slots = new ConnectionSlots({ maxConnections: () => 3, maxConnectionsPerAddress: unlimited });
  const [a, b] = [listener(events, 'a', { maxConnections: () => 1 }), listener(events, 'b')];
  slots.register(a);
  slots.register(b);
  slots.take(a, '::1');
  assert.deepEqual([slots.isFreeFor(a), slots.isFreeFor(b)], [false, true]);
  slots.take(b, '::1');
  slots.take(b, '::1');
  assert.deepEqual([slots.isFreeFor(a), slots.isFreeFor(b)], [false, false]);
  assert.deepEqual(events, []);
  slots.release(a, '::1');
  assert.deepEqual([slots.isFreeFor(a), slots.isFreeFor(b)], [true, true]);
  assert.deepEqual(events, ['a free', 'b free']);
});

test('a protected listener gets a slot when none is free, and another listener closes a connection', () => {
  const events: string[] = [];
  const slots = new ConnectionSlots({ maxConnections: () => 1, maxConnectionsPerAddress: unlimited });
  const [brokers, clients] = [listener(events, 'brokers', { isProtected: true }), listener(events, 'clients')];
  slots.register(brokers);
  slots.register(clients);
  slots.take(clients, '::1');
  assert.deepEqual([slots.isFreeFor(brokers), slots.isFreeFor(clients)], [true, false]);
  slots.take(brokers, '::1');
  assert.deepEqual(events, ['clients closes one']);
});
