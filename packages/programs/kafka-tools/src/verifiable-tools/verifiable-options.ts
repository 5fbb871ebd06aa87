import { NODE_OPTIONS } from '../kafka-tool.ts';

/** Options of all verifiable clients. */
export const VERIFIABLE_OPTIONS = {
  help: { help: 'Show this help.' },
  'bootstrap-server': NODE_OPTIONS['bootstrap-server'],
  topic: { value: 'TOPIC', required: true, help: 'The topic to write to or read from.' },
  'max-messages': { value: 'COUNT', bits: 32, help: 'Exit after this many records. Default: -1, for no limit.' },
  'command-config': { value: 'FILE', help: 'A file with properties of the client.' },
} as const;
