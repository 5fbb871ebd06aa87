/**
 * Measures the CPU time that a process uses between two moments. /proc/PID/stat counts ticks of 10 ms, but includes
 * threads that have exited. The scheduler counts nanoseconds, but only for living threads. This file combines the two.
 */
import { readdirSync } from 'node:fs';
import { cpuSecondsOf, readProc } from './proc-stat.ts';

/** User time and system time are each rounded down to a tick. */
const ROUNDING_SECONDS = 0.02;
const JIT_THREAD = /^C[12] Compiler/;

/** The CPU seconds that a process has used so far. */
export interface CpuReading {
  readonly pid: number;
  readonly coarseSeconds: number;
  readonly secondsByThread: ReadonlyMap<number, number>;
}

export interface CpuUsage {
  readonly seconds: number;
  /** The share of the main thread, which is the event loop of Node.js. NaN for a JVM. */
  readonly eventLoopSeconds: number;
  /** The share of a JVM's compiler threads. NaN for other programs. */
  readonly jitSeconds: number;
}

/** `coarseSeconds` is NaN if the process does not exist. */
export function readCpu(pid: number): CpuReading {
  const threads = threadsOf(pid).flatMap((id): [number, number][] => {
    const line = readProc(`/proc/${pid}/task/${id}/schedstat`);
    return line === undefined ? [] : [[id, Number.parseInt(line, 10) / 1e9]];
  });
  return { pid, coarseSeconds: cpuSecondsOf(pid) ?? Number.NaN, secondsByThread: new Map(threads) };
}

/** Returns the IDs of a JVM's compiler threads; none for other programs. */
export function jitThreadsOf(pid: number): number[] {
  return threadsOf(pid).filter((id) => JIT_THREAD.test(readProc(`/proc/${pid}/task/${id}/comm`) ?? ''));
}

export function usageBetween(begin: CpuReading, end: CpuReading, jitThreads: readonly number[]): CpuUsage {
  const usedBy = (id: number): number =>
    (end.secondsByThread.get(id) ?? Number.NaN) - (begin.secondsByThread.get(id) ?? 0);
  const sumOf = (ids: Iterable<number>): number => [...ids].reduce((total, id) => total + usedBy(id), 0);
  const isJvm = jitThreads.length > 0;

  return {
    seconds: Math.max(sumOf(end.secondsByThread.keys()), end.coarseSeconds - begin.coarseSeconds - ROUNDING_SECONDS),
    eventLoopSeconds: isJvm ? Number.NaN : usedBy(end.pid),
    jitSeconds: isJvm ? sumOf(jitThreads) : Number.NaN,
  };
}

function threadsOf(pid: number): number[] {
  try {
    return readdirSync(`/proc/${pid}/task`).map(Number);
  } catch {
    return [];
  }
}
