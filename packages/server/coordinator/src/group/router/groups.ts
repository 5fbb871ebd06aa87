/**
 * Handles DescribeGroups, ListGroups and DeleteGroups: forwards each to the shards of its groups, and combines the
 * results.
 *
 * Results are in the order of the request. Source: org.apache.kafka.coordinator.group.GroupCoordinatorService
 * (describeGroups, listGroups, deleteGroups).
 */
import {
  type DeletableGroupResult,
  ErrorCode,
  type ListedGroup,
  newDeleteGroupsResponse,
  newDescribeGroupsResponse,
  newDescribeGroupsResponseDescribedGroup,
  newListGroupsResponse,
} from '@skarab/protocol';
import { describeGroup } from '../classic/describe-groups.ts';
import { groupFilterOf, listGroups as listGroupsOfShard } from '../list-groups.ts';
import { writeErrorToResponse } from '../write-error.ts';
import type { Call, GroupRouter } from './call.ts';
import { describeOne } from './describe.ts';

export function describeGroups(router: GroupRouter, { context, request, reply, nowMs }: Call<'describeGroups'>): void {
  const newDescription = newDescribeGroupsResponseDescribedGroup;
  const groups = request.groups.map((groupId) =>
    describeOne(router, groupId, newDescription, (deps) => describeGroup(deps, groupId, context.apiVersion), nowMs),
  );
  reply.send(newDescribeGroupsResponse({ groups }));
}

/** Lists the groups of all shards on this broker; fails while one of them is loading. */
export function listGroups(router: GroupRouter, { request, reply, nowMs }: Call<'listGroups'>): void {
  const filter = groupFilterOf(request);
  const groups: ListedGroup[] = [];
  let errorCode: ErrorCode = ErrorCode.NONE;
  for (const partition of router.runtime.partitions()) {
    router.runtime.read(
      partition,
      ({ deps }) => listGroupsOfShard(deps, filter),
      (error, listed) => {
        if (error !== ErrorCode.NONE && error !== ErrorCode.NOT_COORDINATOR) errorCode = writeErrorToResponse(error);
        for (const group of listed ?? []) groups.push(group);
      },
      nowMs,
    );
  }
  reply.send(newListGroupsResponse(errorCode === ErrorCode.NONE ? { groups } : { errorCode }));
}

/** Handles DeleteGroups. Responds after all affected shards have finished. */
export function deleteGroups(router: GroupRouter, { request, reply, nowMs }: Call<'deleteGroups'>): void {
  const groupIds = [...new Set(request.groupsNames)];
  const byPartition = Map.groupBy(groupIds, (groupId) => router.partitionFor(groupId));
  const results = new Map<string, DeletableGroupResult>();
  let waiting = byPartition.size;

  const respondWhenComplete = (): void => {
    if (waiting === 0)
      reply.send(newDeleteGroupsResponse({ results: groupIds.map((groupId) => results.get(groupId)!) }));
  };

  for (const [partition, ids] of byPartition) {
    router.runtime.write(
      partition,
      (shard) => shard.deleteGroups(ids),
      (error, deleted) => {
        waiting--;
        const errorCode = writeErrorToResponse(error);
        for (const result of deleted ?? ids.map((groupId) => ({ groupId, errorCode, errorMessage: null })))
          results.set(result.groupId, result);
        respondWhenComplete();
      },
      nowMs,
    );
  }

  if (byPartition.size === 0) respondWhenComplete();
}
