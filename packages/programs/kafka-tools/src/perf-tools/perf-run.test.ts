import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MAX_TIMER_MS } from '../stop-request.ts';
import { parseToolArguments } from '../tool-arguments.ts';
import { PERF_OPTIONS } from './perf-options.ts';
import { perfRun } from './perf-run.ts';

test('limits --timeout to what a timer supports', () => {
  const line = '--bootstrap-server a:1 --num-records 5 --timeout';
  const timeoutOf = (ms: string) =>
    perfRun(parseToolArguments(PERF_OPTIONS, [...line.split(' '), ms]), 'test').timeoutMs;
  assert.deepEqual([timeoutOf('20000'), timeoutOf('9223372036854775807')], [20_000, MAX_TIMER_MS]);
});
