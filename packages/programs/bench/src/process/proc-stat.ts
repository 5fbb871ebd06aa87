/**
 * Reads CPU time and resident memory of a process, and CPU time of the machine, from /proc.
 *
 * On other systems than Linux every function returns undefined and the columns stay empty. CPU time is counted in clock
 * ticks of 10 ms, so a run should use at least half a second of it.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';

/** The clock ticks per second of /proc, which are the same on every Linux that Node.js runs on. */
const TICKS_PER_SECOND = 100;

/**
 * Returns the user and system time of all threads, including exited ones, in seconds; undefined if the process or /proc
 * does not exist.
 */
export function cpuSecondsOf(pid: number): number | undefined {
  const stat = readProc(`/proc/${pid}/stat`);
  return stat === undefined ? undefined : cpuSecondsIn(stat);
}

/** Adds utime and stime, fields 14 and 15. Field 2, the program's name in parentheses, can contain any character. */
export function cpuSecondsIn(stat: string): number | undefined {
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const userTicks = Number(fields[11]);
  const systemTicks = Number(fields[12]);
  return Number.isFinite(userTicks + systemTicks) ? (userTicks + systemTicks) / TICKS_PER_SECOND : undefined;
}

/**
 * Returns the busy seconds of all cores, including time stolen by the hypervisor; undefined on other systems than
 * Linux.
 */
export function machineBusySeconds(): number | undefined {
  const stat = readProc('/proc/stat');
  return stat === undefined ? undefined : busySecondsIn(stat);
}

/**
 * Parses the first line of /proc/stat: user, nice, system, idle, iowait, irq, softirq, steal. Guest time is part of
 * user time.
 */
export function busySecondsIn(stat: string): number | undefined {
  const ticks = /^cpu +(.*)$/m.exec(stat)?.[1]?.split(' ').slice(0, 8).map(Number);
  if (ticks?.length !== 8) return undefined;
  const idle = ticks[3]!;
  const ioWait = ticks[4]!;
  return (ticks.reduce((sum, value) => sum + value, 0) - idle - ioWait) / TICKS_PER_SECOND;
}

/** Returns the processes that the main thread has started. */
export function childrenOf(pid: number): number[] {
  return (readProc(`/proc/${pid}/task/${pid}/children`)?.match(/\d+/g) ?? []).map(Number);
}

/** Resident memory. */
export interface Resident {
  readonly nowMiB: number;
  /** Maximum since the process started, or since `resetPeak`. */
  readonly peakMiB: number;
}

/** Returns undefined if the process or /proc does not exist. */
export function residentOf(pid: number): Resident | undefined {
  const status = readProc(`/proc/${pid}/status`);
  return status === undefined ? undefined : residentIn(status);
}

/** Parses VmRSS and VmHWM in /proc/PID/status. */
export function residentIn(status: string): Resident | undefined {
  const kib = (name: string): number => Number(new RegExp(`^${name}:\\s+(\\d+) kB$`, 'm').exec(status)?.[1]);
  const nowMiB = kib('VmRSS') / 1024;
  const peakMiB = kib('VmHWM') / 1024;
  return Number.isFinite(nowMiB + peakMiB) ? { nowMiB, peakMiB } : undefined;
}

/** Returns the number of open file descriptors; undefined if the process or /proc does not exist. */
export function descriptorsOf(pid: number): number | undefined {
  try {
    return readdirSync(`/proc/${pid}/fd`).length;
  } catch {
    return undefined;
  }
}

/** Resets the peak of resident memory to the current value. Returns false if that failed. */
export function resetPeak(pid: number): boolean {
  try {
    writeFileSync(`/proc/${pid}/clear_refs`, '5');
    return true;
  } catch {
    return false;
  }
}

export function readProc(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
}
