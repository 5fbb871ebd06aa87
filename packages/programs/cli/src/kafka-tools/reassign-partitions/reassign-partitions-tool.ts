/** `skarab reassign-partitions` and `kafka-reassign-partitions.sh`. Source: org.apache.kafka.tools.reassign.ReassignPartitionsCommand. */
import { apiException } from '../../client/api-exception.ts';
import { UsageError } from '../../options/usage-error.ts';
import { CONNECTION_OPTIONS, type KafkaTool, type ToolContext } from '../kafka-tool.ts';

const options = {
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

type OptionName = keyof typeof options;
export type ReassignContext = ToolContext<OptionName>;

const COMMON: readonly string[] = ['bootstrap-server', 'command-config'];

/** The options of each action: those that it requires, and those that it permits. */
const ACTIONS: Readonly<Record<string, { required: readonly OptionName[]; permitted: readonly string[] }>> = {
  generate: {
    required: ['topics-to-move-json-file', 'broker-list'],
    permitted: [...COMMON, 'disable-rack-aware'],
  },
  execute: {
    required: ['reassignment-json-file'],
    permitted: [
      ...COMMON,
      'additional',
      'throttle',
      'replica-alter-log-dirs-throttle',
      'timeout',
      'disallow-replication-factor-change',
    ],
  },
  verify: { required: ['reassignment-json-file'], permitted: [...COMMON, 'preserve-throttles', 'json'] },
  cancel: {
    required: ['reassignment-json-file'],
    permitted: [...COMMON, 'bootstrap-controller', 'preserve-throttles', 'timeout'],
  },
  list: { required: [], permitted: [...COMMON, 'bootstrap-controller', 'json'] },
};

export const reassignPartitionsTool: KafkaTool<OptionName> = {
  name: 'reassign-partitions',
  summary: 'move partitions to other brokers or log directories',
  description: [
    'Exactly one of --generate, --execute, --verify, --cancel and --list is required. --generate proposes a file for --execute; run --verify with the same file until the reassignment is complete.',
  ],
  examples: [
    'skarab reassign-partitions --bootstrap-server localhost:9092 --generate --topics-to-move-json-file topics.json --broker-list 1,2,3',
    'skarab reassign-partitions --bootstrap-server localhost:9092 --execute --reassignment-json-file plan.json --throttle 10000000',
  ],
  intro: 'This tool helps to move topic partitions between replicas.',
  options,
  check(args) {
    const names = Object.keys(ACTIONS) as OptionName[];
    const [action, ...others] = names.filter((name) => args.has(name));
    if (action === undefined || others.length > 0)
      throw new UsageError(`Command must include exactly one action: ${names.map((name) => `--${name}`).join(', ')}`);
    if (args.has('bootstrap-server') === args.has('bootstrap-controller'))
      throw new UsageError(
        args.has('bootstrap-server')
          ? "Please don't specify both --bootstrap-server and --bootstrap-controller"
          : 'Please specify either --bootstrap-server or --bootstrap-controller',
      );
    const { required, permitted } = ACTIONS[action]!;
    args.require(...required);
    const useless = args.sequence.find(
      (name) => name !== action && !required.includes(name as OptionName) && !permitted.includes(name),
    );
    if (useless !== undefined) throw new UsageError(`Option "[${useless}]" can't be used with action "[${action}]"`);
  },
  async run(context) {
    const { args } = context;
    if (args.has('generate')) await (await import('./generate-assignment.ts')).generateAssignment(context);
    else if (args.has('execute')) await (await import('./execute-assignment.ts')).executeAssignment(context);
    else if (args.has('verify')) await (await import('./verify-assignment.ts')).verifyAssignment(context);
    else if (args.has('cancel')) await (await import('./cancel-assignment.ts')).cancelAssignment(context);
    else await (await import('./list-reassignments.ts')).printReassignments(context);
    return 0;
  },
  failure: (error) => (error instanceof UsageError ? undefined : { stdout: `${failureText(error)}\n`, code: 1 }),
};

/** Kafka marks failures that it does not expect. */
function failureText(error: unknown): string {
  return error instanceof Error && error.name === 'TerseFailure' ? error.message : `Error: ${apiException(error)}`;
}
