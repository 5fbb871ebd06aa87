/** The options of `kafka-verifiable-share-consumer.sh`. */

import type { ToolContext } from '../kafka-tool.ts';
import { VERIFIABLE_OPTIONS } from '../verifiable-tools/verifiable-options.ts';

export const options = {
  ...VERIFIABLE_OPTIONS,
  'group-id': { value: 'GROUP', required: true, help: 'The share group.' },
  'acknowledgement-mode': {
    value: 'MODE',
    help: 'auto (the default), sync or async. The client acknowledges records in the background with all of them.',
  },
  'ack-pattern': {
    value: 'TYPES',
    help: 'A cycle of accept, release, reject and renew, such as accept,reject. The offset of a record selects its type. After a renew, the record is reported again and gets the next type. Needs the mode sync or async.',
  },
  'offset-reset-strategy': {
    value: 'STRATEGY',
    help: 'First set where the group starts without an offset: earliest or latest.',
  },
  verbose: { help: 'Also print each record.' },
} as const;

export type VerifiableShareConsumerContext = ToolContext<keyof typeof options>;
