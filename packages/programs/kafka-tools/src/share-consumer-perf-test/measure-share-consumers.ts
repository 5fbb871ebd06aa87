/**
 * Reads records as members of a share group and prints the rates.
 * Source: org.apache.kafka.tools.ShareConsumerPerformance.
 */
import { StateError } from '@skarab/base';
import { Kafka, type ShareConsumer } from '@skarab/client';
import { outputsOf } from '../json-output.ts';
import { metricsTable } from '../perf-tools/metrics-table.ts';
import { BYTES_PER_MB, perfRun, timeoutWarning } from '../perf-tools/perf-run.ts';
import { StopRequest } from '../stop-request.ts';
import type { ShareConsumerPerfTestContext } from './share-consumer-perf-test-options.ts';

const HEADER = 'start.time, end.time, data.consumed.in.MB, MB.sec, nMsg.sec, data.consumed.in.nMsg, fetch.time.ms\n';

/** A snapshot of how much has been read by the time `timeMs`. */
interface Progress {
  readonly timeMs: number;
  readonly records: number;
  readonly bytes: number;
}

interface Member {
  readonly clientId: string;
  readonly consumer: ShareConsumer;
  progress: Progress;
  reported: Progress;
}

export async function measureShareConsumers(context: ShareConsumerPerfTestContext): Promise<number> {
  const { args, endRequested } = context;
  const { text, printJson } = outputsOf(context);
  const { limit, timeoutMs, intervalMs, timeText, properties } = perfRun(args, 'perf-share-consumer-client');
  if (intervalMs <= 0) throw new StateError('Reporting interval must be greater than 0.');
  const kafka = Kafka.fromProperties(
    properties.set('fetch.max.bytes', String(args.integer('fetch-size') ?? BYTES_PER_MB)),
  );
  const threads = args.integer('threads') ?? 1;
  if (!args.has('hide-header')) text.write(HEADER);

  const stop = new StopRequest(endRequested);
  const start: Progress = { timeMs: Date.now(), records: 0, bytes: 0 };
  const members = Array.from({ length: threads }, (_, i): Member => {
    const clientId = `${properties.get('client.id')}${threads === 1 ? '' : `-${i + 1}`}`;
    const groupId = args.value('group') ?? 'perf-share-consumer';
    const consumer = kafka.shareConsumer({ clientId, groupId, topics: args.value('topic')!, signal: stop.signal });
    return { clientId, consumer, progress: start, reported: start };
  });
  const rates = (from: Progress, to: Progress): string => {
    const elapsedMs = to.timeMs - from.timeMs;
    const megabytes = (to.bytes - from.bytes) / BYTES_PER_MB;
    const perSecond = (amount: number): string => ((amount * 1000) / elapsedMs).toFixed(4);
    const total = (to.bytes / BYTES_PER_MB).toFixed(4);
    return `${timeText(from.timeMs)}, ${timeText(to.timeMs)}, ${total}, ${perSecond(megabytes)}, ${perSecond(to.records - from.records)}, ${to.records}, ${elapsedMs}`;
  };

  let total = 0;
  const timer = setTimeout(() => stop.now(), timeoutMs);

  const read = async (member: Member, index: number): Promise<void> => {
    for await (const { keyBytes, valueBytes } of member.consumer) {
      timer.refresh();
      const { records, bytes } = member.progress;
      const size = (keyBytes?.length ?? 0) + (valueBytes?.length ?? 0);
      member.progress = { timeMs: Date.now(), records: records + 1, bytes: bytes + size };
      if (member.progress.timeMs - member.reported.timeMs >= intervalMs) {
        if (args.has('show-detailed-stats'))
          text.write(`${rates(member.reported, member.progress)} for share consumer ${index + 1}\n`);
        member.reported = member.progress;
      }
      // Stop the consumer instead of using `break`, so that this record is acknowledged.
      if (++total >= limit) stop.now();
    }
  };

  let timeMs = 0;
  let metrics: string[] = [];
  try {
    await Promise.all(members.map(read));
  } finally {
    clearTimeout(timer);
    timeMs = Date.now();
    if (args.has('print-metrics'))
      metrics = members.map(({ consumer, clientId }) => metricsTable(consumer.metrics(), clientId));
    await Promise.all(members.map(({ consumer }) => consumer.close()));
  }

  if (args.has('show-consumer-stats'))
    for (const [i, { clientId, progress }] of members.entries())
      text.write(
        `Share consumer ${i + 1} having client id ${clientId} consumption metrics- ${rates(start, { ...progress, timeMs })}\n`,
      );

  if (total < limit && !stop.isInterrupted) text.write(timeoutWarning(timeoutMs));
  const bytes = members.reduce((sum, { progress }) => sum + progress.bytes, 0);
  printJson({ records: total, bytes, elapsedMs: timeMs - start.timeMs });
  text.write(`${rates(start, { timeMs, records: total, bytes })}\n${metrics.join('')}`);
  return stop.exitCode;
}
