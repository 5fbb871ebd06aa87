/** The options and validation rules that the group tools share. */
import { UsageError } from '@skarab/command-line';
import type { ToolArguments } from '../tool-arguments.ts';
import { RESET_SCENARIOS } from './reset-scenarios.ts';

export const GROUP_OPTIONS = {
  members: { availableIf: ['describe'], help: 'With --describe: show members.' },
  offsets: { availableIf: ['describe'], help: 'With --describe: show offsets; the default.' },
  state: {
    value: 'STATES',
    isOptional: true,
    availableIf: ['describe', 'list'],
    help: 'With --describe: show the state. With --list: show states, or only groups in some states, such as stable,empty.',
  },
  execute: { help: 'With --reset-offsets: commit the new offsets.' },
  'dry-run': { help: 'With --reset-offsets: only show the new offsets.' },
  'to-earliest': { help: 'With --reset-offsets: to the first record.' },
  'to-latest': { help: 'With --reset-offsets: after the last record.' },
  'to-datetime': { value: 'TIME', help: 'With --reset-offsets: to the first record since YYYY-MM-DDThh:mm:ss.sss.' },
  timeout: { value: 'MS', help: 'Time limit of each request; 30000 by default.' },
  json: { help: 'With --list and --describe: print one JSON object per line.' },
} as const;

/** Further options of --reset-offsets, for group types that commit offsets. */
export const OFFSET_OPTIONS = {
  'to-current': { help: 'With --reset-offsets: to the committed offset, or after the last record without one.' },
  'to-offset': { value: 'OFFSET', help: 'With --reset-offsets: to this offset.' },
  'shift-by': { value: 'COUNT', help: 'With --reset-offsets: forward by this many records, or back if negative.' },
  'by-duration': { value: 'DURATION', help: 'With --reset-offsets: to the first record of the last PnDTnHnMnS.' },
  'from-file': { value: 'FILE', help: 'With --reset-offsets: to the offsets in a CSV file that --export has printed.' },
  export: { help: 'With --reset-offsets: print the new offsets as CSV.' },
} as const;

type Names = ToolArguments<keyof typeof GROUP_OPTIONS | 'group' | 'all-groups'>;

/**
 * Requires --group or --all-groups. `choices` names these two options in the order in which Kafka's error message lists
 * them.
 *
 * @throws UsageError if neither option is present.
 */
export function requireGroups(args: Names, action: string, choices = '[all-groups], [group]'): void {
  if (!args.has('group') && !args.has('all-groups'))
    throw new UsageError(`Option [${action}] takes one of these options: ${choices}`);
}

/**
 * `furtherViews` are the tool's own options that, like `--members`, choose what to describe.
 *
 * @throws UsageError
 */
export function checkDescribe(args: Names, choices?: string, furtherViews: readonly string[] = []): void {
  requireGroups(args, 'describe', choices);
  const views = ['members', 'offsets', 'state', ...furtherViews];
  if (views.filter((option) => (args as ToolArguments<string>).has(option)).length > 1)
    throw new UsageError(`Option [describe] takes at most one of these options: [${views.join('], [')}]`);
  if (args.value('state') !== undefined) throw new UsageError('Option [describe] does not take a value for [state]');
}

/**
 * @throws UsageError if both `--execute` and `--dry-run` are present.
 * @throws UsageError if neither is present, unless `isOptional` is set.
 */
export function checkExecution(args: Names, isOptional = false): void {
  if (args.has('dry-run') && args.has('execute'))
    throw new UsageError('Option [reset-offsets] only accepts one of [execute] and [dry-run]');
  if (!args.has('dry-run') && !args.has('execute') && !isOptional)
    throw new UsageError('Option [reset-offsets] takes the option: [execute] or [dry-run]');
}

/** @throws UsageError if more than one option says where to reset the offsets to. */
export function checkScenarios<Name extends string>(
  args: ToolArguments<Name>,
  scenarios: readonly Name[] = RESET_SCENARIOS as readonly string[] as readonly Name[],
): void {
  for (const scenario of scenarios) args.exclude(scenario, ...scenarios.filter((other) => other !== scenario));
}

/**
 * Requires exactly one action option. `names` lists the actions as they appear in Kafka's error message.
 *
 * @throws UsageError if there is no action, or more than one.
 */
export function requireOneAction<Name extends string>(
  args: ToolArguments<Name>,
  actions: readonly Name[],
  names: string = actions.map((action) => `--${action}`).join(', '),
): void {
  if (actions.filter((action) => args.has(action)).length !== 1)
    throw new UsageError(`Command must include exactly one action: ${names}`);
}
