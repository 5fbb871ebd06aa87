/**
 * `skarab streams-groups` and `kafka-streams-groups.sh`. Source: org.apache.kafka.tools.streams.StreamsGroupCommand.
 */
import { UsageError } from '@skarab/command-line';
import { apiException } from '../client/api-exception.ts';
import {
  checkDescribe,
  checkExecution,
  checkScenarios,
  requireGroups,
  requireOneAction,
} from '../group-tools/group-options.ts';
import type { KafkaTool } from '../kafka-tool.ts';
import type { ToolArguments } from '../tool-arguments.ts';
import { type OptionName, options } from './streams-groups-options.ts';

const ACTIONS = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets'] as const;

export const streamsGroupsTool: KafkaTool<OptionName> = {
  name: 'streams-groups',
  summary: 'list, describe and delete streams groups, and reset their offsets',
  description: [`Exactly one of ${ACTIONS.map((action) => `--${action}`).join(', ')} is required.`],
  examples: [
    'skarab streams-groups --bootstrap-server localhost:9092 --describe --group word-count',
    'skarab streams-groups --bootstrap-server localhost:9092 --reset-offsets --group word-count --all-input-topics --to-earliest --delete-all-internal-topics --execute',
  ],
  intro: 'This tool helps to list, describe, delete and manage the offsets of streams groups.',
  options,
  check(args) {
    args.require('bootstrap-server');
    if (args.has('describe')) checkDescribe(args, undefined, ['topology']);
    if (args.has('delete')) {
      requireGroups(args, 'delete');
      if (args.has('input-topic') || args.has('all-input-topics'))
        throw new UsageError('Kafka Streams does not support topic-specific offset deletion from a streams group.');
    }

    if (args.has('delete-offsets')) checkDeleteOffsets(args);
    if (args.has('reset-offsets')) {
      checkExecution(args);
      requireGroups(args, 'reset-offsets');
      checkScenarios(args);
    }

    checkInternalTopics(args);
    if ((args.has('dry-run') || args.has('execute')) && !args.has('reset-offsets'))
      throw new UsageError('Only Option [reset-offsets] accepts [execute] or [dry-run]');

    args.exclude('list', 'members', 'offsets', 'topology');
    args.exclude('group', 'all-groups', 'list');
    args.exclude('input-topic', 'list', 'describe', 'delete');
    requireOneAction(args, ACTIONS, '--list, --describe, --delete, --reset-offsets, or --delete-offsets.');
  },
  async run(context) {
    const { args } = context;
    if (args.has('describe')) return (await import('./describe-streams-groups.ts')).describeStreamsGroups(context);
    if (args.has('list')) await (await import('./describe-streams-groups.ts')).listStreamsGroups(context);
    else if (args.has('reset-offsets')) await (await import('./reset-streams-offsets.ts')).resetStreamsOffsets(context);
    else {
      const { deleteStreamsGroups, deleteStreamsOffsets } = await import('./delete-streams-groups.ts');
      await (args.has('delete') ? deleteStreamsGroups : deleteStreamsOffsets)(context);
    }
    return 0;
  },
  failure: (error) =>
    error instanceof UsageError
      ? undefined
      : { stdout: `\nError: Executing streams group command failed due to ${apiException(error)}\n`, code: 1 },
};

function checkDeleteOffsets(args: ToolArguments<OptionName>): void {
  if (!args.has('group') || !(args.has('input-topic') || args.has('all-input-topics')))
    throw new UsageError(
      'Option [delete-offsets] takes the [group] and one of these options: [all-input-topics], [input-topic]',
    );
  const groups = args.values('group');
  if (groups.length > 1)
    throw new UsageError(
      `Option [delete-offsets] supports only one [group] at a time, but found: [${groups.join(', ')}]`,
    );
}

function checkInternalTopics(args: ToolArguments<OptionName>): void {
  if (args.has('delete-all-internal-topics')) {
    if (!args.has('reset-offsets') && !args.has('delete'))
      throw new UsageError('Option [delete-all-internal-topics] takes one of these options: [delete], [reset-offsets]');
    if (args.has('reset-offsets') && !args.has('execute'))
      throw new UsageError('Option [delete-all-internal-topics] takes [execute] when [reset-offsets] is used.');
  } else if (args.has('delete-internal-topic') && !(args.has('reset-offsets') && args.has('execute')))
    throw new UsageError('Option [delete-internal-topic] takes [reset-offsets] when [execute] is used.');
}
