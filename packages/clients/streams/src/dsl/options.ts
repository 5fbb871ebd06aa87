/**
 * The options of the DSL operations. A duration is a number of milliseconds, or a string such as '500ms', '30s', '5m',
 * '2h' or '7d'.
 */
import type { Duration } from '@skarab/base';
import type { Deserializer, Serde, SerdeContext, Serializer } from '@skarab/client';
import type { Windowed } from '../core/formats/serdes.ts';
import type { KeyValueReader, Store, WindowReader } from '../core/state/store-types.ts';

/**
 * The return type of a function that must be synchronous. A promise maps to a string literal type, which the compiler
 * shows as the error message. `Promised` is inferred only from a promise, so `Result` may be a type parameter.
 */
export type Sync<Result, Promised = never> = [Promised] extends [never]
  ? Result | PromiseLike<Promised>
  : 'This function must be synchronous. Use mapAsync.';

/** An input topic. The type of its values is the one that its serde reads. */
export interface Input<Key, Value> {
  /** The name of the topic. */
  readonly name: string;
  /** The serde of the keys. */
  readonly key: Serde<Key>;
  /** The serde of the values. */
  readonly value: Deserializer<Value> & Serializer<never>;
}

/**
 * A stream whose keys and values are of these types, or of narrower ones. Joins use it, so that keys such as
 * `'open' | 'paid'` meet keys of the type `string`.
 */
export interface StreamOf<Key, Value> {
  /** Only for the compiler. */
  readonly types?: { readonly kind: 'stream'; readonly key: Key; readonly value: Value };
}

/** A table whose keys and values are of these types, or of narrower ones. */
export interface TableOf<Key, Value> {
  /** Only for the compiler. */
  readonly types?: { readonly kind: 'table'; readonly key: Key; readonly value: Value };
}

/** The value type of a branch of `split`: the type that its predicate guards, or else `Value`. */
// biome-ignore lint/suspicious/noExplicitAny: the guarded type must be assignable to the parameter
export type Guarded<Predicate, Value> = Predicate extends (value: any, key: never) => value is infer T ? T : Value;

/** A key with a value. */
export interface KeyValue<Key, Value> {
  /** The key of the record. */
  readonly key: Key;
  /** The value of the record. */
  readonly value: Value;
}

/** An output topic whose serdes accept these key and value types. Null can be written to any topic. */
export interface Output<Key, Value> {
  /** The name of the topic. */
  readonly name: string;
  /** Serializes the keys. */
  readonly key: { readonly serialize: (key: NonNullable<Key>, context: SerdeContext) => unknown };
  /** Serializes the values. */
  readonly value: { readonly serialize: (value: NonNullable<Value>, context: SerdeContext) => unknown };
}

/**
 * A serde that can both write and read all values of this type. The serde of a primitive type also serves its literal
 * and branded types, because it reads back what it has written.
 */
export type SerdeOf<T> = Serde<
  T | null | string | number | bigint | boolean | Windowed<string | number | bigint | boolean>
> &
  (Output<T, T>['value'] | (unknown extends T ? unknown : never));

/** The option that every operation has. */
export interface Named {
  /**
   * Names the processor, and its state store or internal topic. The name is required if the operation has a state store
   * or an internal topic. Changing the name later abandons the existing state.
   */
  readonly name?: string | undefined;
}

/** The options for reading a topic as a stream or table. */
export interface SourceOptions<Key, Value> extends Named {
  /**
   * The timestamp extractor. It returns the event time in milliseconds since the epoch. A negative result drops the
   * record, and NaN is an error. Default: the record's Kafka timestamp, which is the third argument.
   */
  readonly timestamp?: ((value: Value, key: Key, timestamp: number) => number) | undefined;
}

/** The options of `to`. */
export interface SinkOptions<Key, Value> extends Named {
  /**
   * Chooses the output topic for each record. The serdes and the schema registry subjects are still taken from the
   * topic that was passed to `to`.
   */
  readonly route?: ((value: Value, key: Key) => string) | undefined;
  /** Chooses the partition for each record. Default: the partition that the key hashes to. */
  readonly partition?: ((value: Value, key: Key) => number | undefined) | undefined;
}

/**
 * Serdes for an operation that stores or repartitions records. A serde is needed only if an upstream operation has
 * changed the type of the keys or values.
 */
export interface Serdes<Key, Value> extends Named {
  /** The serde of the keys. */
  readonly key?: SerdeOf<Key> | undefined;
  /** The serde of the values. */
  readonly value?: SerdeOf<Value> | undefined;
}

/** The options of `repartition`. */
export interface RepartitionOptions<Key, Value> extends Serdes<Key, Value> {
  /**
   * The partition count of the repartition topic. By default, it equals the partition count of the upstream topics, or
   * of the other side of a join.
   */
  readonly partitions?: number | undefined;
}

/** The options of every store. */
export interface StoreOptions {
  /**
   * Topic configuration for the changelog, such as `{ 'min.insync.replicas': '2' }`. `false` disables the changelog, so
   * the state is lost whenever its task moves or the process exits.
   */
  readonly changelog?: Readonly<Record<string, string>> | false | undefined;
}

/** The store options of a non-windowed table. */
export interface TableOptions extends Named, StoreOptions {
  /**
   * The time to live (TTL). A key is deleted when the stream time is this far past its last update, and downstream
   * processors see a tombstone.
   */
  readonly ttl?: Duration | undefined;
  /**
   * Makes the table versioned, with this history retention. Joins then use the value that was valid at each record's
   * timestamp.
   */
  readonly history?: Duration | undefined;
}

/** The options of `toTable`. */
export interface ToTableOptions<Key, Value> extends Serdes<Key, Value>, TableOptions {
  /** The name of the store, if it is not also that of the repartition topic. Default: `name`. */
  readonly store?: string | undefined;
}

/**
 * The options of a table that is derived from other tables. With a `name`, the table is materialized in a store and can
 * be queried.
 */
export interface ResultOptions<Value> extends TableOptions {
  /** The serde of the result values, for the store and for downstream operations. */
  readonly value?: SerdeOf<Value> | undefined;
}

/** Options that decide how long windows and joins wait for out-of-order records. */
export interface GraceOptions {
  /** The grace period: how long after its end a window still accepts records, in stream time. Default: 0. */
  readonly grace?: Duration | undefined;
  /**
   * Lets windows close without new records. Once no record has reached the operation for this long, its stream time
   * advances with the wall clock, but never past input that is still to be processed. Default: only records advance
   * stream time.
   */
  readonly closeIdleAfter?: Duration | undefined;
}

/** Tumbling windows, or hopping ones if they have an `advance`. */
export interface TimeWindows extends GraceOptions {
  /** The length of a window. */
  readonly size: Duration;
  /** The interval between the starts of hopping windows. Default: `size`. */
  readonly advance?: Duration | undefined;
  /** Starts all windows this much later. For example, '6h' lets days begin at 06:00. Default: 0. */
  readonly offset?: Duration | undefined;
  /**
   * The time zone whose clock the windows follow, such as 'Europe/Berlin'. A day then has 23 or 25 hours when daylight
   * saving time begins or ends. Default: UTC.
   */
  readonly timeZone?: string | undefined;
}

/** Sliding windows: one window for each distinct set of records whose timestamps are within `sliding` of each other. */
export interface SlidingWindows extends GraceOptions {
  /** The maximum time difference between two records in the same window. */
  readonly sliding: Duration;
}

/** Session windows: periods of activity for a key, separated by inactivity gaps. */
export interface SessionWindows extends GraceOptions {
  /** The inactivity gap. A longer pause between two records starts a new session. */
  readonly gap: Duration;
}

/** The definition of tumbling, hopping, sliding or session windows. */
export type Windows = TimeWindows | SlidingWindows | SessionWindows;

/** Which results of a window are sent; see `WindowedOptions`. */
export type Emit = 'updates' | 'final';

/** The store options of a windowed table. */
export interface WindowedOptions<E extends Emit = Emit> extends Named, StoreOptions {
  /**
   * `updates` sends each change of a window. `final` sends one result when the window has closed. Default: `updates`.
   */
  readonly emit?: E | undefined;
  /**
   * How long windows remain queryable, measured from a window's start or a session's end. The minimum, which is also
   * the default, is the time for which a window accepts records, including the grace period.
   */
  readonly retention?: Duration | undefined;
}

/** The options of an aggregation: `WindowedOptions` if it is windowed, and otherwise `TableOptions`. */
export type AggregationOptions<W, E extends Emit = Emit> = W extends Windows ? WindowedOptions<E> : TableOptions;

/** The key type of an aggregation's result: `Windowed<Key>` if it is windowed, and otherwise `Key`. */
export type ResultKey<Key, W> = W extends Windows ? Windowed<Key> : Key;

/** The initializer and the serde of an aggregate. */
export interface InitializerOptions<Result> {
  /** The serde of the aggregate. The aggregate's TypeScript type is inferred from it. */
  readonly value: Serde<Result>;
  /** Returns the initial aggregate, to which the first record of a key is added. */
  readonly initial: () => NoInfer<Result>;
}

/** Returns the new aggregate, or null to delete the key. It may mutate and return the aggregate that it receives. */
export type Aggregator<Key, Value, Result> = (aggregate: Result, value: Value, key: Key) => Result | null;

/** For session windows, requires the option `merge`, which combines the aggregates of two sessions. */
export type SessionMergeOptions<Key, Result, W> = W extends SessionWindows
  ? { readonly merge: (a: Result, b: Result, key: Key) => Result }
  : unknown;

/** The options of `mapAsync`. */
export interface AsyncOptions extends Named {
  /** The maximum number of concurrent calls per task. Default: 16. */
  readonly concurrency?: number | undefined;
  /**
   * How many calls one input record or one run of a timer may cause, through `flatMap`, `process` or a join. Their
   * results wait in memory for one commit. At this limit, the step that has further results fails. Default: 250,000.
   */
  readonly maxCallsPerRecord?: number | undefined;
  /**
   * The time limit of each attempt. An attempt that takes longer is aborted, and fails with the code CALL_TIMEOUT. It
   * may be longer than the transaction timeout. Default: 30 s.
   */
  readonly timeout?: Duration | undefined;
  /** How often a failed call is tried again before its record goes to the error handler. Default: 0. */
  readonly retries?: number | undefined;
  /** The delay before the first retry. It doubles with each further retry, up to 30 s. Default: 100 ms. */
  readonly retryDelay?: Duration | undefined;
  /** Decides whether an error is worth a retry. Default: every error is, including a timeout. */
  readonly retryIf?: ((error: unknown) => boolean) | undefined;
}

/** The options of a join of two streams. */
export interface StreamJoinOptions<Key, Left, Right> extends Serdes<Key, Left>, GraceOptions, StoreOptions {
  /**
   * The join window, which is the maximum time difference between two matching records.
   *
   * With `{ before, after }`, the window is asymmetric. The other stream's record may be up to `before` earlier than
   * this stream's record, or up to `after` later.
   */
  readonly within: Duration | { readonly before: Duration; readonly after: Duration };
  /**
   * The value serde of the other stream. It is needed only if an upstream operation has changed the type of that
   * stream's values.
   */
  readonly otherValue?: SerdeOf<Right> | undefined;
}

/**
 * The options of a stream-table join. With `grace`, stream records are buffered that long to wait for late table
 * updates. The table must then be versioned (`history`).
 */
export interface LookupOptions<Key, Value> extends Serdes<Key, Value>, GraceOptions {}

/** The options of a join with a global table. */
export interface GlobalJoinOptions<Key, Value, ForeignKey> extends Named {
  /** Returns the key to look up, or null if there is none. */
  readonly foreignKey: (value: Value, key: Key) => ForeignKey | null | undefined;
}

/**
 * The options of a foreign-key join of two tables. `name` is the prefix of its two internal topics and its subscription
 * store.
 */
export interface ForeignKeyOptions<Key, Value, ForeignKey, Result>
  extends GlobalJoinOptions<Key, Value, ForeignKey>,
    ResultOptions<Result> {
  /** Materializes the result in a store with this name, so that it can be queried. */
  readonly store?: string | undefined;
}

/** The options of `suppress`. */
export interface SuppressOptions<Key> extends Named, StoreOptions, Pick<GraceOptions, 'closeIdleAfter'> {
  /**
   * How long to buffer a key's updates, measured in stream time from the key's first buffered update. With
   * `window-closes`, only the final result of a window is sent.
   */
  readonly until: Duration | (Key extends Windowed<unknown> ? 'window-closes' : never);
  /**
   * The maximum number of buffered keys per task. If there are more keys, the oldest are emitted early. This option
   * cannot be combined with `window-closes`. Default: no limit, because the buffer spills to disk.
   */
  readonly maxKeys?: number | undefined;
}

/** The type of a table's store, given the table's key and value types. */
export type StoreOfTable<Key, Value> = Store<
  [Key] extends [Windowed<infer Inner>] ? WindowReader<Inner, Value> : KeyValueReader<Key, Value>
>;

/** Combines the left and right values of a join into the result value. The third argument is their key. */
export type Joiner<Left, Right, Key, Result, Promised = never> = (
  left: NoInfer<Left>,
  right: NoInfer<Right>,
  key: NoInfer<Key>,
) => Sync<Result, Promised>;
