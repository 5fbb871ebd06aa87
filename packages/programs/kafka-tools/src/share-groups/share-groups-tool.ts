/**
 * `skarab share-groups` and `kafka-share-groups.sh`. Source: org.apache.kafka.tools.consumer.group.ShareGroupCommand.
 */
import { UsageError } from '@skarab/command-line';
import { apiException } from '../client/api-exception.ts';
import { checkDescribe, checkExecution, checkScenarios, requireOneAction } from '../group-tools/group-options.ts';
import type { KafkaTool } from '../kafka-tool.ts';
import { TerseFailure } from '../terse-failure.ts';
import type { ToolArguments } from '../tool-arguments.ts';
import { type OptionName, options } from './share-groups-options.ts';

const ACTIONS = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets'] as const;
const SCENARIOS = ['to-offset', 'to-datetime', 'to-earliest', 'to-latest', 'to-current', 'from-file'] as const;
const SCOPES = ['topic', 'all-topics', 'from-file'] as const;

/** @throws UsageError unless exactly one of the options is present. */
function requireOneOf(args: ToolArguments<OptionName>, names: readonly OptionName[]): void {
  const choices = names.map((name) => `[${name}]`).sort();
  if (!names.some((name) => args.has(name)))
    throw new UsageError(`Option [reset-offsets] takes one of these options: ${choices.join(', ')}`);
  checkScenarios(args, names);
}

export const shareGroupsTool: KafkaTool<OptionName> = {
  name: 'share-groups',
  summary: 'list, describe and delete share groups, and reset their offsets',
  description: [`Exactly one of ${ACTIONS.map((action) => `--${action}`).join(', ')} is required.`],
  examples: [
    'skarab share-groups --bootstrap-server localhost:9092 --describe --group workers',
    'skarab share-groups --bootstrap-server localhost:9092 --reset-offsets --group workers --all-topics --to-earliest --execute',
  ],
  intro: 'This tool helps to list, describe, delete and manage the offsets of share groups.',
  options,
  check(args) {
    const has = (...names: OptionName[]): boolean => names.some((name) => args.has(name));
    args.require('bootstrap-server');
    if (has('describe')) checkDescribe(args);
    if (has('delete')) {
      if (!has('group', 'all-groups'))
        throw new UsageError('Option [delete] takes the options [group] or [all-groups].');
      if (has('group') && has('all-groups'))
        throw new UsageError('Option [delete] takes either [group] or [all-groups], not both.');
      if (has('topic', 'all-topics'))
        throw new UsageError('Option [delete] does not take the options [topic] or [all-topics].');
    }

    if (has('delete-offsets') && !(has('group') && has('topic')))
      throw new UsageError('Option [delete-offsets] takes the following options: [group], [topic]');

    if (has('reset-offsets')) {
      checkExecution(args);
      if (!has('group')) throw new UsageError('Option [reset-offsets] takes the option: [group]');
      requireOneOf(args, SCOPES);
      requireOneOf(args, SCENARIOS);
    }

    args.exclude('group', 'all-groups', 'list');
    args.exclude('topic', 'list', 'describe');
    requireOneAction(args, ACTIONS, '--list, --describe, --delete, --reset-offsets, --delete-offsets.');
  },
  async run(context) {
    const { args } = context;
    if (args.has('list') || args.has('describe')) {
      const { describeShareGroups, listShareGroups } = await import('./describe-share-groups.ts');
      await (args.has('list') ? listShareGroups : describeShareGroups)(context);
    } else {
      const { deleteShareGroups, deleteTopicOffsets, resetShareOffsets } = await import('./change-share-groups.ts');
      const change = args.has('delete')
        ? deleteShareGroups
        : args.has('delete-offsets')
          ? deleteTopicOffsets
          : resetShareOffsets;
      await change(context);
    }
  },
  failure(error) {
    if (error instanceof UsageError) return undefined;
    if (error instanceof TerseFailure) return { stderr: `${error.message}\n`, code: 1 };
    // Kafka's script exits with 0 after failed requests.
    return { stdout: `\nError: Executing share group command failed due to ${apiException(error)}\n`, code: 0 };
  },
};
