/**
 * Requests about consumer groups.
 */
import { Buffer } from 'node:buffer';
import type { ClassicGroupDescription } from '@skarab/client';
import { deleteGroups as deleteThem, describeClassicGroups, listGroups as listThem } from '@skarab/client/admin';
import { ensure } from '../checks.ts';
import { KafkaJSDeleteGroupsError, KafkaJSProtocolError } from '../errors.ts';
import { type AdminAccess, failuresIn, resultsOf } from './admin-access.ts';

export interface MemberDescription {
  clientHost: string;
  clientId: string;
  memberId: string;
  memberAssignment: Buffer;
  memberMetadata: Buffer;
}

export type ConsumerGroupState = 'Unknown' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead' | 'Empty';

export interface GroupDescriptions {
  groups: GroupDescription[];
}

export interface GroupDescription {
  errorCode?: number;
  groupId: string;
  members: MemberDescription[];
  protocol: string;
  protocolType: string;
  state: ConsumerGroupState;
}

/** Newer brokers return this for groups that never existed; older ones call them dead. */
const NOT_FOUND = 'GROUP_ID_NOT_FOUND';

export async function describeGroups(access: AdminAccess, groupIds: readonly string[]): Promise<GroupDescription[]> {
  ensure(Array.isArray(groupIds), `Invalid groupIds array ${groupIds}`);
  const outcomes = await describeClassicGroups(await access.open(), groupIds);
  for (const [groupId, { type }] of failuresIn(outcomes))
    if (type === NOT_FOUND) outcomes.set(groupId, deadGroup(groupId));
  return resultsOf(outcomes).map(({ groupId, state, protocolType, protocol, members }) => ({
    errorCode: 0,
    groupId,
    state: state as ConsumerGroupState,
    protocolType,
    protocol,
    members: members.map(({ memberId, clientId, host: clientHost, metadata, assignment }) => ({
      ...{ memberId, clientId, clientHost },
      memberMetadata: Buffer.from(metadata),
      memberAssignment: Buffer.from(assignment),
    })),
  }));
}

function deadGroup(groupId: string): ClassicGroupDescription {
  const coordinator = { nodeId: -1, host: '', port: -1 };
  return { groupId, coordinator, state: 'Dead', protocolType: '', protocol: '', members: [], authorizedOperations: [] };
}

export interface GroupOverview {
  groupId: string;
  protocolType: string;
}

export async function listGroups(access: AdminAccess): Promise<GroupOverview[]> {
  const groups = await listThem(await access.open());
  return groups.map(({ groupId, protocolType }) => ({ groupId, protocolType }));
}

export interface DeleteGroupsResult {
  groupId: string;
  errorCode?: number;
  error?: KafkaJSProtocolError;
}

/** Errors: KafkaJSDeleteGroupsError with the groups that still exist. */
export async function deleteGroups(access: AdminAccess, groupIds: string[]): Promise<DeleteGroupsResult[]> {
  ensure(Array.isArray(groupIds), `Invalid groupIds array ${groupIds}`);
  // kafkajs prints whether there is an invalid name, instead of the name.
  ensure(
    groupIds.every((groupId) => typeof groupId === 'string'),
    'Invalid groupId name: true',
  );
  const failed = failuresIn(await deleteThem(await access.open(), groupIds));
  if (failed.length === 0) return groupIds.map((groupId) => ({ groupId, errorCode: 0 }));
  throw new KafkaJSDeleteGroupsError(
    'Error in DeleteGroups',
    failed.map(([groupId, failure]) => {
      return { groupId, errorCode: failure.code, error: new KafkaJSProtocolError(failure) };
    }),
  );
}
