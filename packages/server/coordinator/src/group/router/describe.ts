/**
 * Describes groups, each on the shard that coordinates it.
 */
import { ErrorCode } from '@skarab/protocol';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { writeErrorToResponse } from '../write-error.ts';
import type { GroupRouter } from './call.ts';

/** Creates a description that has nothing but an error. */
type NewDescription<D> = (fields: { readonly groupId: string; readonly errorCode: ErrorCode }) => D;

/** Describes one group; if its shard is not available, the description has an error code. */
export function describeOne<D>(
  router: GroupRouter,
  groupId: string,
  newDescription: NewDescription<D>,
  describe: (deps: ShardDependencies, groupId: string) => D,
  nowMs: number,
): D {
  let description: D | null = null;
  router.runtime.read(
    router.partitionFor(groupId),
    ({ deps }) => describe(deps, groupId),
    (error, response) => {
      description = response ?? newDescription({ groupId, errorCode: writeErrorToResponse(error) });
    },
    nowMs,
  );
  return description ?? newDescription({ groupId, errorCode: ErrorCode.NONE });
}

/** Describes the groups, in the order of the request. An empty group ID is invalid. */
export function describeEach<D>(
  router: GroupRouter,
  groupIds: readonly string[],
  newDescription: NewDescription<D>,
  describe: (deps: ShardDependencies, groupId: string) => D,
  nowMs: number,
): D[] {
  return groupIds.map((groupId) =>
    groupId === ''
      ? newDescription({ groupId, errorCode: ErrorCode.INVALID_GROUP_ID })
      : describeOne(router, groupId, newDescription, describe, nowMs),
  );
}
