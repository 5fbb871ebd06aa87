/** `skarab produce` and `kafka-console-producer.sh`. Source: org.apache.kafka.tools.ConsoleProducer. */

import { KafkaError } from '@skarab/base';
import { errorText, UsageError } from '@skarab/command-line';
import { checkRenamed } from '../console-tools/renamed-options.ts';
import type { KafkaTool } from '../kafka-tool.ts';
import {
  type Name,
  options,
  PRODUCER_CONFIG,
  PRODUCER_PROPERTY,
  READER_PROPERTY,
  RECORDS_LOST,
} from './console-producer-options.ts';

export const consoleProducerTool: KafkaTool<Name> = {
  name: 'produce',
  summary: 'write lines to a topic',
  description: ['Writes each line of standard input as a record.'],
  examples: [
    'skarab produce --bootstrap-server localhost:9092 --topic orders < orders.txt',
    `echo '{"key": "a", "value": {"id": 1}}' | skarab produce --bootstrap-server localhost:9092 --topic orders --json`,
  ],
  intro: 'This tool helps to read data from standard input and publish it to Kafka.',
  options,
  check(args, { stdout }) {
    args.require('topic');
    checkRenamed(args, [PRODUCER_PROPERTY, PRODUCER_CONFIG, READER_PROPERTY], stdout, 'Warning:');
    if (args.has('max-partition-memory-bytes'))
      stdout.write(
        'Warning: --max-partition-memory-bytes is deprecated and will be removed in Apache Kafka 5.0. Use --batch-size instead.\n',
      );
    const addresses = args.value('bootstrap-server') ?? '';
    if (addresses.trim() === '') throw new UsageError('Error while validating the bootstrap address\n');
    if (!addresses.split(',').every((address) => /^[^,]+:\d+$/.test(address)))
      throw new UsageError('Please provide valid host:port like host1:9091,host2:9092\n');
  },
  run: async (context) => (await import('./produce.ts')).produce(context),
  // Kafka's script logs lost records, and exits with 0 unless --sync is set.
  failure: (error) =>
    error instanceof KafkaError && error.code === RECORDS_LOST
      ? { stderr: `${errorText(error)}\n`, code: 0 }
      : undefined,
};
