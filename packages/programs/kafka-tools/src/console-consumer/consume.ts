/** Prints the records of topics or of a partition. Source: org.apache.kafka.tools.consumer.ConsoleConsumer. */

import { type ConsumerRecord, Kafka } from '@skarab/client';
import { errorText } from '@skarab/command-line';
import type { MessageFormatter } from '../console-tools/message-formatter.ts';
import { messageFormatter } from '../console-tools/message-formatters.ts';
import { printRecords } from '../console-tools/print-records.ts';
import type { ConsoleConsumerContext } from './console-consumer-options.ts';
import { consumerProperties } from './consumer-properties.ts';

export async function consume(context: ConsoleConsumerContext): Promise<number> {
  const { args, stderr } = context;
  const format = await messageFormatter(args);

  const print: MessageFormatter<ConsumerRecord> = (record, output) => {
    try {
      format(record, output);
    } catch (error) {
      if (!args.has('skip-message-on-error')) throw error;
      stderr.write(`Error processing message, skipping this message: ${errorText(error)}\n`);
    }
  };

  const kafka = Kafka.fromProperties(consumerProperties(args));
  const topic = args.value('topic');
  const include = args.value('include');
  const partition = args.integer('partition');
  const topics = include === undefined ? topic! : (await import('../topic-pattern.ts')).includedTopics(include);

  return printRecords(
    context,
    (signal) => {
      if (partition === undefined) return kafka.consumer({ signal, topics });
      const consumer = kafka.consumer({ signal });
      const offset = Number(args.value('offset') ?? Number.NaN);
      consumer.assign([{ topic: topic!, partition, ...(!Number.isNaN(offset) && { offset }) }]);
      return consumer;
    },
    print,
  );
}
