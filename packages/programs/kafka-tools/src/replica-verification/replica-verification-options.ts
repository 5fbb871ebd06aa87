/** The options of `kafka-replica-verification.sh`. */
import { CONNECTION_OPTIONS, type ToolContext } from '../kafka-tool.ts';

const { help, version, 'command-config': commandConfig } = CONNECTION_OPTIONS;

export const options = {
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
