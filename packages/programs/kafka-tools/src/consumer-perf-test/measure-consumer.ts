/** Reads records as fast as possible and prints the rates. Source: org.apache.kafka.tools.ConsumerPerformance. */

import { type ClientMetric, Kafka } from '@skarab/client';
import { outputsOf } from '../json-output.ts';
import { metricsTable } from '../perf-tools/metrics-table.ts';
import { BYTES_PER_MB, perfRun, timeoutWarning } from '../perf-tools/perf-run.ts';
import { StopRequest } from '../stop-request.ts';
import { includedTopics } from '../topic-pattern.ts';
import type { ConsumerPerfTestContext } from './consumer-perf-test-options.ts';
import { JoinTime } from './join-time.ts';

const MAX_GENERATED_GROUP = 100_000;
const RATES = 'MB.sec, data.consumed.in.nMsg, nMsg.sec, rebalance.time.ms, fetch.time.ms, fetch.MB.sec, fetch.nMsg.sec';

interface Progress {
  readonly timeMs: number;
  readonly records: number;
  readonly bytes: number;
  readonly joinMs: number;
}

export async function measureConsumer(context: ConsumerPerfTestContext): Promise<number> {
  const { args, endRequested } = context;
  const { text, printJson } = outputsOf(context);
  const { limit, timeoutMs, intervalMs, timeText, properties } = perfRun(args, 'perf-consumer-client');
  const isDetailed = args.has('show-detailed-stats');
  const include = args.value('include');
  const stop = new StopRequest(endRequested);
  const join = new JoinTime(Date.now());
  const consumer = Kafka.fromProperties(withGroup(args, properties)).consumer({
    topics: include === undefined ? args.value('topic')! : includedTopics(include),
    signal: stop.signal,
    onAssigned: (partitions) => join.onAssigned(partitions.length, Date.now()),
    onRevoked: (partitions) => join.onRemoved(partitions.length, Date.now()),
    onLost: (partitions) => join.onRemoved(partitions.length, Date.now()),
  });

  if (!args.has('hide-header'))
    text.write(`${isDetailed ? 'time, threadId' : 'start.time, end.time'}, data.consumed.in.MB, ${RATES}\n`);
  const start: Progress = { timeMs: Date.now(), records: 0, bytes: 0, joinMs: 0 };
  let last = start;
  let now = start;
  let metrics: ClientMetric[] = [];
  const timer = setTimeout(() => stop.now(), timeoutMs);

  try {
    for await (const { records } of consumer.batches()) {
      timer.refresh();
      let { bytes } = now;
      for (const { keyBytes, valueBytes } of records) bytes += (keyBytes?.length ?? 0) + (valueBytes?.length ?? 0);
      now = { timeMs: Date.now(), records: now.records + records.length, bytes, joinMs: join.totalMs };
      if (now.timeMs - last.timeMs >= intervalMs) {
        if (isDetailed) text.write(`${timeText(now.timeMs)}, 0, ${rates(last, now)}\n`);
        last = now;
      }
      // Stop the consumer instead of using `break`, so that this batch counts as processed and is committed.
      if (now.records >= limit) stop.now();
    }
  } finally {
    clearTimeout(timer);
    now = { ...now, timeMs: Date.now(), joinMs: join.totalMs };
    if (args.has('print-metrics')) metrics = consumer.metrics();
    await consumer.close();
  }

  if (stop.isInterrupted) return stop.exitCode;
  printJson({ records: now.records, bytes: now.bytes, elapsedMs: now.timeMs - start.timeMs, joinMs: now.joinMs });
  if (now.records < limit) text.write(timeoutWarning(timeoutMs));
  if (!isDetailed) text.write(`${timeText(start.timeMs)}, ${timeText(now.timeMs)}, ${rates(start, now)}\n`);
  text.write(metricsTable(metrics, properties.get('client.id')!));
  return 0;
}

function withGroup(args: ConsumerPerfTestContext['args'], properties: Map<string, string>): Map<string, string> {
  return properties
    .set('group.id', args.value('group') ?? `perf-consumer-${Math.floor(Math.random() * MAX_GENERATED_GROUP)}`)
    .set('max.partition.fetch.bytes', String(args.integer('fetch-size') ?? BYTES_PER_MB))
    .set('auto.offset.reset', args.has('from-latest') ? 'latest' : 'earliest');
}

/**
 * Formats the total volume and the rates between `from` and `to`. Each rate appears twice: including and excluding the
 * time spent joining the group.
 */
function rates(from: Progress, to: Progress): string {
  const megabytes = (to.bytes - from.bytes) / BYTES_PER_MB;
  const records = to.records - from.records;
  const elapsedMs = to.timeMs - from.timeMs;
  const joinMs = to.joinMs - from.joinMs;
  const fetchMs = elapsedMs - joinMs;
  const perSecond = (amount: number, ms: number): string => ((amount * 1000) / ms).toFixed(4);
  return [
    (to.bytes / BYTES_PER_MB).toFixed(4),
    perSecond(megabytes, elapsedMs),
    to.records,
    perSecond(records, elapsedMs),
    joinMs,
    fetchMs,
    perSecond(megabytes, fetchMs),
    perSecond(records, fetchMs),
  ].join(', ');
}
