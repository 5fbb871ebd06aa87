/** `skarab leader-election` and `kafka-leader-election.sh`. Source: org.apache.kafka.tools.LeaderElectionCommand. */
import { UsageError } from '@skarab/command-line';
import type { KafkaTool } from '../kafka-tool.ts';
import { options } from './leader-election-options.ts';

const SELECTIONS = ['topic', 'all-topic-partitions', 'path-to-json-file'] as const;

export const leaderElectionTool: KafkaTool<keyof typeof options> = {
  name: 'leader-election',
  summary: 'elect the preferred leaders of partitions, or leaders out of sync',
  description: ['Needs an --election-type and exactly one of --topic, --all-topic-partitions and --path-to-json-file.'],
  examples: [
    'skarab leader-election --bootstrap-server localhost:9092 --election-type preferred --all-topic-partitions',
  ],
  intro:
    'This tool attempts to elect a new leader for a set of topic partitions. The type of elections supported are preferred replicas and unclean replicas.',
  options,
  check(args) {
    const missing = (['bootstrap-server', 'election-type'] as const).filter((option) => !args.has(option));
    if (missing.length > 0) throw new UsageError(`Missing required option(s): ${missing.join(', ')}`);
    args.exclude('admin.config', 'command-config');
    if (SELECTIONS.filter((option) => args.has(option)).length !== 1)
      throw new UsageError(`One and only one of the following options is required: ${SELECTIONS.join(', ')}`);
    if (args.has('topic') && !args.has('partition')) throw new UsageError('Missing required option(s): partition');
    if (!args.has('topic') && args.has('partition'))
      throw new UsageError('Option partition is only allowed if topic is used');
    const type = args.value('election-type')!;
    if (!['preferred', 'unclean'].includes(type.toLowerCase()))
      throw new UsageError(`Cannot parse argument '${type}' of option election-type`);
    args.integer('partition');
  },
  run: async (context) => (await import('./elect-leaders.ts')).electLeaders(context),
};
