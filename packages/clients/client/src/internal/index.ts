/**
 * The consumer and producer internals from which `@skarab/streams` builds its own group member and loop. This entry
 * point is not published.
 */
export type { ClientContext } from '../cluster/client-context.ts';
export { KeepAlive } from '../cluster/keep-alive.ts';
export { ConsumeLoop } from '../consumer/consume-loop.ts';
export { type CommittedPosition, GroupOffsets } from '../consumer/group-offsets.ts';
export { PartitionReader } from '../consumer/partition-reader.ts';
export type { AssignedPartition } from '../core/consumer/assigned-partition.ts';
export {
  decodeAssignmentData,
  decodeSubscription,
  encodeAssignment,
  encodeSubscription,
} from '../core/consumer/embedded-protocol.ts';
export type { MemberIdentity } from '../core/consumer/group-member.ts';
export { type RecordDelivery, sizeOf } from '../producer/record-entry.ts';
export { checkNames } from '../settings/option-names.ts';
