/** Types for message fields that have no built-in JavaScript equivalent. */
import type { ByteSource } from '@skarab/base';

/**
 * The value of a records field. In a decoded message, it is a view of the frame. In a response that is being sent, it
 * may also be a `ByteSource` that reads from storage.
 */
export type RecordsPayload = Uint8Array | ByteSource;

/** A tagged field with an unknown tag. */
export interface TaggedField {
  readonly tag: number;
  readonly data: Uint8Array;
}

export const EMPTY_BYTES: Uint8Array = new Uint8Array(0);
