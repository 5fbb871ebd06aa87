/** Reads a topic as a group member and reports each step. Source: org.apache.kafka.tools.VerifiableConsumer. */

import { type ConsumerRecord, Kafka, type TopicPartition, text } from '@skarab/client';
import { errorText } from '@skarab/command-line';
import { mergedProperties } from '../client-options.ts';
import { StopRequest } from '../stop-request.ts';
import { eventPrinter } from '../verifiable-tools/events.ts';
import type { VerifiableConsumerContext } from './verifiable-consumer-options.ts';

const partitionsOf = (partitions: readonly TopicPartition[]) => ({
  partitions: partitions.map(({ topic, partition }) => ({ topic, partition })),
});

export async function consumeVerifiably(context: VerifiableConsumerContext): Promise<number> {
  const { args, stdout, stderr, endRequested } = context;
  const print = eventPrinter(stdout);
  const limit = Number(args.value('max-messages') ?? -1);
  const stop = new StopRequest(endRequested, () => print('shutdown_requested'));
  const consumer = Kafka.fromProperties(consumerProperties(args)).consumer({
    topics: args.value('topic')!,
    key: text,
    value: text,
    signal: stop.signal,
    onAssigned: (partitions) => print('partitions_assigned', partitionsOf(partitions)),
    onRevoked: (partitions) => print('partitions_revoked', partitionsOf(partitions)),
    onLost: (partitions) => print('partitions_revoked', partitionsOf(partitions)),
  });

  const commit = async (last: ConsumerRecord<string, string>): Promise<void> => {
    const { topic, partition, offset } = last.next;
    const offsets = [{ topic, partition, offset }];
    try {
      await consumer.commit([last.next]);
      print('offsets_committed', { offsets, success: true });
    } catch (error) {
      print('offsets_committed', { offsets, error: errorText(error), success: false });
    }
  };

  print('startup_complete');
  let total = 0;

  try {
    if (limit !== 0)
      for await (const batch of consumer.batches()) {
        const records = limit < 0 ? batch.records : batch.records.slice(0, limit - total);
        const first = records[0]!;
        const last = records.at(-1)!;
        const { topic, partition } = first;
        if (args.has('verbose'))
          for (const { key, value, offset } of records) print('record_data', { key, value, topic, partition, offset });
        const summary = { topic, partition, count: records.length, minOffset: first.offset, maxOffset: last.offset };
        print('records_consumed', { count: batch.records.length, partitions: [summary] });
        total += records.length;
        if (!args.has('enable-autocommit')) await commit(last);
        if (total === limit) stop.now();
      }
  } catch (error) {
    // Kafka's tool logs the error and exits with 0.
    stderr.write(`${errorText(error)}\n`);
  } finally {
    await consumer.close({ timeoutMs: Number(args.value('close-timeout') ?? 30_000) });
    print('shutdown_complete');
  }

  return stop.exitCode;
}

function consumerProperties(args: VerifiableConsumerContext['args']): Map<string, string> {
  const properties = mergedProperties(args.value('command-config') ?? args.value('consumer.config'), []);
  const protocol = (args.value('group-protocol') ?? 'classic').toLowerCase();
  const assignor =
    protocol === 'classic'
      ? [
          'partition.assignment.strategy',
          args.value('assignment-strategy') ?? 'org.apache.kafka.clients.consumer.RangeAssignor',
        ]
      : ['group.remote.assignor', args.value('group-remote-assignor')];

  const own = [
    ['bootstrap.servers', args.value('bootstrap-server')],
    ['group.id', args.value('group-id')],
    ['group.instance.id', args.value('group-instance-id')],
    ['group.protocol', protocol],
    assignor,
    ['session.timeout.ms', args.value('session-timeout')],
    ['enable.auto.commit', String(args.has('enable-autocommit'))],
    ['auto.offset.reset', args.value('reset-policy') ?? 'earliest'],
  ] as const;
  for (const [name, value] of own) if (value !== undefined) properties.set(name!, value);
  return properties;
}
