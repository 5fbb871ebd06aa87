/** Determines the group ID of a console consumer, which several options can set. */
import { UsageError } from '@skarab/command-line';
import { mergedProperties } from '../client-options.ts';

export interface GroupSources {
  /** The value of `--group`. */
  readonly group: string | undefined;
  readonly file: string | undefined;
  readonly pairs: readonly string[];
  /** Kafka's older name of `--command-config`. */
  readonly fileOption: string;
}

/**
 * Returns the group that the options select, or undefined if no option sets a group.
 *
 * @throws UsageError if options contradict each other.
 * @throws StateError if the file cannot be read.
 */
export function selectedGroup({ group, file, pairs, fileOption }: GroupSources): string | undefined {
  const given = [group, mergedProperties(file, []).get('group.id'), mergedProperties(undefined, pairs).get('group.id')];
  const groups = new Set(given.filter((id) => id !== undefined));
  if (groups.size > 1)
    throw new UsageError(
      `The group ids provided in different places (directly using '--group', via '--consumer-property', or via '--${fileOption}') do not match. Detected group ids: ${[...groups].map((id) => `'${id}'`).join(', ')}`,
    );
  return [...groups][0];
}
