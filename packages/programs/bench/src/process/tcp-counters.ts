/**
 * Reads the machine's TCP counters. They explain unexpected latencies: a round trip of 40 ms over loopback is a delayed
 * ACK.
 */
import { readProc } from './proc-stat.ts';

/**
 * Returns the number of ACKs that the delayed-ACK timer has sent since the machine started; undefined on other systems
 * than Linux.
 */
export function delayedAcks(): number | undefined {
  return counterIn(readProc('/proc/net/netstat') ?? '', 'TcpExt', 'DelayedACKs');
}

/** Finds a counter in /proc/net/netstat, which has a line of names and a line of values for each group. */
export function counterIn(netstat: string, group: string, name: string): number | undefined {
  const [names, values] = netstat
    .split('\n')
    .filter((line) => line.startsWith(`${group}: `))
    .map((line) => line.split(' '));
  const value = Number(values?.[names?.indexOf(name) ?? -1]);
  return Number.isFinite(value) ? value : undefined;
}
