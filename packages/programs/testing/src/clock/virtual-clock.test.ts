import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from './virtual-clock.ts';

test('fires overdue timers in the order of their deadlines, each of them once', () => {
  const clock = new VirtualClock();
  const fired: string[] = [];
  const repeat = (): void => {
    fired.push('repeated');
    clock.after(1000, repeat);
  };
  clock.after(60_000, () => fired.push('minute'));
  clock.after(1000, repeat);
  const cancelled = clock.after(70_000, () => fired.push('cancelled'));
  clock.after(65_000, () => cancelled.cancel());
  clock.after(3_600_000, () => fired.push('hour'));
  clock.skip(600_000);
  clock.fireOverdue();
  assert.deepEqual(fired, ['repeated', 'minute']);
  clock.skip(3_000_000);
  clock.fireOverdue();
  assert.deepEqual(fired, ['repeated', 'minute', 'repeated', 'hour']);
});

test('fires a timer at its new time after a jump', async () => {
  const clock = new VirtualClock();
  const fired = new Promise<void>((resolve) => clock.after(60_000, resolve));
  clock.skip(59_990);
  clock.fireOverdue();
  const keepAlive = setTimeout(() => {}, 5000);
  await fired;
  clearTimeout(keepAlive);
});
