/**
 * The form that the records of consumer, share and streams groups have in common.
 */

/** A record of one type; a null value is a tombstone. */
interface KeyedRecord<T extends string, K, V> {
  readonly type: T;
  readonly key: K;
  readonly value: V | null;
}

/** The union of the records in a table that has the key and the value for each type. */
export type KeyedRecords<Table extends Record<string, [key: unknown, value: unknown]>> = {
  [T in keyof Table & string]: KeyedRecord<T, Table[T][0], Table[T][1]>;
}[keyof Table & string];
