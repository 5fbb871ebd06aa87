/**
 * Forwards the steps of AlterShareGroupOffsets and DeleteShareGroupOffsets to the shard of their group. Between two
 * steps, the share coordinator initializes or deletes the states.
 *
 * Source: org.apache.kafka.coordinator.group.GroupCoordinatorService (alterShareGroupOffsets, deleteShareGroupOffsets).
 */
import { type AlterShareGroupOffsetsRequest, type DeleteShareGroupOffsetsRequest, ErrorCode } from '@skarab/protocol';
import {
  type AlteredOffsets,
  alterShareOffsets,
  beginOffsetsDeletion,
  endOffsetsDeletion,
  type ForgottenTopics,
  type OffsetsToDelete,
} from '../share/offsets.ts';
import { writeErrorToResponse } from '../write-error.ts';
import { either, type GroupRouter } from './call.ts';

/**
 * Handles the first step of AlterShareGroupOffsets, which returns the states that the share coordinator must
 * initialize.
 */
export function alterShareGroupOffsets(
  router: GroupRouter,
  request: AlterShareGroupOffsetsRequest,
  reply: (altered: AlteredOffsets) => void,
  nowMs: number,
): void {
  const reject = (errorCode: ErrorCode, errorMessage: string | null): void =>
    reply({ errorCode, errorMessage, topics: [], states: null });
  if (request.groupId === '') reject(ErrorCode.INVALID_GROUP_ID, null);
  else
    router.runtime.write(
      router.partitionFor(request.groupId),
      ({ deps }) => alterShareOffsets(deps, request),
      either(reply, (error, message) => reject(writeErrorToResponse(error), message)),
      nowMs,
    );
}

/**
 * Handles the first step of DeleteShareGroupOffsets, which returns the states that the share coordinator must delete.
 */
export function beginShareOffsetsDeletion(
  router: GroupRouter,
  request: DeleteShareGroupOffsetsRequest,
  reply: (begun: OffsetsToDelete) => void,
  nowMs: number,
): void {
  const reject = (errorCode: ErrorCode, errorMessage: string | null): void =>
    reply({ errorCode, errorMessage, failed: [], states: [] });
  if (request.groupId === '') reject(ErrorCode.INVALID_GROUP_ID, null);
  else
    router.runtime.write(
      router.partitionFor(request.groupId),
      ({ deps }) => beginOffsetsDeletion(deps, request),
      either(reply, (error, message) => reject(writeErrorToResponse(error), message)),
      nowMs,
    );
}

/** Completes DeleteShareGroupOffsets after the share coordinator has deleted the states. */
export function endShareOffsetsDeletion(
  router: GroupRouter,
  forgotten: ForgottenTopics,
  reply: (errorCode: ErrorCode) => void,
  nowMs: number,
): void {
  router.runtime.write(
    router.partitionFor(forgotten.groupId),
    ({ deps }) => endOffsetsDeletion(deps, forgotten),
    (error) => reply(writeErrorToResponse(error)),
    nowMs,
  );
}
