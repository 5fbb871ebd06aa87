/**
 * Reads a topic as a member of a share group and reports each step. Source:
 * org.apache.kafka.tools.VerifiableShareConsumer.
 */

import { Kafka, type ShareRecord, text } from '@skarab/client';
import { alterConfigs, onlyResult } from '@skarab/client/admin';
import { errorText } from '@skarab/command-line';
import { mergedProperties } from '../client-options.ts';
import { StopRequest } from '../stop-request.ts';
import { eventPrinter } from '../verifiable-tools/events.ts';
import { parseAckPattern } from './ack-pattern.ts';
import type { VerifiableShareConsumerContext } from './verifiable-share-consumer-options.ts';

type TextRecord = ShareRecord<string, string>;

export async function shareVerifiably(context: VerifiableShareConsumerContext): Promise<number> {
  const { args, stdout, stderr, endRequested, connect } = context;
  const print = eventPrinter(stdout);
  const limit = Number(args.value('max-messages') ?? -1);
  const groupId = args.value('group-id')!;
  const properties = mergedProperties(args.value('command-config'), []);
  const kafka = Kafka.fromProperties(properties.set('bootstrap.servers', args.value('bootstrap-server')!));
  const stop = new StopRequest(endRequested, () => print('shutdown_requested'));
  const pattern = parseAckPattern(args.value('ack-pattern') ?? '', args.value('acknowledgement-mode') ?? 'auto');
  /** The outcomes that the pattern has selected, by partition and offset, until a broker has responded. */
  const decided = new Map<string, string>();

  const takeCounts = (partition: number, offsets: readonly number[]): Record<string, number> => {
    const counts: Record<string, number> = {};
    for (const offset of offsets) {
      const type = decided.get(`${partition} ${offset}`)?.toUpperCase();
      if (type !== undefined) counts[type] = (counts[type] ?? 0) + 1;
      decided.delete(`${partition} ${offset}`);
    }
    return counts;
  };

  let acknowledged = 0;

  const consumer = kafka.shareConsumer({
    groupId,
    topics: args.value('topic')!,
    key: text,
    value: text,
    signal: stop.signal,
    onAcknowledged: ({ topic, partition, offsets, error }) => {
      const count = offsets.length;
      const counts = takeCounts(partition, offsets);
      print('offsets_acknowledged', {
        count,
        partitions: [{ topic, partition, count, offsets }],
        success: error === undefined,
        error,
        ackTypeCounts: pattern.length > 0 && error === undefined ? counts : undefined,
      });
      if (error === undefined) acknowledged += count;
      if (limit >= 0 && acknowledged >= limit) stop.now();
    },
  });

  let received: TextRecord[] = [];
  const report = (): void => {
    if (received.length === 0) return;
    const groups = Map.groupBy(received, ({ partition }) => partition);
    const partitions = [...groups].map(([partition, records]) => {
      const offsets = records.map(({ offset }) => offset).sort((a, b) => a - b);
      return { topic: records[0]!.topic, partition, count: records.length, offsets };
    });
    if (args.has('verbose'))
      for (const { key, value, topic, partition, offset } of received)
        print('record_data', { key, value, topic, partition, offset });
    print('records_consumed', { count: received.length, partitions });
    received = [];
  };

  print('startup_complete');

  try {
    const strategy = args.value('offset-reset-strategy')?.toLowerCase();
    if (strategy) {
      const set = { 'share.auto.offset.reset': strategy };
      onlyResult(await alterConfigs(await connect(), [{ type: 'GROUP', name: groupId, set }]));
      print('offset_reset_strategy_set', { offsetResetStrategy: strategy });
    }

    if (limit !== 0)
      for await (const record of consumer) {
        // Report records that arrive together in one event. The event is printed before a broker can respond to their
        // acknowledgements.
        if (received.length === 0) setImmediate(report);
        received.push(record);

        const outcome = pattern[record.offset % pattern.length];
        if (outcome !== undefined) decided.set(`${record.partition} ${record.offset}`, outcome);
        if (outcome === 'release' || outcome === 'reject') record[outcome]();
      }
  } catch (error) {
    // Kafka's tool logs the error and exits with 0.
    stderr.write(`${errorText(error)}\n`);
  } finally {
    report();
    await consumer.close();
    print('shutdown_complete');
  }

  return stop.exitCode;
}
