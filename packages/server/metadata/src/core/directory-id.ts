/**
 * Defines the reserved log directory IDs, and the sort order of directory IDs.
 *
 * Source: org.apache.kafka.common.DirectoryId, KIP-858.
 */
import { type Uuid, uuidToBytes, ZERO_UUID } from '@skarab/base';

/** The replica was assigned under a metadata version without directory IDs. */
export const MIGRATING_DIRECTORY: Uuid = ZERO_UUID;
/** The broker has not yet chosen a directory for the replica. */
export const UNASSIGNED_DIRECTORY: Uuid = 'AAAAAAAAAAAAAAAAAAAAAQ';
/** The replica's directory is offline, and its ID is not known. */
export const LOST_DIRECTORY: Uuid = 'AAAAAAAAAAAAAAAAAAAAAg';

const scratch = new Uint8Array(16);
const scratchView = new DataView(scratch.buffer);

/** The two halves of a UUID as signed 64-bit numbers, as Java compares them. */
function halves(id: Uuid): [bigint, bigint] {
  uuidToBytes(id, scratch);
  return [scratchView.getBigInt64(0), scratchView.getBigInt64(8)];
}

/**
 * The first characters of every reserved directory ID. Checking this prefix avoids decoding other IDs, which matters
 * because the check runs for every replica.
 */
const ZERO_BITS = 'AAAAAAAAAA';

/** Whether the ID is one of the first 100, which never name a real directory. */
export function isReservedDirectory(id: Uuid): boolean {
  if (!id.startsWith(ZERO_BITS)) return false;
  const [high, low] = halves(id);
  return high === 0n && low < 100n;
}

/** Orders directory IDs as Java orders UUIDs: by comparing their two halves as signed 64-bit numbers. */
export function compareDirectories(a: Uuid, b: Uuid): number {
  if (a === b) return 0;
  const [aHigh, aLow] = halves(a);
  const [bHigh, bLow] = halves(b);
  if (aHigh !== bHigh) return aHigh < bHigh ? -1 : 1;
  return aLow < bLow ? -1 : 1;
}

/** Whether a replica in `directory` is available on a broker with these `online` directories. */
export function isOnlineDirectory(directory: Uuid, online: readonly Uuid[]): boolean {
  if (directory === UNASSIGNED_DIRECTORY || directory === MIGRATING_DIRECTORY) return true;
  if (directory === LOST_DIRECTORY) return false;
  // An empty list means that the broker registered under a metadata version without directory IDs, so no directory is
  // known to be offline.
  return online.length === 0 || online.includes(directory);
}
