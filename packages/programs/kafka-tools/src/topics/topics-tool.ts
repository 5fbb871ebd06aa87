/** `skarab topics` and `kafka-topics.sh`. Source: org.apache.kafka.tools.TopicCommand. */
import { errorText, UsageError } from '@skarab/command-line';
import type { KafkaTool } from '../kafka-tool.ts';
import { options, type TopicsArguments } from './topics-options.ts';

const ACTIONS = ['create', 'list', 'alter', 'describe', 'delete'] as const;
type Action = (typeof ACTIONS)[number];

/** Each entry holds an option and the actions that accept that option. */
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
