/**
 * Reads a topic as a member of a share group and reports each step.
 * Source: org.apache.kafka.tools.VerifiableShareConsumer.
 */

import { type AcknowledgedRecords, Kafka, type ShareRecord, text } from '@skarab/client';
import { alterConfigs, onlyResult } from '@skarab/client/admin';
import { errorText } from '@skarab/command-line';
import { mergedProperties } from '../client-options.ts';
import { StopRequest } from '../stop-request.ts';
import { eventPrinter } from '../verifiable-tools/events.ts';
import { type AckType, parseAckPattern } from './ack-pattern.ts';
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
  /** The types that the pattern has selected, by partition and offset, until a broker has responded. */
  const decided = new Map<string, AckType>();
  /** As in Kafka's tool, renewals count too. */
  let acknowledged = 0;

  const onAcknowledged = ({ topic, partition, offsets, error }: AcknowledgedRecords): void => {
    const count = offsets.length;
    const counts: Record<string, number> = {};
    for (const offset of offsets) {
      const type = decided.get(`${partition} ${offset}`)?.toUpperCase();
      if (type !== undefined) counts[type] = (counts[type] ?? 0) + 1;
      decided.delete(`${partition} ${offset}`);
    }
    print('offsets_acknowledged', {
      count,
      partitions: [{ topic, partition, count, offsets }],
      success: error === undefined,
      error,
      ackTypeCounts: pattern.length > 0 && error === undefined ? counts : undefined,
    });
    if (error === undefined) acknowledged += count;
  };

  const topics = args.value('topic')!;
  const consumer = kafka.shareConsumer({
    groupId,
    topics,
    key: text,
    value: text,
    signal: stop.signal,
    onAcknowledged,
  });

  const report = (records: readonly TextRecord[]): void => {
    if (args.has('verbose'))
      for (const { key, value, topic, partition, offset } of records)
        print('record_data', { key, value, topic, partition, offset });
    print('records_consumed', { count: records.length, partitions: summarize(records) });
  };

  /** Acknowledges records that have been renewed `renewals` times. Resolves with those that are renewed once more. */
  const acknowledge = async (records: readonly TextRecord[], renewals: number): Promise<TextRecord[]> => {
    const renewed: TextRecord[] = [];
    const lost: TextRecord[] = [];
    await Promise.all(
      records.map(async (record) => {
        const type = pattern[(record.offset + renewals) % pattern.length] ?? 'accept';
        decided.set(`${record.partition} ${record.offset}`, type);
        if (type === 'renew') ((await consumer.renew(record)) ? renewed : lost).push(record);
        else await consumer.settle(record, type);
      }),
    );
    for (const one of summarize(renewed)) onAcknowledged({ ...one, error: undefined });
    for (const one of summarize(lost)) onAcknowledged({ ...one, error: 'the lock was not extended' });
    await Promise.all(lost.map((record) => consumer.settle(record, 'release')));
    decided.clear();
    return renewed;
  };

  print('startup_complete');

  try {
    const strategy = args.value('offset-reset-strategy')?.toLowerCase();
    if (strategy) {
      const set = { 'share.auto.offset.reset': strategy };
      onlyResult(await alterConfigs(await connect(), [{ type: 'GROUP', name: groupId, set }]));
      print('offset_reset_strategy_set', { offsetResetStrategy: strategy });
    }

    const isDone = (): boolean => stop.signal.aborted || (limit >= 0 && acknowledged >= limit);
    while (!isDone()) {
      let records = await consumer.acquire({ max: Number.MAX_SAFE_INTEGER });
      for (let renewals = 0; records.length > 0 && !isDone(); renewals++) {
        report(records);
        records = await acknowledge(records, renewals);
      }
    }
  } catch (error) {
    // Kafka's tool logs the error and exits with 0.
    stderr.write(`${errorText(error)}\n`);
  } finally {
    await consumer.close();
    print('shutdown_complete');
  }

  return stop.exitCode;
}

function summarize(records: readonly TextRecord[]) {
  return [...Map.groupBy(records, ({ partition }) => partition)].map(([partition, those]) => {
    const offsets = those.map(({ offset }) => offset).sort((a, b) => a - b);
    return { topic: those[0]!.topic, partition, count: those.length, offsets };
  });
}
