/** `skarab topics` and `kafka-topics.sh`. Source: org.apache.kafka.tools.TopicCommand. */
import { errorText } from '../../error-text.ts';
import { UsageError } from '../../options/usage-error.ts';
import { CONNECTION_OPTIONS, type KafkaTool, type ToolContext } from '../kafka-tool.ts';
import type { ToolArguments } from '../tool-arguments.ts';

const options = {
  ...CONNECTION_OPTIONS,
  list: { help: 'List topics.' },
  describe: { help: 'Show the partitions, replicas and configurations of topics.' },
  create: { help: 'Create a topic.' },
  alter: { help: 'Add partitions to topics.' },
  delete: { help: 'Delete topics.' },
  topic: {
    value: 'TOPIC',
    help: 'The topic to create, or a regular expression for the topics to list, describe, alter or delete.',
  },
  'topic-id': { value: 'ID', help: 'With --describe: the ID of the topic.' },
  partitions: {
    value: 'COUNT',
    help: 'With --create and --alter: the number of partitions. More partitions change the partition of existing keys.',
  },
  'replication-factor': { value: 'COUNT', help: 'With --create: replicas per partition.' },
  'replica-assignment': {
    value: 'ASSIGNMENT',
    help: 'With --create and --alter: the brokers of each partition, such as 1:2,2:3 for two partitions with two replicas each.',
  },
  config: { value: 'NAME=VALUE', help: 'With --create: a configuration of the topic; may be repeated.' },
  'delete-config': { value: 'NAME', help: 'Has no effect since Kafka 4.0.' },
  'if-exists': { help: 'With --alter, --delete and --describe: succeed if no topic matches.' },
  'if-not-exists': { help: 'With --create: succeed if the topic exists.' },
  'exclude-internal': { help: "With --list and --describe: omit Kafka's internal topics." },
  'topics-with-overrides': { help: 'With --describe: only topics with configurations of their own.' },
  'under-replicated-partitions': { help: 'With --describe: only partitions that lack in-sync replicas.' },
  'unavailable-partitions': { help: 'With --describe: only partitions without an available leader.' },
  'under-min-isr-partitions': {
    help: 'With --describe: only partitions with fewer in-sync replicas than min.insync.replicas.',
  },
  'at-min-isr-partitions': {
    help: 'With --describe: only partitions with exactly min.insync.replicas in-sync replicas.',
  },
  'partition-size-limit-per-response': {
    value: 'COUNT',
    help: 'With --describe: partitions per response of a broker.',
  },
  json: { help: 'With --list and --describe: print one JSON object per topic.' },
} as const;

export type TopicsArguments = ToolArguments<keyof typeof options>;
export type TopicsContext = ToolContext<keyof typeof options>;

const ACTIONS = ['create', 'list', 'alter', 'describe', 'delete'] as const;
type Action = (typeof ACTIONS)[number];

/** The actions that each option is for. */
const ACTIONS_OF: readonly (readonly [keyof typeof options, readonly Action[]])[] = [
  ['config', ['alter', 'create']],
  ['partitions', ['alter', 'create']],
  ['replication-factor', ['create']],
  ['replica-assignment', ['alter', 'create']],
];

const REPORTS = [
  'under-replicated-partitions',
  'under-min-isr-partitions',
  'at-min-isr-partitions',
  'unavailable-partitions',
] as const;

const CONFIGS_HINT = ' (To alter topic configurations, the kafka-configs tool can be used.)';

export const topicsTool: KafkaTool<keyof typeof options> = {
  name: 'topics',
  summary: 'create, list, describe, alter and delete topics',
  description: ['Exactly one of --list, --describe, --create, --alter and --delete is required.'],
  examples: [
    'skarab topics --bootstrap-server localhost:9092 --create --topic orders --partitions 3',
    'skarab topics --bootstrap-server localhost:9092 --describe --under-replicated-partitions',
  ],
  intro: 'This tool helps to create, delete, describe, or change a topic.',
  options,
  check(args, { stdout, stderr }) {
    if (ACTIONS.filter((action) => args.has(action)).length !== 1)
      throw new UsageError(
        'Command must include exactly one action: --list, --describe, --create, --alter or --delete',
      );
    if (args.has('delete-config'))
      stderr.write(
        'delete-config option is no longer supported and deprecated since version 4.0. The config will be fully removed in future releases.\n',
      );
    if (!args.has('bootstrap-server')) throw new UsageError('--bootstrap-server must be specified');
    if (args.has('describe') && args.has('if-exists')) {
      if (!args.has('topic') && !args.has('topic-id'))
        throw new UsageError('--topic or --topic-id is required to describe a topic');
      if (args.has('topic') && args.has('topic-id'))
        stdout.write(
          'Only topic id will be used when both --topic and --topic-id are specified and topicId is not Uuid.ZERO_UUID\n',
        );
    }
    if (!args.has('list') && !args.has('describe')) args.require('topic');
    if (args.has('alter')) {
      if (args.has('config'))
        throw new UsageError(
          `Option combination "[[bootstrap-server], [config]]" can't be used with option "[alter]"${CONFIGS_HINT}`,
        );
      args.require('partitions');
    }
    checkCombinations(args);
  },
  async run(context) {
    const { args } = context;
    if (args.has('list') || args.has('describe')) {
      const { describeTopics, listTopics } = await import('./describe-topics.ts');
      await (args.has('list') ? listTopics(context) : describeTopics(context));
    } else {
      const { alterTopics, createTopic, deleteTopics } = await import('./change-topics.ts');
      await (args.has('create') ? createTopic : args.has('alter') ? alterTopics : deleteTopics)(context);
    }
    return 0;
  },
  failure: (error) => ({ stdout: `Error while executing topic command : ${errorText(error)}\n`, code: 1 }),
};

function checkCombinations(args: TopicsArguments): void {
  const excludeOthers = (option: keyof typeof options, actions: readonly Action[]): void =>
    args.exclude(option, ...ACTIONS.filter((action) => !actions.includes(action)));
  for (const [option, actions] of ACTIONS_OF) excludeOthers(option, actions);
  if (args.has('create')) args.exclude('replica-assignment', 'partitions', 'replication-factor');
  for (const report of REPORTS) {
    args.exclude(report, 'topics-with-overrides');
    excludeOthers(report, ['describe']);
  }
  excludeOthers('topics-with-overrides', ['describe']);
  excludeOthers('if-exists', ['alter', 'delete', 'describe']);
  excludeOthers('if-not-exists', ['create']);
  excludeOthers('exclude-internal', ['list', 'describe']);
}
