/**
 * Requests about consumer groups.
 */
import { Buffer } from 'node:buffer';
import type { ClassicGroupDescription, ConsumerGroupDescription } from '@skarab/client';
import {
  deleteGroups as deleteThem,
  describeClassicGroups,
  describeConsumerGroups,
  listGroups as listThem,
} from '@skarab/client/admin';
import { ensure } from '../checks.ts';
import { AssignerProtocol } from '../consumer/assigner-protocol.ts';
import { KafkaJSDeleteGroupsError, KafkaJSProtocolError } from '../errors.ts';
import { type AdminAccess, failuresIn, resultsOf } from './admin-access.ts';

/** A member of a group. `AssignerProtocol` decodes its assignment and its metadata. */
export interface MemberDescription {
  clientHost: string;
  clientId: string;
  memberId: string;
  memberAssignment: Buffer;
  memberMetadata: Buffer;
}

/** The states of a group that uses the classic protocol. */
export type ConsumerGroupState = 'Unknown' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead' | 'Empty';

/** The result of `describeGroups`. */
export interface GroupDescriptions {
  groups: GroupDescription[];
}

/** The state and the members of a group. A group that does not exist has the state `Dead`. */
export interface GroupDescription {
  errorCode?: number;
  groupId: string;
  members: MemberDescription[];
  protocol: string;
  protocolType: string;
  state: ConsumerGroupState;
}

/**
 * The error that newer brokers return for a group that does not exist. Older brokers describe such a group as `Dead`
 * instead.
 */
const NOT_FOUND = 'GROUP_ID_NOT_FOUND';

export async function describeGroups(access: AdminAccess, groupIds: readonly string[]): Promise<GroupDescription[]> {
  ensure(Array.isArray(groupIds), `Invalid groupIds array ${groupIds}`);
  const cluster = await access.open();
  const outcomes = await describeClassicGroups(cluster, groupIds);
  const missing = failuresIn(outcomes).flatMap(([groupId, { type }]) => (type === NOT_FOUND ? [groupId] : []));
  if (missing.length > 0)
    for (const [groupId, found] of await describeConsumerGroups(cluster, missing)) {
      if (!(found instanceof Error)) outcomes.set(groupId, asClassic(found));
      else outcomes.set(groupId, found.code === NOT_FOUND ? deadGroup(groupId) : found);
    }

  return resultsOf(outcomes).map(({ groupId, state, protocolType, protocol, members }) => ({
    errorCode: 0,
    groupId,
    state: state as ConsumerGroupState,
    protocolType,
    protocol,
    members: members.map(({ memberId, clientId, host: clientHost, metadata, assignment }) => ({
      memberId,
      clientId,
      clientHost,
      memberMetadata: Buffer.from(metadata),
      memberAssignment: Buffer.from(assignment),
    })),
  }));
}

/**
 * Converts the description of a `consumer` protocol group to the classic format that kafkajs expects. A member's topics
 * are derived from its assigned partitions.
 */
function asClassic(group: ConsumerGroupDescription): ClassicGroupDescription {
  const members = group.members.map((member) => {
    const byTopic = [...Map.groupBy(member.assignment, ({ topic }) => topic)];
    const assignment = Object.fromEntries(byTopic.map(([topic, all]) => [topic, all.map((one) => one.partition)]));
    return {
      ...member,
      metadata: AssignerProtocol.MemberMetadata.encode({ version: 0, topics: Object.keys(assignment) }),
      assignment: AssignerProtocol.MemberAssignment.encode({ version: 0, assignment }),
    };
  });
  const isRebalancing = group.state === 'Assigning' || group.state === 'Reconciling';
  const state = isRebalancing ? 'CompletingRebalance' : group.state;
  return { ...group, state, protocolType: 'consumer', protocol: group.assignor, members };
}

function deadGroup(groupId: string): ClassicGroupDescription {
  const coordinator = { nodeId: -1, host: '', port: -1 };
  return { groupId, coordinator, state: 'Dead', protocolType: '', protocol: '', members: [], authorizedOperations: [] };
}

/** A group as `listGroups` lists it. */
export interface GroupOverview {
  groupId: string;
  protocolType: string;
}

export async function listGroups(access: AdminAccess): Promise<GroupOverview[]> {
  const groups = await listThem(await access.open());
  return groups.map(({ groupId, protocolType }) => ({ groupId, protocolType }));
}

/** The result of `deleteGroups` for one group. */
export interface DeleteGroupsResult {
  groupId: string;
  errorCode?: number;
  error?: KafkaJSProtocolError;
}

/**
 * Deletes groups.
 *
 * @throws KafkaJSDeleteGroupsError, which lists the groups that could not be deleted.
 */
export async function deleteGroups(access: AdminAccess, groupIds: string[]): Promise<DeleteGroupsResult[]> {
  ensure(Array.isArray(groupIds), `Invalid groupIds array ${groupIds}`);
  // The error message copies a quirk of kafkajs for compatibility: it contains a boolean where you would expect the
  // invalid name.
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
