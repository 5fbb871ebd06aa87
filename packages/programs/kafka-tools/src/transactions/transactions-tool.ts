/** `skarab transactions` and `kafka-transactions.sh`. Source: org.apache.kafka.tools.TransactionsCommand. */
import { errorText } from '@skarab/command-line';
import { CONNECTION_OPTIONS, type KafkaTool } from '../kafka-tool.ts';

const topic = { value: 'TOPIC', required: true, help: 'The topic.' } as const;
const partition = { value: 'ID', required: true, bits: 32, help: 'The partition.' } as const;
const transactionalId = { value: 'ID', required: true, help: 'The transactional ID.' } as const;
const json = { help: 'Print one JSON object per line.' } as const;

export const transactionsTool: KafkaTool = {
  name: 'transactions',
  summary: 'show transactions and producers, and abort transactions that hang',
  description: ['A transaction that hangs keeps consumers with isolation.level=read_committed from reading further.'],
  examples: [
    'skarab transactions --bootstrap-server localhost:9092 find-hanging --topic orders',
    'skarab transactions --bootstrap-server localhost:9092 abort --topic orders --partition 0 --start-offset 5',
  ],
  intro:
    'This tool is used to analyze the transactional state of producers in the cluster. It can be used to detect and recover from hanging transactions.',
  options: {
    version: { short: 'v', help: 'Show the version of Kafka.' },
    'command-config': { value: 'FILE', help: "Properties of Kafka's clients, such as security.protocol." },
    'bootstrap-server': { ...CONNECTION_OPTIONS['bootstrap-server'], required: true },
  },
  commands: {
    list: {
      help: 'List transactional IDs with their state.',
      options: {
        'duration-filter': { value: 'MS', bits: 64, help: 'Only transactions that have been running for longer.' },
        'transactional-id-pattern': { value: 'REGEX', help: 'Only transactional IDs that match.' },
        json,
      },
    },
    describe: {
      help: 'Show the transaction of a transactional ID.',
      options: { 'transactional-id': transactionalId, json },
    },
    'describe-producers': {
      help: 'Show the producers that have written to a partition.',
      options: {
        'broker-id': { value: 'ID', bits: 32, help: 'A replica to ask instead of the leader.' },
        topic,
        partition,
        json,
      },
    },
    abort: {
      help: 'Abort a transaction that hangs. Needs --start-offset, or the other three options for brokers before Kafka 3.0.',
      options: {
        topic,
        partition,
        'start-offset': { value: 'OFFSET', bits: 64, help: 'The first offset of the transaction.' },
        'producer-id': { value: 'ID', bits: 64, help: 'The producer.' },
        'producer-epoch': { value: 'EPOCH', bits: 16, help: 'Its epoch.' },
        'coordinator-epoch': { value: 'EPOCH', bits: 32, help: 'The epoch of the coordinator.' },
      },
    },
    'find-hanging': {
      help: 'Find transactions that their coordinator has forgotten. Needs --topic or --broker-id.',
      options: {
        'broker-id': { value: 'ID', bits: 32, help: 'Only partitions of this broker.' },
        'max-transaction-timeout': {
          value: 'MINUTES',
          bits: 32,
          help: 'The longest time that a transaction can take; 15 minutes by default.',
        },
        topic: { value: 'TOPIC', help: 'Only this topic.' },
        partition: { value: 'ID', bits: 32, help: 'Only this partition of --topic.' },
        json,
      },
    },
    forceTerminateTransaction: {
      help: 'Abort the transaction of a transactional ID. Its producer can no longer write.',
      options: { transactionalId },
    },
  },
  async run(context) {
    const { command } = context.args;
    if (command === 'describe-producers' || command === 'abort')
      await (await import('./partition-producers.ts')).managePartitionProducers(context);
    else if (command === 'find-hanging') await (await import('./find-hanging.ts')).findHanging(context);
    else await (await import('./manage-transactions.ts')).manageTransactions(context);
  },
  failure: (error) => ({ stderr: `${errorText(error)}\n`, code: 1 }),
};
