import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '@skarab/base/testing';
import { ServiceManager } from './service-manager.ts';

test('extends the time limits while the node starts and stops, and always feeds the watchdog', () => {
  const sent: string[] = [];
  const clock = new ManualClock(0);
  const service = new ServiceManager((message) => sent.push(message.split('\n')[0]!), 40_000, clock);

  const during = (action: () => void): string[] => {
    sent.length = 0;
    action();
    clock.advance(20_000);
    return [...sent];
  };

  const extension = 'EXTEND_TIMEOUT_USEC=30000000';
  assert.deepEqual(
    during(() => service.starting()),
    ['STATUS=Recovering logs and joining the cluster', extension, 'WATCHDOG=1', extension],
  );
  assert.deepEqual(
    during(() => service.ready('Serving')),
    ['READY=1', 'WATCHDOG=1'],
  );
  assert.deepEqual(
    during(() => service.stopping()),
    ['STOPPING=1', extension, 'WATCHDOG=1', extension],
  );
});

test('there is no service manager without NOTIFY_SOCKET', () => {
  assert.equal(ServiceManager.of({ WATCHDOG_USEC: '1' }), undefined);
});
