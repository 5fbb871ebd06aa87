/**
 * Describes the machine in the report.
 */
import { statfsSync } from 'node:fs';
import { cpus, release, totalmem, type } from 'node:os';
import { readProc } from '../process/proc-stat.ts';

/** `workDirectory` is the parent of the servers' data directories. */
export function describeMachine(workDirectory: string): Record<string, string | number> {
  const { blocks, bavail, bsize } = statfsSync(workDirectory);
  return {
    cpu: cpus()[0]?.model ?? 'unknown',
    cpus: cpus().length,
    memoryGiB: Math.round(totalmem() / 2 ** 30),
    system: `${type()} ${release()}`,
    node: process.version,
    loopbackMtu: Number(readProc('/sys/class/net/lo/mtu')),
    dataDiskGiB: Math.round((blocks * bsize) / 2 ** 30),
    dataDiskFreeGiB: Math.round((bavail * bsize) / 2 ** 30),
  };
}
