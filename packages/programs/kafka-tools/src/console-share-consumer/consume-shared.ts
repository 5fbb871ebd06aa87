/**
 * Prints and acknowledges the records of a share group. Source: org.apache.kafka.tools.consumer.ConsoleShareConsumer.
 */

import { Kafka, type ShareRecord } from '@skarab/client';
import { errorText } from '@skarab/command-line';
import { mergedProperties } from '../client-options.ts';
import { selectedGroup } from '../console-tools/group-id.ts';
import type { MessageFormatter } from '../console-tools/message-formatter.ts';
import { messageFormatter } from '../console-tools/message-formatters.ts';
import { printRecords } from '../console-tools/print-records.ts';
import { renamedValues } from '../console-tools/renamed-options.ts';
import {
  CONSUMER_CONFIG,
  CONSUMER_PROPERTY,
  type ConsoleShareConsumerContext,
} from './console-share-consumer-options.ts';

export async function consumeShared(context: ConsoleShareConsumerContext): Promise<number> {
  const { args, stderr } = context;
  const [file] = renamedValues(args, CONSUMER_CONFIG);
  const pairs = renamedValues(args, CONSUMER_PROPERTY);
  const group = selectedGroup({ group: args.value('group'), file, pairs, fileOption: 'consumer-config' });
  const properties = mergedProperties(file, pairs).set('bootstrap.servers', args.value('bootstrap-server')!);
  if (!properties.has('client.id')) properties.set('client.id', 'console-share-consumer');
  const format = await messageFormatter(args);

  const print: MessageFormatter<ShareRecord> = (record, output) => {
    try {
      format(record, output);
      if (args.has('reject')) record.reject();
      else if (args.has('release')) record.release();
    } catch (error) {
      if (!args.has('reject-message-on-error')) throw error;
      stderr.write(`Error processing message, rejecting this message: ${errorText(error)}\n`);
      record.reject();
    }
  };

  const kafka = Kafka.fromProperties(properties);
  const groupId = group ?? 'console-share-consumer';
  return printRecords(
    context,
    (signal) => kafka.shareConsumer({ groupId, topics: args.value('topic')!, signal }),
    print,
  );
}
