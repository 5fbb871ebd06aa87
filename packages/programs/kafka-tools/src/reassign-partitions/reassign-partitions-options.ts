/** The options of `kafka-reassign-partitions.sh`. */
import { CONNECTION_OPTIONS, type ToolContext } from '../kafka-tool.ts';

export const options = {
  ...CONNECTION_OPTIONS,
  'bootstrap-server': { ...CONNECTION_OPTIONS['bootstrap-server'], isOptional: true },
  'bootstrap-controller': {
    value: 'HOST:PORT',
    isOptional: true,
    help: 'With --list and --cancel: controllers to connect to instead of brokers.',
  },
  generate: { help: 'Propose an assignment of topics to brokers. Needs --topics-to-move-json-file and --broker-list.' },
  execute: { help: 'Start the reassignment in --reassignment-json-file.' },
  verify: {
    help: 'Show how far the reassignment in --reassignment-json-file has come, and remove its throttles if it is complete.',
  },
  cancel: { help: 'Cancel the reassignment in --reassignment-json-file.' },
  list: { help: 'List the reassignments in progress.' },
  'reassignment-json-file': {
    value: 'FILE',
    help: '{"version": 1, "partitions": [{"topic": "orders", "partition": 0, "replicas": [1, 2], "log_dirs": ["any", "any"]}]}; log_dirs is optional.',
  },
  'topics-to-move-json-file': { value: 'FILE', help: '{"version": 1, "topics": [{"topic": "orders"}]}.' },
  'broker-list': {
    value: 'IDS',
    help: 'With --generate: the brokers that will have the replicas, separated by commas.',
  },
  'disable-rack-aware': { help: 'With --generate: ignore the racks of the brokers.' },
  additional: { help: 'With --execute: start in addition to other reassignments, or change their throttle.' },
  throttle: { value: 'RATE', help: 'With --execute: limit of the replication between brokers, in bytes per second.' },
  'replica-alter-log-dirs-throttle': {
    value: 'RATE',
    help: 'With --execute: limit of the replication between log directories, in bytes per second.',
  },
  timeout: { value: 'MS', help: 'How long to wait until moves between log directories can start; 10000 by default.' },
  'preserve-throttles': { help: 'With --verify and --cancel: keep the throttles.' },
  'disallow-replication-factor-change': { help: 'With --execute: refuse to change the number of replicas.' },
  json: { help: 'With --list and --verify: print one JSON object per partition, and per move to a log directory.' },
} as const;

export type OptionName = keyof typeof options;
export type ReassignContext = ToolContext<OptionName>;
