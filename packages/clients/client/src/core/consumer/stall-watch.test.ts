import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StallWatch } from './stall-watch.ts';

test('reports each stall once, and again after progress', () => {
  const watch = new StallWatch({ handlerMs: 100, heartbeatMs: 50, fetchMs: 1000 });
  watch.set('handler', 0);
  watch.set('heartbeat', 10);
  assert.deepEqual([watch.report(59), watch.nextMs], [[], 60]);
  assert.deepEqual(watch.report(60), [{ what: 'heartbeat', forMs: 50 }]);
  assert.deepEqual([watch.report(99), watch.nextMs], [[], 100]);
  assert.deepEqual(
    watch.current(100).map(({ what }) => what),
    ['handler', 'heartbeat'],
  );
  watch.set('heartbeat', 100);
  watch.set('handler', undefined);
  assert.deepEqual(watch.report(150), [{ what: 'heartbeat', forMs: 50 }]);
});
