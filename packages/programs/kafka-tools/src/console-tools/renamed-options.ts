/** Handles options that have been renamed. Their old names still work, but are deprecated. */
import { type Output, UsageError } from '@skarab/command-line';
import type { ToolArguments } from '../tool-arguments.ts';

export type RenamedOption<Name extends string> = readonly [old: Name, current: Name];

/** Returns the values of an option, whether it was given under its current name or its older name. */
export function renamedValues<Name extends string>(
  args: ToolArguments<Name>,
  [old, current]: RenamedOption<Name>,
): readonly string[] {
  return args.values(args.has(old) ? old : current);
}

/**
 * Prints a warning for each deprecated option name that was used.
 *
 * @throws UsageError if an option is present under both names.
 */
export function checkRenamed<Name extends string>(
  args: ToolArguments<Name>,
  renamed: readonly RenamedOption<Name>[],
  stdout: Output,
  prefix: 'Option' | 'Warning:',
): void {
  for (const [old, current] of renamed) {
    // Kafka's tools differ in the order in which their message names the two options.
    const [first, second] = prefix === 'Option' ? [old, current] : [current, old];
    if (args.has(old) && args.has(current))
      throw new UsageError(`Options --${first} and --${second} cannot be specified together.`);
  }
  for (const [old, current] of renamed)
    if (args.has(old))
      stdout.write(
        `${prefix} --${old} is deprecated and will be removed in a future version. Use --${current} instead.\n`,
      );
}
