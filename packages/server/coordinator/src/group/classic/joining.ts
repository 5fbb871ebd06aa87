/** Types and helpers for a JoinGroup request that the coordinator is processing. */
import type { JoinGroupRequest, JoinGroupResponse } from '@skarab/protocol';
import type { GroupRequestContext } from '../group-requests.ts';
import type { Reply } from '../reply.ts';

/**
 * From this JoinGroup version on, the coordinator first only assigns an ID to a new dynamic member. The member must
 * then send a second JoinGroup with that ID.
 */
export const MEMBER_ID_REQUIRED_MIN_VERSION = 4;

/** A JoinGroup request, and the callback that sends its response. */
export interface Joining {
  readonly context: GroupRequestContext;
  readonly request: JoinGroupRequest;
  readonly reply: Reply<JoinGroupResponse>;
  readonly nowMs: number;
}

/** Returns the client's reason for joining, or Kafka's placeholder text if the client gave no reason. */
export function joinReason(request: JoinGroupRequest): string {
  return request.reason === null || request.reason === '' ? 'not provided' : request.reason;
}
