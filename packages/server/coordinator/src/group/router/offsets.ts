/**
 * Validates OffsetCommit, OffsetFetch and OffsetDelete, forwards them to the shard of their group, and builds the
 * responses.
 *
 * Source: org.apache.kafka.coordinator.group.GroupCoordinatorService (commitOffsets, fetchOffsets, deleteOffsets).
 */
import { ErrorCode, newOffsetDeleteResponse } from '@skarab/protocol';
import { commitOffsets } from '../offsets/commit-offsets.ts';
import { deleteOffsets } from '../offsets/delete-offsets.ts';
import { fetchOffsets } from '../offsets/fetch-offsets.ts';
import { writeErrorToResponse } from '../write-error.ts';
import { type Call, either, type GroupRouter, whenWritten } from './call.ts';
import { errorResponse } from './error-response.ts';

/** Handles OffsetCommit. Unlike in other requests, an empty group ID is valid. */
export function offsetCommit(router: GroupRouter, { context, request, reply, nowMs }: Call<'offsetCommit'>): void {
  const { apiVersion } = context;
  router.runtime.write(
    router.partitionFor(request.groupId),
    ({ deps }) => commitOffsets(deps, request, apiVersion, nowMs),
    either(
      (response) => reply.send(response),
      (error) => reply.send(errorResponse('offsetCommit', request, writeErrorToResponse(error), apiVersion)),
    ),
    nowMs,
  );
}

/**
 * Handles one group of an OffsetFetch. With `requireStable`, the response is delayed until the offsets that it contains
 * are committed to the log.
 */
export function offsetFetch(router: GroupRouter, { context, request, reply, nowMs }: Call<'offsetFetch'>): void {
  const { apiVersion } = context;
  const partition = router.partitionFor(request.group.groupId);
  const reject = (error: ErrorCode): void => reply.send(errorResponse('offsetFetch', request, error, apiVersion));

  if (request.requireStable) {
    router.runtime.write(
      partition,
      ({ deps }) => fetchOffsets(deps, request),
      either(
        (response) => reply.send(response),
        (error) => reject(fetchError(error)),
      ),
      nowMs,
    );
    return;
  }

  router.runtime.read(
    partition,
    ({ deps }) => fetchOffsets(deps, request),
    either((verdict) => (verdict.kind === 'rejection' ? reject(verdict.error) : reply.send(verdict.response)), reject),
    nowMs,
  );
}

/**
 * Maps a write error for OffsetFetch. Errors that would become COORDINATOR_NOT_AVAILABLE become NOT_COORDINATOR
 * instead, because consumers before Kafka 3.9 retry only after NOT_COORDINATOR.
 */
function fetchError(error: ErrorCode): ErrorCode {
  const mapped = writeErrorToResponse(error);
  const isRemapped = mapped === ErrorCode.COORDINATOR_NOT_AVAILABLE && error !== mapped;
  return isRemapped ? ErrorCode.NOT_COORDINATOR : mapped;
}

export function offsetDelete(router: GroupRouter, { request, reply, nowMs }: Call<'offsetDelete'>): void {
  const { groupId } = request;
  const reject = (errorCode: ErrorCode): void => reply.send(newOffsetDeleteResponse({ errorCode }));
  if (groupId === '') {
    reject(ErrorCode.INVALID_GROUP_ID);
    return;
  }
  router.runtime.write(
    router.partitionFor(groupId),
    ({ deps }) => deleteOffsets(deps, request),
    whenWritten(reply, reject),
    nowMs,
  );
}
