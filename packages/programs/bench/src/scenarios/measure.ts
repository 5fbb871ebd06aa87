/**
 * Measures one run of a load, between its BEGIN and END marks: the CPU time of broker and client, memory, and delayed
 * ACKs.
 */
import { jitThreadsOf, readCpu, usageBetween } from '../process/cpu-usage.ts';
import type { LineProcess, Options } from '../process/line-process.ts';
import { cpuSecondsOf, machineBusySeconds, resetPeak, residentOf } from '../process/proc-stat.ts';
import { delayedAcks } from '../process/tcp-counters.ts';
import type { Measurement } from '../report/metrics.ts';

/** How long a load may take beyond its `seconds`. It exceeds the Java producer's delivery timeout. */
const GRACE_MS = 150_000;

/** A second load process that is part of the scenario. Its CPU time counts as the client's, not as a disturbance. */
interface Neighbour {
  readonly pid: number;
  /** Called when the measured part begins. */
  onBegin?(): void;
}

/**
 * Runs a load and measures the server. CPU and memory are totals of its nodes. A JVM's compiler threads don't count as
 * CPU time of the broker, because they would be idle in a JVM that has run for days.
 */
export async function measure(
  load: LineProcess,
  name: string,
  options: Options,
  brokerPids: readonly number[],
  neighbour?: Neighbour,
): Promise<Measurement> {
  const clients = neighbour === undefined ? [load] : [load, neighbour];
  const read = () => ({
    brokers: brokerPids.map(readCpu),
    client: sum(clients.map(({ pid }) => cpuSecondsOf(pid) ?? Number.NaN)),
    machine: machineBusySeconds() ?? Number.NaN,
    delayedAcks: delayedAcks() ?? Number.NaN,
  });
  let begin = read();
  let end = begin;
  for (const pid of brokerPids) resetPeak(pid);

  const result: Measurement = await load.run(name, options, Number(options['seconds'] ?? 0) * 1000 + GRACE_MS, {
    onBegin: () => {
      begin = read();
      neighbour?.onBegin?.();
    },
    onEnd: () => {
      end = read();
    },
  });
  const resident = brokerPids.flatMap((pid) => residentOf(pid) ?? []);
  const usages = brokerPids.map((pid, i) => usageBetween(begin.brokers[i]!, end.brokers[i]!, jitThreadsOf(pid)));
  const allSeconds = sum(usages.map(({ seconds }) => seconds));
  const jitSeconds = sum(usages.map(({ jitSeconds }) => jitSeconds));
  const clientCpuSeconds = end.client - begin.client;

  return derive({
    ...result,
    brokerCpuSeconds: allSeconds - (jitSeconds || 0),
    eventLoopSeconds: sum(usages.map(({ eventLoopSeconds }) => eventLoopSeconds)),
    jitPercent: (100 * jitSeconds) / allSeconds,
    clientCpuSeconds,
    otherCpuSeconds: Math.max(0, end.machine - begin.machine - allSeconds - clientCpuSeconds),
    delayedAcks: end.delayedAcks - begin.delayedAcks,
    ...(resident.length > 0 && {
      rssMiB: sum(resident.map(({ nowMiB }) => nowMiB)),
      rssPeakMiB: sum(resident.map(({ peakMiB }) => peakMiB)),
    }),
  });
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** Adds rates and CPU costs. Units: MB and GB are powers of ten. */
export function derive(counted: Measurement): Measurement {
  const { seconds, records, requests, bytes, brokerCpuSeconds: cpu, clientCpuSeconds, otherCpuSeconds } = counted;
  const quotient = (a: number | undefined, b: number | undefined, factor: number): number | undefined =>
    a === undefined || b === undefined || b === 0 ? undefined : (a / b) * factor;

  const derived: Record<string, number | undefined> = {
    recordsPerSecond: quotient(records, seconds, 1),
    requestsPerSecond: quotient(requests, seconds, 1),
    mbPerSecond: quotient(bytes, seconds, 1e-6),
    brokerUsPerRecord: quotient(cpu, records, 1e6),
    brokerUsPerRequest: quotient(cpu, requests, 1e6),
    brokerMsPerMb: quotient(cpu, bytes, 1e9),
    eventLoopUsPerRecord: quotient(counted.eventLoopSeconds, records, 1e6),
    eventLoopMsPerMb: quotient(counted.eventLoopSeconds, bytes, 1e9),
    brokerCores: quotient(cpu, seconds, 1),
    clientCores: quotient(clientCpuSeconds, seconds, 1),
    otherCores: quotient(otherCpuSeconds, seconds, 1),
  };
  const all = Object.entries({ ...counted, ...derived });
  return Object.fromEntries(all.filter(([, value]) => value !== undefined && !Number.isNaN(value)));
}
