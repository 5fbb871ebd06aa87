/**
 * Measures the event loop's delays and idle time.
 *
 * One event loop does the work of Kafka's network threads and request handler threads. So the idle metrics of both
 * thread pools report the event loop's idle time.
 */
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { realTimers } from '@skarab/base';
import { type MetricName, type MetricsRegistry, recentRate } from '@skarab/telemetry';
import { eventLoopWait } from '../dispatch/request-metrics.ts';
import { percentName } from '../metrics/kafka-names.ts';
import { EventLoopBlocking } from './event-loop-blocking.ts';

const RESOLUTION_MS = 10;
const NS_PER_S = 1e9;
const NS_PER_MS = 1e6;
const { clearInterval, monotonicNow, setInterval } = realTimers;
/** The names of the request handlers' idle metric. Confluent's dashboards query its one-minute rate. */
const HANDLER_IDLE: MetricName = [
  'kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent',
  'kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_oneminuterate',
];

/** Registers the metrics. Returns a function that stops measuring. */
export function watchEventLoop(metrics: MetricsRegistry): () => void {
  const delay = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
  delay.enable();
  metrics.gauge('skarab_event_loop_delay_max_seconds', 'Longest delay of the event loop since the last scrape.', () => {
    const longest = delay.max / NS_PER_S;
    delay.reset();
    return longest;
  });

  const blocking = new EventLoopBlocking(RESOLUTION_MS, monotonicNow(), threadCpuMs());
  const wait = eventLoopWait(metrics);
  let dueMs = monotonicNow() + RESOLUTION_MS;

  const ticks = setInterval(() => {
    const nowMs = monotonicNow();
    blocking.tick(nowMs, threadCpuMs());
    wait.observe(Math.max(0, nowMs - dueMs));
    dueMs = nowMs + RESOLUTION_MS;
  }, RESOLUTION_MS).unref();
  metrics.gauge(
    'skarab_event_loop_blocked_max_seconds',
    'Longest time for which its own work blocked the event loop since the last scrape: the CPU time within a delay.',
    () => blocking.takeLongest() / 1000,
  );

  const idle = recentRate(() => performance.eventLoopUtilization().idle / 1000, monotonicNow);
  const help = 'Fraction of the last 30 seconds for which the event loop was idle, from 0 to 1';
  metrics.gauge(
    percentName('network_socketserver', 'networkprocessoravgidle'),
    `${help} (NetworkProcessorAvgIdlePercent).`,
    idle,
  );
  metrics.gauge(HANDLER_IDLE, `${help} (RequestHandlerAvgIdlePercent).`, idle);
  metrics.collected(
    'kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_total',
    'Time for which the event loop was idle, in nanoseconds (the count of RequestHandlerAvgIdlePercent).',
    'counter',
    [],
    () => [[{}, performance.eventLoopUtilization().idle * NS_PER_MS]],
  );

  return () => {
    delay.disable();
    clearInterval(ticks);
  };
}

function threadCpuMs(): number {
  // Node 22 can only measure the CPU time of the whole process.
  const { user, system } = (process.threadCpuUsage ?? process.cpuUsage)();
  return (user + system) / 1000;
}
