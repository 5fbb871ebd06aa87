/** The options that the consumer performance tools share. */
import { type Output, UsageError } from '@skarab/command-line';
import { JSON_RESULT_OPTION } from '../json-output.ts';
import { CONNECTION_OPTIONS } from '../kafka-tool.ts';
import type { ToolArguments } from '../tool-arguments.ts';

export const PERF_OPTIONS = {
  ...CONNECTION_OPTIONS,
  topic: { value: 'TOPIC', help: 'The topic to read.' },
  'num-records': { value: 'COUNT', help: 'How many records to read.' },
  messages: { value: 'COUNT', help: 'Deprecated name of --num-records.' },
  timeout: { value: 'MS', isOptional: true, help: 'Exit if no record arrives for this long. Default: 10000.' },
  'socket-buffer-size': { value: 'BYTES', help: 'Accepted, but the operating system chooses the size.' },
  'command-property': { value: 'KEY=VALUE', help: 'A property of the consumer. Overrides --command-config.' },
  'consumer.config': { value: 'FILE', help: 'Deprecated name of --command-config.' },
  'reporting-interval': { value: 'MS', help: 'The interval of --show-detailed-stats. Default: 5000.' },
  'date-format': { value: 'PATTERN', help: 'How to print times. Default: yyyy-MM-dd HH:mm:ss:SSS.' },
  'print-metrics': { help: 'Also print the metrics of the consumer.' },
  'hide-header': { help: 'Omit the names of the columns.' },
  json: JSON_RESULT_OPTION,
} as const;

type Name = keyof typeof PERF_OPTIONS;

/** @throws UsageError unless exactly one of the two options is present. */
export function requireOne<Option extends string>(args: ToolArguments<Option>, a: Option, b: Option): void {
  if (args.has(a) === args.has(b))
    throw new UsageError(`Exactly one of the following arguments is required: [${a}], [${b}]`);
}

/**
 * Prints warnings for deprecated names.
 *
 * @throws UsageError
 */
export function checkPerfOptions(args: ToolArguments<Name>, stdout: Output): void {
  requireOne(args, 'messages', 'num-records');
  args.exclude('consumer.config', 'command-config');
  if (args.has('messages')) stdout.write('Warning: --messages is deprecated. Use --num-records instead.\n');
  if (args.has('consumer.config'))
    stdout.write('Warning: --consumer.config is deprecated. Use --command-config instead.\n');
}
