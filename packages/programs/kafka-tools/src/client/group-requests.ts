/** Requests for consumer groups and their committed offsets. */
import { partitionName } from '@skarab/base';
import type { CommittedOffset, GroupListing, GroupType } from '@skarab/client';
import { listGroupOffsets, listGroups, type Outcomes, onlyResult } from '@skarab/client/admin';
import { ApiError, ErrorCode } from '@skarab/protocol';
import type { AdminClient } from './admin-client.ts';

/** Types of groups whose members are consumers. */
export const CONSUMER_GROUP_TYPES = ['Classic', 'Consumer'] as const;

/**
 * Returns the groups of consumers, sorted by ID. Empty filters select all states and types.
 *
 * @throws ApiError
 */
export function listConsumerGroups(
  client: AdminClient,
  states: readonly string[] = [],
  types: readonly GroupType[] = CONSUMER_GROUP_TYPES,
): Promise<GroupListing[]> {
  return listGroups(client, { states, types, protocolTypes: ['', 'consumer'] });
}

/**
 * Returns the committed offsets of a group, keyed by `partitionName`.
 *
 * @throws ApiError
 */
export async function committedOffsets(client: AdminClient, groupId: string): Promise<Map<string, CommittedOffset>> {
  const { offsets } = onlyResult(await listGroupOffsets(client, [{ groupId }]));
  return new Map(offsets.map((offset) => [partitionName(offset), offset]));
}

/** Returns the result of a describe request for a single group, or undefined if the group does not exist. */
export async function foundGroup<Group>(described: Promise<Outcomes<Group>>): Promise<Group | undefined> {
  try {
    return onlyResult(await described);
  } catch (error) {
    if (error instanceof ApiError && error.errorCode === ErrorCode.GROUP_ID_NOT_FOUND) return undefined;
    throw error;
  }
}
