/**
 * The port through which handlers send requests to the group coordinator.
 */
import type {
  AlteredOffsets,
  ForgottenTopics,
  GroupRequest,
  GroupRequestKind,
  GroupResponse,
  OffsetsToDelete,
  ShareStates,
  StatesToDelete,
} from '@skarab/coordinator';
import type { AlterShareGroupOffsetsRequest, DeleteShareGroupOffsetsRequest, ErrorCode } from '@skarab/protocol';
import type { RequestContext } from '../dispatch/request-context.ts';

export interface GroupRequestsPort {
  /** Never rejects. The response has the error NOT_COORDINATOR if this broker is not the group's coordinator. */
  send<K extends GroupRequestKind>(
    kind: K,
    context: RequestContext,
    request: GroupRequest<K>,
  ): Promise<GroupResponse<K>>;
  /** Returns the error response for a request that the handler rejects itself. */
  refuse<K extends GroupRequestKind>(
    kind: K,
    request: GroupRequest<K>,
    errorCode: ErrorCode,
    apiVersion: number,
  ): GroupResponse<K>;
  /** Returns the partitions for which the share coordinator has a state of this group. */
  shareGroupStates(groupId: string): Promise<StatesToDelete>;
  /** Sets the start offsets of a share group. The caller must then initialize the returned states at the share coordinator. */
  alterShareOffsets(request: AlterShareGroupOffsetsRequest): Promise<AlteredOffsets>;
  /** Starts deleting offsets of a share group. The caller must then delete the returned states and call `endShareOffsetsDeletion`. */
  beginShareOffsetsDeletion(request: DeleteShareGroupOffsetsRequest): Promise<OffsetsToDelete>;
  /** Completes the deletion of offsets once the share coordinator has deleted the states. */
  endShareOffsetsDeletion(forgotten: ForgottenTopics): Promise<ErrorCode>;
  /** Must be called when the share coordinator has initialized states. */
  onShareStatesInitialized(states: ShareStates): void;
  /** Starts deleting a share group. The caller must delete the returned states before the group. */
  beginShareGroupDeletion(groupId: string): Promise<StatesToDelete>;
}
