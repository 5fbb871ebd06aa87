/** The records, events and callbacks that pass between a task and the runtime that hosts it. */
import type { ByteStore } from '../state/byte-store.ts';
import type { WriteLimits } from './write-limits.ts';

/** Identifies a task. Its string form is `SUBTOPOLOGY_PARTITION`, such as `1_0`. */
export interface TaskId {
  readonly subtopology: number;
  readonly partition: number;
}

/** A header of a record. A record may have several with the same key. */
export interface Header {
  /** The name of the header. */
  readonly key: string;
  /** The value of the header, which may be null. */
  readonly value: Uint8Array | null;
}

/** A record fetched from an input topic or a changelog. The client's `ConsumerRecord` satisfies this interface. */
export interface InputRecord {
  readonly offset: number;
  readonly timestamp: number;
  readonly keyBytes: Uint8Array | null;
  readonly valueBytes: Uint8Array | null;
  readonly headers: readonly Header[];
}

/** A serialized record for an output, repartition, changelog or DLQ topic. Strings are written as UTF-8. */
export interface OutgoingRecord {
  readonly topic: string;
  /** The target partition. If it is undefined, the murmur2 hash of `partitionKey ?? key` selects one. */
  readonly partition: number | undefined;
  /**
   * Set for a windowed key. It is the key without its window, so that all windows of a key go to the same partition.
   */
  readonly partitionKey: Uint8Array | string | undefined;
  readonly key: Uint8Array | string | null;
  readonly value: Uint8Array | string | null;
  readonly headers: readonly Header[];
  readonly timestamp: number;
  /** Whether a function of the application has chosen the topic or the partition, which may then not exist. */
  readonly isRouted?: boolean;
}

/**
 * The topic, partition and offset of an input record. For work started by a timer, the topic is '' and the offset is
 * -1. For an entry of a store, the topic is the store's changelog and the offset is -1.
 */
export interface RecordMetadata {
  /** The input topic. */
  readonly topic: string;
  /** The partition of the input topic. */
  readonly partition: number;
  /** The offset of the input record. */
  readonly offset: number;
}

/**
 * Why a record was dropped:
 *
 * - `null-key`, `null-value`: its key or value is null.
 * - `late`: its window had closed.
 * - `expired`: it is older than a store's retention.
 * - `superseded`: it updates a table with a history, and a join or `groupBy` already has a later version of its key.
 * - `invalid-timestamp`: its timestamp is invalid.
 * - `error`: the error handler skipped it.
 */
export type DropReason = 'null-key' | 'null-value' | 'late' | 'expired' | 'superseded' | 'invalid-timestamp' | 'error';

/** Reports a record that was dropped, whose timestamp is far in the future, or whose call is retried. */
export interface TaskEvent extends RecordMetadata {
  /**
   * The kind of event. `future-timestamp` means that the record was processed, but its timestamp is so far ahead of the
   * clock that the following records may count as late. `call-retried` means that its `mapAsync` call has failed or
   * timed out, and is made again.
   */
  readonly type: 'dropped' | 'future-timestamp' | 'call-retried';
  /** Why the record was dropped; undefined for other events. */
  readonly reason: DropReason | undefined;
  /** The name of the processor node, as `describe()` prints it. */
  readonly processorNodeId: string;
  /** The record's timestamp, in milliseconds since the epoch. */
  readonly timestamp: number;
  /**
   * A log message. It does not include the record's key or value, although an error that it quotes may include them.
   */
  readonly message: string;
}

/** A record that could not be decoded, processed or written. */
export interface RecordFailure extends RecordMetadata {
  /**
   * Where the record failed:
   *
   * - `decode`: in a deserializer or timestamp extractor.
   * - `process`: in one of your functions.
   * - `produce`: in a serializer, or the broker rejected the record.
   */
  readonly stage: 'decode' | 'process' | 'produce';
  /** The name of the processor node, as `describe()` prints it. */
  readonly processorNodeId: string;
  /** The exception that was thrown. */
  readonly error: unknown;
  /**
   * The key of the input record. For a result that comes from a store, such as that of a closed window, it is the key
   * of the stored entry.
   */
  readonly key: Uint8Array | null;
  /** The value of the input record or of the stored entry. For the result of a timer, it is that result as JSON. */
  readonly value: Uint8Array | null;
  /** The headers of the input record. */
  readonly headers: readonly Header[];
  /** The record's timestamp, in milliseconds since the epoch. */
  readonly timestamp: number;
}

/**
 * Decides what happens to a failed record. `fail` stops the application. `skip` continues, after sending the record to
 * the dead letter queue (DLQ) if one is configured.
 */
export type ErrorHandler = (failure: RecordFailure) => 'fail' | 'skip';

export interface TaskPorts {
  store(name: string): ByteStore;
  globalStore(name: string): ByteStore;
  /**
   * Produces a record. Returns an error if only this record cannot be written, for example because it is too large. A
   * thrown error is fatal: it bypasses the error handler and propagates from `process` or `prepareCommit`.
   */
  send(record: OutgoingRecord): Error | undefined;
  /** The times that the changelogs have; see `SavedTimes`. */
  readonly savedTimes?: Iterable<readonly [name: string, timeMs: number]> | undefined;
  /** Default: no limits. */
  readonly limits?: WriteLimits | undefined;
  /** Runs `work`, which processes one record, inside a tracing span that continues the record's trace. */
  readonly trace?: ((record: InputRecord, work: () => void) => void) | undefined;
  report(event: TaskEvent): void;
  /**
   * Asks the runtime to call `process` or `prepareCommit` again, because an asynchronous operation has finished. It is
   * never called from inside those methods.
   */
  wake(): void;
}

export interface TaskSettings {
  /**
   * The total size of the task's record caches, which keep only the latest update of each key until the next commit.
   * With 0, every update is forwarded.
   */
  readonly cacheBytes: number;
  /** The maximum number of queued records per input. The runtime stops adding records to a queue that is full. */
  readonly maxQueuedRecords: number;
  /**
   * Java's `max.task.idle.ms`: how long to wait for new records on an empty input that has no lag. With -1, the task
   * does not even wait for an input that has lag.
   */
  readonly maxIdleMs: number;
  /** How long a partition may be without records before event time stops waiting for it. */
  readonly partitionIdleMs: number;
  /**
   * Set by the test driver, which passes one record at a time through the whole topology, and whose clock jumps. No
   * task then waits for upstream tasks, calls are retried without a delay, and a jump of the clock is not a pause.
   */
  readonly isSequential?: boolean | undefined;
  /** Default: `skip` if a DLQ topic is configured, and otherwise `fail`. */
  readonly onError?: ErrorHandler | undefined;
  readonly deadLetters?: string | undefined;
}

/** The offset to commit for one input topic of a task. Its commit metadata has the same format as in Java. */
export interface TaskOffset {
  readonly topic: string;
  readonly offset: number;
  readonly metadata: string;
}

/** How far the tasks that write to a repartition topic have come. */
export interface UpstreamReport {
  /** The report holds once the records before this offset of the reader's partition are processed. */
  readonly endOffset: number;
  /** The writers will send no older record, unless their own input is out of order. */
  readonly watermarkMs: number;
  /** Whether the writers have no input left, and no results that `closeIdleAfter` is going to release. */
  readonly isCaughtUp: boolean;
  /** Whether all inputs of the writers are idle, and the writers hold back no result. */
  readonly isIdle: boolean;
}
