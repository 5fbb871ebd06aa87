/**
 * Member epochs with a special meaning in heartbeats and records (KIP-848).
 */

/** The member leaves the group for good. */
export const LEAVE_EPOCH = -1;
/** The static member leaves for now, and keeps its partitions until it is back. */
export const STATIC_LEAVE_EPOCH = -2;
