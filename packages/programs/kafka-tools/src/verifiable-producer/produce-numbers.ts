/** Writes increasing numbers and reports the outcome of each. Source: org.apache.kafka.tools.VerifiableProducer. */

import { foregroundClock, KafkaError, sleep } from '@skarab/base';
import { Kafka } from '@skarab/client';
import { errorText } from '@skarab/command-line';
import { exceptionClass } from '../client/api-exception.ts';
import { mergedProperties } from '../client-options.ts';
import { pauseMs } from '../perf-tools/send-pace.ts';
import { StopRequest } from '../stop-request.ts';
import { eventPrinter } from '../verifiable-tools/events.ts';
import type { VerifiableProducerContext } from './verifiable-producer-options.ts';

export async function produceNumbers({ args, stdout, endRequested }: VerifiableProducerContext): Promise<number> {
  const print = eventPrinter(stdout);
  const topic = args.value('topic')!;
  const limit = Number(args.value('max-messages') ?? -1);
  const rate = Number(args.value('throughput') ?? -1);
  const firstTimestamp = Number(args.value('message-create-time') ?? -1);
  const keys = Number(args.value('repeating-keys') ?? 0);
  const prefix = args.has('value-prefix') ? `${args.value('value-prefix')}.` : '';
  const producer = Kafka.fromProperties(producerProperties(args)).producer();
  const stop = new StopRequest(endRequested);

  print('startup_complete');
  const startMs = Date.now();
  let sent = 0;
  let acked = 0;

  while (sent !== limit && !stop.isInterrupted) {
    const i = sent++;
    const key = keys > 0 ? String(i % keys) : null;
    const value = `${prefix}${i}`;
    const timestamp = firstTimestamp < 0 ? undefined : firstTimestamp + (Date.now() - startMs);

    producer.send({ topic, key, value, timestamp }).then(
      ({ partition, offset }) => {
        acked++;
        print('producer_send_success', { key, value, offset, partition, topic });
      },
      (error) => {
        const exception = `class ${error instanceof KafkaError ? exceptionClass(error) : error.name}`;
        print('producer_send_error', { key, value, topic, exception, message: errorText(error) });
      },
    );

    await producer.drained();
    const aheadMs = pauseMs(i, rate, Date.now() - startMs);
    if (aheadMs >= 1) await sleep(foregroundClock, aheadMs, stop.signal);
  }

  await producer.close();
  print('shutdown_complete');
  const avg = (acked * 1000) / (Date.now() - startMs);
  print('tool_data', { sent, acked, target_throughput: rate, avg_throughput: avg });
  return stop.exitCode;
}

/** Returns the producer's properties. The configuration file overrides the options, as in JVM Kafka's tool. */
function producerProperties(args: VerifiableProducerContext['args']): Map<string, string> {
  const own = [
    `bootstrap.servers=${args.value('bootstrap-server')}`,
    `acks=${args.value('acks') ?? -1}`,
    'client.id=verifiable-producer',
    'retries=0',
  ];
  const file = mergedProperties(args.value('command-config') ?? args.value('producer.config'), []);
  return new Map([...mergedProperties(undefined, own), ...file]);
}
