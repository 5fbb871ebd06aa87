/**
 * `skarab consumer-groups` and `kafka-consumer-groups.sh`.
 * Source: org.apache.kafka.tools.consumer.group.ConsumerGroupCommand.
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
import { type ConsumerGroupsContext, type OptionName, options } from './consumer-groups-options.ts';

const ACTIONS = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets', 'validate-regex'] as const;
/** The two options in the order in which Kafka's error messages list them. */
const GROUP_CHOICES = '[group], [all-groups]';

export const consumerGroupsTool: KafkaTool<OptionName> = {
  name: 'consumer-groups',
  summary: 'list, describe and delete consumer groups, and reset their offsets',
  description: [`Exactly one of ${ACTIONS.map((action) => `--${action}`).join(', ')} is required.`],
  examples: [
    'skarab consumer-groups --bootstrap-server localhost:9092 --describe --all-groups',
    'skarab consumer-groups --bootstrap-server localhost:9092 --reset-offsets --group billing --topic orders --to-earliest --execute',
  ],
  intro: 'This tool helps to list, describe, delete and manage the offsets of consumer groups.',
  options,
  check(args, { stderr }) {
    if (!args.has('validate-regex')) args.require('bootstrap-server');
    if (args.has('describe')) checkDescribe(args, GROUP_CHOICES);
    if (args.has('delete')) {
      requireGroups(args, 'delete', GROUP_CHOICES);
      if (args.has('topic'))
        throw new UsageError('The consumer does not support topic-specific offset deletion from a consumer group.');
    }

    if (args.has('delete-offsets') && !(args.has('group') && args.has('topic')))
      throw new UsageError('Option [delete-offsets] takes the following options: [group], [topic]');

    if (args.has('reset-offsets')) {
      checkExecution(args, true);
      if (!args.has('dry-run') && !args.has('execute'))
        stderr.write(
          'WARN: No action will be performed as the --execute option is missing. In version 5.0, this command will require either --dry-run or --execute to be specified. You should add the --dry-run option explicitly if you are scripting this command and want to keep the current default behavior without prompting.\n',
        );
      requireGroups(args, 'reset-offsets', GROUP_CHOICES);
      checkScenarios(args);
    }

    args.exclude('group', 'all-groups', 'list');
    args.exclude('topic', 'list', 'describe');
    requireOneAction(args, ACTIONS);
  },
  async run(context) {
    const { args } = context;
    if (args.has('validate-regex')) await validateRegex(context);
    else if (args.has('list')) await (await import('./list-groups.ts')).listGroups(context);
    else if (args.has('describe')) await (await import('./describe-groups.ts')).describeGroups(context);
    else if (args.has('reset-offsets')) await (await import('./reset-offsets.ts')).resetOffsets(context);
    else {
      const { deleteGroups, deleteOffsets } = await import('./delete-groups.ts');
      await (args.has('delete') ? deleteGroups : deleteOffsets)(context);
    }
  },
  // Kafka's script exits with 0 after failed requests.
  failure: (error) =>
    error instanceof UsageError
      ? undefined
      : { stdout: `\nError: Executing consumer group command failed due to ${apiException(error)}\n`, code: 0 },
};

/** Validates a subscription pattern as RE2, which is the syntax that brokers use. */
async function validateRegex({ args, stdout }: ConsumerGroupsContext): Promise<void> {
  const regex = args.value('validate-regex')!;
  const compiled = (await import('@skarab/coordinator/topic-regex')).compileTopicRegex(regex);
  const verdict = typeof compiled === 'string' ? `is invalid: ${compiled}` : 'is valid';
  stdout.write(`The regular expression \`${regex}\` ${verdict}.\n`);
}
