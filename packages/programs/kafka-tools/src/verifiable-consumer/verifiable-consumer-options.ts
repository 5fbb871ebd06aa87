/** The options of `kafka-verifiable-consumer.sh`. */

import type { ToolContext } from '../kafka-tool.ts';
import { VERIFIABLE_OPTIONS } from '../verifiable-tools/verifiable-options.ts';

export const options = {
  ...VERIFIABLE_OPTIONS,
  'group-id': { value: 'GROUP', required: true, help: 'The consumer group.' },
  'group-instance-id': { value: 'ID', help: 'Makes the consumer a static member with this ID.' },
  'group-protocol': { value: 'PROTOCOL', help: 'classic (the default) or consumer.' },
  'group-remote-assignor': {
    value: 'NAME',
    help: "The broker's assignor for the protocol consumer: uniform or range.",
  },
  'assignment-strategy': { value: 'CLASS', help: 'The assignor for the protocol classic. Default: RangeAssignor.' },
  'session-timeout': { value: 'MS', bits: 32, help: 'Session timeout for the protocol classic.' },
  'close-timeout': { value: 'MS', bits: 32, help: 'How long closing the consumer may take. Default: 30000.' },
  'enable-autocommit': { help: 'Commit offsets regularly instead of after each batch.' },
  'reset-policy': {
    value: 'POLICY',
    help: 'Where to start without a committed offset: earliest (the default), latest or none.',
  },
  verbose: { help: 'Also print each record.' },
  'consumer.config': { value: 'FILE', help: 'Deprecated name of --command-config.' },
} as const;

export type VerifiableConsumerContext = ToolContext<keyof typeof options>;
