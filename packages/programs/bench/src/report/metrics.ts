/**
 * The metrics of runs, and the format of their values.
 *
 * A scenario's table shows the metrics that the scenario lists; the JSON report has every measured metric.
 */

export interface Metric {
  /** Its name in tables. */
  readonly label: string;
  readonly unit: string;
  readonly better: 'higher' | 'lower' | 'neither';
}

const metric = (label: string, unit: string, better: Metric['better']): Metric => ({ label, unit, better });

/** The metrics, by their names in the JSON report. */
export const metrics = {
  recordsPerSecond: metric('records/s', '/s', 'higher'),
  requestsPerSecond: metric('requests/s', '/s', 'higher'),
  mbPerSecond: metric('MB/s', 'MB/s', 'higher'),
  neighbourMbPerSecond: metric('MB/s of the other client', 'MB/s', 'neither'),
  backfillMbPerSecond: metric('MB/s of the backfills', 'MB/s', 'higher'),
  diskMbPerSecond: metric('MB/s read from the disk', 'MB/s', 'neither'),
  diskLimitMbPerSecond: metric('disk limit MB/s (0: not throttled)', 'MB/s', 'neither'),
  tieredMbPerSecond: metric('MB/s to the store', 'MB/s', 'neither'),
  brokerUsPerRecord: metric('broker CPU µs/record', 'µs', 'lower'),
  brokerUsPerRequest: metric('broker CPU µs/request', 'µs', 'lower'),
  brokerMsPerMb: metric('broker CPU ms/MB', 'ms', 'lower'),
  eventLoopUsPerRecord: metric('event loop CPU µs/record', 'µs', 'lower'),
  eventLoopMsPerMb: metric('event loop CPU ms/MB', 'ms', 'lower'),
  singleReplicaUsPerRecord: metric('broker CPU µs/record with RF 1', 'µs', 'lower'),
  replicationCost: metric('CPU time with RF 3 / RF 1', '×', 'lower'),
  jitPercent: metric('JIT compiler, % of the JVM’s CPU', '%', 'neither'),
  brokerCores: metric('broker cores busy', 'cores', 'neither'),
  clientCores: metric('client cores busy', 'cores', 'neither'),
  otherCores: metric('cores busy with other processes', 'cores', 'neither'),
  p50Ms: metric('p50 ms', 'ms', 'lower'),
  p99Ms: metric('p99 ms', 'ms', 'lower'),
  aloneP99Ms: metric('p99 ms without backfills', 'ms', 'lower'),
  p999Ms: metric('p99.9 ms', 'ms', 'lower'),
  maxMs: metric('max ms', 'ms', 'lower'),
  ackP50Ms: metric('ack p50 ms', 'ms', 'lower'),
  ackP99Ms: metric('ack p99 ms', 'ms', 'lower'),
  ackP999Ms: metric('ack p99.9 ms', 'ms', 'lower'),
  ackMaxMs: metric('ack max ms', 'ms', 'lower'),
  lagMs: metric('catch-up at the end ms', 'ms', 'lower'),
  rssIdleMiB: metric('resident idle MiB', 'MiB', 'lower'),
  rssMiB: metric('resident after load MiB', 'MiB', 'lower'),
  rssPeakMiB: metric('resident peak MiB', 'MiB', 'lower'),
  firstAckMs: metric('first ack ms', 'ms', 'lower'),
  createMs: metric('topic ready ms', 'ms', 'lower'),
  cleanStopMs: metric('clean stop ms', 'ms', 'lower'),
  cleanRestartMs: metric('clean restart ms', 'ms', 'lower'),
  killRestartMs: metric('restart after kill -9 ms', 'ms', 'lower'),
  failoverMs: metric('recovery from lost node ms', 'ms', 'lower'),
  descriptors: metric('open files', '', 'lower'),
  snapshotMs: metric('metadata snapshot write ms', 'ms', 'lower'),
  rebalanceMs: metric('last join to stable ms', 'ms', 'lower'),
  groupKiB: metric('memory per group KiB', 'KiB', 'lower'),
  memberKiB: metric('memory per member KiB', 'KiB', 'lower'),
  heartbeatUs: metric('broker CPU µs/heartbeat', 'µs', 'lower'),
  leaderKillMs: metric('leader killed: longest wait ms', 'ms', 'lower'),
  controllerKillMs: metric('active controller killed: longest wait ms', 'ms', 'lower'),
  rollingMs: metric('rolling restart: longest wait ms', 'ms', 'lower'),
  records: metric('records', '', 'neither'),
  requests: metric('requests', '', 'neither'),
  failures: metric('failures', '', 'lower'),
  bytes: metric('payload bytes', 'B', 'neither'),
  seconds: metric('seconds', 's', 'neither'),
  brokerCpuSeconds: metric('broker CPU s', 's', 'lower'),
  eventLoopSeconds: metric('event loop CPU s', 's', 'neither'),
  clientCpuSeconds: metric('client CPU s', 's', 'neither'),
  otherCpuSeconds: metric('CPU s of other processes', 's', 'neither'),
  delayedAcks: metric('delayed ACKs (whole machine)', '', 'neither'),
} as const satisfies Record<string, Metric>;

export type MetricName = keyof typeof metrics;

/** The measured values of one run. */
export type Measurement = Partial<Record<MetricName, number>>;

/** Formats a number with three significant digits. Numbers of 10,000 or more get the suffix k or M. */
export function formatValue(value: number): string {
  const size = Math.abs(value);
  if (size >= 1e6) return `${digits(value / 1e6)}M`;
  if (size >= 1e4) return `${digits(value / 1e3)}k`;
  return digits(value);
}

function digits(value: number): string {
  const size = Math.abs(value);
  if (size >= 100 || value === 0) return String(Math.round(value));
  if (size >= 10) return value.toFixed(1);
  if (size >= 1) return value.toFixed(2);
  return value.toPrecision(2);
}
