import assert from 'node:assert/strict';
import { test } from 'node:test';
import { needsLinux } from '../../../../../tests/harness/platforms.ts';
import { readCpu, usageBetween } from './cpu-usage.ts';
import { busySecondsIn, cpuSecondsIn, cpuSecondsOf, residentIn, residentOf } from './proc-stat.ts';
import { counterIn } from './tcp-counters.ts';

test('CPU time is user plus system time, for any program name', () => {
  const stat = '4242 (a) b (c) S 1 4242 4242 0 -1 4194560 1 2 3 4 150 50 0 0 20 0 11 0 12345 1 2';
  assert.equal(cpuSecondsIn(stat), 2);
  assert.equal(cpuSecondsIn('4242 (cut'), undefined);
});

const reading = (coarseSeconds: number, threads: Record<number, number>) => ({
  pid: 1,
  coarseSeconds,
  secondsByThread: new Map(Object.entries(threads).map(([id, seconds]) => [Number(id), seconds])),
});

test('CPU usage is the sum of the threads, including new ones', () => {
  const [begin, end] = [reading(3, { 1: 1, 2: 2 }), reading(3.87, { 1: 1.5, 2: 2.25, 3: 0.125 })];
  assert.deepEqual(usageBetween(begin, end, []), { seconds: 0.875, eventLoopSeconds: 0.5, jitSeconds: Number.NaN });
  assert.deepEqual(usageBetween(begin, end, [2]), { seconds: 0.875, eventLoopSeconds: Number.NaN, jitSeconds: 0.25 });
});

test('CPU usage includes threads that have exited, and is unknown if the process has', () => {
  const begin = reading(3, { 1: 1, 2: 2 });
  assert.equal(usageBetween(begin, reading(5, { 1: 1.5 }), []).seconds, 1.98);
  assert.equal(usageBetween(begin, readCpu(2 ** 30), []).seconds, Number.NaN);
});

test('busy time excludes idle and I/O wait time', () => {
  assert.equal(busySecondsIn('cpu  100 20 30 9999 8888 1 2 47 5 5\ncpu0 1 1 1 1 1 1 1 1 0 0\n'), 2);
  assert.equal(busySecondsIn('intr 5\n'), undefined);
});

test('resident memory is read in MiB', () => {
  const status = 'Name:\tnode\nVmPeak:\t  9999 kB\nVmHWM:\t   20480 kB\nVmRSS:\t   10240 kB\n';
  assert.deepEqual(residentIn(status), { nowMiB: 10, peakMiB: 20 });
  assert.equal(residentIn('Name:\tkthreadd\n'), undefined);
});

test('finds a TCP counter by its name', () => {
  const netstat = 'TcpExt: SyncookiesSent DelayedACKs Other\nTcpExt: 1 77 3\nIpExt: DelayedACKs\nIpExt: 5\n';
  assert.equal(counterIn(netstat, 'TcpExt', 'DelayedACKs'), 77);
  assert.equal(counterIn(netstat, 'TcpExt', 'Missing'), undefined);
  assert.equal(counterIn('', 'TcpExt', 'DelayedACKs'), undefined);
});

test('returns undefined for a process that does not exist', needsLinux, () => {
  assert.equal(cpuSecondsOf(2 ** 30), undefined);
  assert.equal(residentOf(2 ** 30), undefined);
  assert.ok((cpuSecondsOf(process.pid) ?? 0) > 0);
  assert.ok((residentOf(process.pid)?.nowMiB ?? 0) > 10);
});
