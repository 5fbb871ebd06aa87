import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KafkaError, silentLogger, systemClock } from '@skarab/base';
import { type MirrorContext, RETRY_MS, repeat } from './clients.ts';

test('repeats a round soon after a failure, but not after a permanent error', async () => {
  const codes = ['TIMEOUT', 'CLUSTER_AUTHORIZATION_FAILED', 'SECURITY_DISABLED'];
  const [delays, stop] = [[] as number[], new AbortController()];
  const after = (delayMs: number, callback: () => void) => {
    delays.push(delayMs);
    return systemClock.after(0, callback);
  };
  const context = { clock: { after }, logger: silentLogger, signal: stop.signal } as unknown as MirrorContext;
  await repeat(context, 600_000, 'cannot', async () => {
    const code = codes.shift();
    if (code === undefined) stop.abort();
    else throw new KafkaError(code, 'failed');
  });
  assert.deepEqual(delays.slice(0, 3), [RETRY_MS, 600_000, 600_000]);
});
