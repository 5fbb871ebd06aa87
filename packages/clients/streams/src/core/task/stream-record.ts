import type { Header, InputRecord } from './task-ports.ts';

/**
 * A deserialized record that flows between processors. Processors must not mutate it, because sibling nodes receive the
 * same object.
 */
export interface StreamRecord {
  readonly key: unknown;
  readonly value: unknown;
  readonly timestamp: number;
  readonly headers: readonly Header[];
  /** For a table update, the previous value, if a downstream processor needs it. Otherwise null. */
  readonly old: unknown;
  /** False for an out-of-order update of a versioned table, whose key already has a later version. */
  readonly isLatest: boolean;
}

export type RecordHandler = (record: StreamRecord) => void;

/** Identifies the input record or the store entry that caused the current work. A timer has no `record`. */
export interface RecordContext {
  readonly topic: string;
  readonly offset: number;
  readonly record: InputRecord | undefined;
}

export const NO_HEADERS: readonly Header[] = Object.freeze([]);
export const TIMER_CONTEXT: RecordContext = { topic: '', offset: -1, record: undefined };

/** Returns the context for a result that comes from a store, where the input record is no longer at hand. */
export function storedContext(
  { topic, offset }: Pick<RecordContext, 'topic' | 'offset'>,
  keyBytes: Uint8Array,
  valueBytes: Uint8Array | null,
  { timestamp, headers }: Pick<StreamRecord, 'timestamp' | 'headers'>,
): RecordContext {
  return { topic, offset, record: { offset, timestamp, keyBytes, valueBytes, headers } };
}

/** Creates a record. All records are created here, so that V8 gives them the same hidden class. */
export function createRecord(
  key: unknown,
  value: unknown,
  timestamp: number,
  headers: readonly Header[],
  old: unknown = null,
  isLatest = true,
): StreamRecord {
  return { key, value, timestamp, headers, old, isLatest };
}
