/**
 * `skarab reassign-partitions` and `kafka-reassign-partitions.sh`.
 * Source: org.apache.kafka.tools.reassign.ReassignPartitionsCommand.
 */
import { UsageError } from '@skarab/command-line';
import { apiException } from '../client/api-exception.ts';
import type { KafkaTool } from '../kafka-tool.ts';
import { type OptionName, options } from './reassign-partitions-options.ts';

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
  },
  failure: (error) => (error instanceof UsageError ? undefined : { stdout: `${failureText(error)}\n`, code: 1 }),
};

/** Formats a failure as Kafka's tool does: unexpected errors get the prefix `Error:`. */
function failureText(error: unknown): string {
  return error instanceof Error && error.name === 'TerseFailure' ? error.message : `Error: ${apiException(error)}`;
}
