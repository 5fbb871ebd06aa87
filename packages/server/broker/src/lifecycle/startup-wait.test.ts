import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { reportWait, type StartupWait } from './startup-wait.ts';

function begin(changes: Partial<StartupWait> = {}) {
  const clock = new ManualClock(0);
  const lines: string[] = [];
  const stopping = new AbortController();
  const at = (level: string) => (_: object, line: string) =>
    lines.push(`${clock.monotonicMs() / 1000} ${level} ${line}`);
  const logger = { ...silentLogger, info: at('info'), warn: at('warn') };
  const work = Promise.withResolvers<void>();
  const wait = { what: 'a leader', obstacle: () => 'a:1 is down', ...changes };
  const ended = reportWait(wait, work.promise, { clock, logger, signal: stopping.signal });
  return { clock, lines, stopping, work, ended };
}

test('does not log a short wait', async () => {
  const { clock, lines, work, ended } = begin();
  clock.advance(4900);
  work.resolve();
  await ended;
  clock.advance(60_000);
  assert.deepEqual(lines, []);
});

test('warns at growing intervals, and logs the end', async () => {
  const { clock, lines, work, ended } = begin();
  clock.advance(210_000);
  work.resolve();
  await ended;
  const warnings = [5, 10, 20, 40, 80, 140, 200].map((time) => `${time} warn waiting for a leader: a:1 is down`);
  assert.deepEqual(lines, [...warnings, '210 info finished waiting for a leader']);
});

test('neither warns nor times out until there is an obstacle', async () => {
  let obstacle: string | undefined;
  const { clock, lines, ended } = begin({ obstacle: () => obstacle, timeout: { ms: 2000, setting: 'limit.ms' } });
  clock.advance(9000);
  obstacle = 'b:2 is down';
  clock.advance(2000);
  await assert.rejects(ended, { message: 'timed out after 2000 ms (limit.ms) waiting for a leader: b:2 is down' });
  assert.deepEqual(lines, ['5 info waiting for a leader', '10 warn waiting for a leader: b:2 is down']);
});

test('logs nothing after the node has stopped', () => {
  const { clock, lines, stopping } = begin();
  stopping.abort();
  clock.advance(60_000);
  assert.deepEqual(lines, []);
});
