/** `--delete` of the tools for groups. */

import { KafkaError, StateError } from '@skarab/base';
import type { GroupListing } from '@skarab/client';
import { deleteGroups, onlyResult } from '@skarab/client/admin';
import type { Output } from '@skarab/command-line';
import { ApiError, ErrorCode } from '@skarab/protocol';
import type { AdminClient } from '../client/admin-client.ts';
import { apiException } from '../client/api-exception.ts';

export interface GroupKind {
  /** The group type in messages: `Consumer`, `Share` or `Streams`. */
  readonly name: string;
  /** Kafka's error for a group that is missing or of another type. */
  readonly missing: (groupId: string) => KafkaError;
  /**
   * The punctuation that Kafka's tool prints after the list of deleted groups, in the message for a partial failure.
   */
  readonly end: '' | '.';
}

const quoted = (groups: readonly string[]): string => groups.map((group) => `'${group}'`).join(', ');

/**
 * Deletes the requested groups that are in `present` and have no members, and prints the outcome. Returns the deleted
 * groups.
 */
export async function deletePresentGroups(
  client: AdminClient,
  groupIds: readonly string[],
  present: readonly GroupListing[],
  { name, missing, end }: GroupKind,
  stdout: Output,
): Promise<string[]> {
  const failures = new Map<string, string>();
  for (const groupId of groupIds) {
    const group = present.find((candidate) => candidate.groupId === groupId);
    try {
      if (group === undefined) throw missing(groupId);
      if (group.state !== 'Empty')
        throw new ApiError(ErrorCode.NON_EMPTY_GROUP, `${name} group '${groupId}' is not EMPTY.`);
      onlyResult(await deleteGroups(client, [groupId]));
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
      const prefix = error instanceof StateError ? 'java.lang.IllegalArgumentException: ' : '';
      failures.set(groupId, `${prefix}${apiException(error)}`);
    }
  }

  return printDeletion(groupIds, failures, { name, end }, stdout);
}

/**
 * Prints the outcome of a deletion, and returns the deleted groups. `failures` maps a group ID to the reason why the
 * group was not deleted.
 */
export function printDeletion(
  groupIds: readonly string[],
  failures: ReadonlyMap<string, string>,
  { name, end }: Pick<GroupKind, 'name' | 'end'>,
  stdout: Output,
): string[] {
  const kind = name.toLowerCase();
  const deleted = groupIds.filter((groupId) => !failures.has(groupId));
  if (failures.size === 0) stdout.write(`Deletion of requested ${kind} groups (${quoted(deleted)}) was successful.\n`);
  else {
    stdout.write(`\nError: Deletion of some ${kind} groups failed:\n`);
    for (const [groupId, reason] of failures)
      stdout.write(`* Group '${groupId}' could not be deleted due to: ${reason}\n`);
    if (deleted.length > 0)
      stdout.write(`\nThese ${kind} groups were deleted successfully: ${quoted(deleted)}${end}\n`);
  }
  return deleted;
}
