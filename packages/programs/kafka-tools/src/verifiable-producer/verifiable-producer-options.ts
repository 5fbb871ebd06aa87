/** The options of `kafka-verifiable-producer.sh`. */

import type { ToolContext } from '../kafka-tool.ts';
import { VERIFIABLE_OPTIONS } from '../verifiable-tools/verifiable-options.ts';

export const options = {
  ...VERIFIABLE_OPTIONS,
  throughput: { value: 'RATE', bits: 32, help: 'Records per second. Default: -1, for as many as possible.' },
  acks: { value: 'ACKS', bits: 32, help: '0, 1 or -1 for all (the default).' },
  'message-create-time': { value: 'MS', bits: 64, help: 'Timestamp of the first record, in milliseconds since 1970.' },
  'value-prefix': { value: 'NUMBER', bits: 32, help: 'Write 7.0, 7.1 and so on instead of 0, 1 and so on.' },
  'repeating-keys': { value: 'COUNT', bits: 32, help: 'Give records the keys 0 to COUNT - 1, again and again.' },
  'producer.config': { value: 'FILE', help: 'Deprecated name of --command-config.' },
} as const;

export type VerifiableProducerContext = ToolContext<keyof typeof options>;
