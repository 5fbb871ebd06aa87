/**
 * The form that the records of consumer, share and streams groups have in common.
 */

/** A record of one type; a null value is a tombstone. */
export interface KeyedRecord<T extends string, K, V> {
  readonly type: T;
  readonly key: K;
  readonly value: V | null;
}
