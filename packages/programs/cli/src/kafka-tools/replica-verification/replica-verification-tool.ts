/** `skarab replica-verification` and `kafka-replica-verification.sh`. Source: org.apache.kafka.tools.ReplicaVerificationTool. */
import { CONNECTION_OPTIONS, type KafkaTool, type ToolContext } from '../kafka-tool.ts';

const { help, version, 'command-config': commandConfig } = CONNECTION_OPTIONS;

const options = {
  'broker-list': { value: 'HOST:PORT', help: 'Brokers to connect to, separated by commas.' },
  'command-config': commandConfig,
  'topics-include': { value: 'REGEX', help: 'Which topics to verify. Default: all.' },
  time: { value: 'MS', help: 'Where to start: a timestamp, -1 for the end (the default) or -2 for the beginning.' },
  'fetch-size': { value: 'BYTES', help: 'How many bytes of a partition to compare at a time. Default: 1048576.' },
  'max-wait-ms': { value: 'MS', help: 'How long a broker waits for new records. Default: 1000.' },
  'report-interval-ms': { value: 'MS', help: 'How often to print the largest lag. Default: 30000.' },
  json: { help: 'Print each difference and each report of the lag as a JSON object, and all text on standard error.' },
  help,
  version,
} as const;

export type ReplicaVerificationContext = ToolContext<keyof typeof options>;

export const replicaVerificationTool: KafkaTool<keyof typeof options> = {
  name: 'replica-verification',
  summary: 'compare the replicas of partitions',
  description: ['Compares the offsets and checksums of all replicas up to the high watermark, until it is stopped.'],
  examples: ['skarab replica-verification --broker-list localhost:9092 --topics-include orders --time -2'],
  intro: 'Validate that all replicas for a set of topics have the same data.',
  options,
  check(args) {
    args.require('broker-list');
    for (const name of ['fetch-size', 'max-wait-ms'] as const) args.integer(name);
    for (const name of ['time', 'report-interval-ms'] as const) args.long(name);
  },
  async run(context) {
    const { verifyReplicas } = await import('./verify-replicas.ts');
    return verifyReplicas(context);
  },
};
