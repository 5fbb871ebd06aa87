/**
 * Member epochs with a special meaning in heartbeats and records (KIP-848).
 */

/** The member leaves the group permanently. */
export const LEAVE_EPOCH = -1;
/** The static member leaves temporarily, and keeps its partitions until it rejoins. */
export const STATIC_LEAVE_EPOCH = -2;
