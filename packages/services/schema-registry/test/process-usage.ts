import { readFileSync } from 'node:fs';

const TICKS_PER_SECOND = 100;

/** Returns the CPU time of a process so far, and its resident memory, on Linux. */
export function usageOf(pid: number): { readonly cpuMs: number; readonly megabytes: number } {
  const [user, system] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]!.split(' ').slice(11, 13);
  const [, kilobytes] = /VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))!;
  const cpuMs = ((Number(user) + Number(system)) * 1000) / TICKS_PER_SECOND;
  return { cpuMs, megabytes: Math.round(Number(kilobytes) / 1000) };
}
