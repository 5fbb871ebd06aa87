/**
 * The form that the records of consumer, share and streams groups have in common.
 */

/** A record of one type; a null value is a tombstone. */
interface KeyedRecord<T extends string, K, V> {
  readonly type: T;
  readonly key: K;
  readonly value: V | null;
}

/** Builds a union of record types from a table that maps each type name to its key and value types. */
export type KeyedRecords<Table extends Record<string, [key: unknown, value: unknown]>> = {
  [T in keyof Table & string]: KeyedRecord<T, Table[T][0], Table[T][1]>;
}[keyof Table & string];
