/** The argument and result types of the functions passed to `process` and `processValues`. */
import type { Duration } from '@skarab/base';
import type { Store } from '../core/state/store-types.ts';
import type { Header, RecordMetadata } from '../core/task/task-ports.ts';
import type { KeyValue, Named } from './options.ts';

/**
 * The state stores for a processor. Each is keyed by the property name that the processor function uses to access it.
 */
export type Stores = Readonly<Record<string, Store<unknown, unknown>>>;

/** The opened stores that a processor function receives. The stores of tables are read-only. */
export type OpenStores<S extends Stores> = {
  readonly [Name in keyof S]: NonNullable<S[Name]['types']>[[NonNullable<S[Name]['types']>['writer']] extends [never]
    ? 'reader'
    : 'writer'];
};

/** The context of a timer callback. The object also has one property for each of the processor's stores. */
export interface TimerContext {
  /** The time of the record, or the time at which the timer fires, in milliseconds since the epoch. */
  readonly timestamp: number;
  /** The stream time: the highest timestamp that the task has seen, or -1 if it has seen none. */
  readonly streamTime: number;
  /** The input partition that the task processes. */
  readonly partition: number;
}

/**
 * The context of a processor function for one record. The object also has one property for each of the processor's
 * stores.
 */
export interface ProcessContext<Key> extends TimerContext, RecordMetadata {
  /** The key of the record. */
  readonly key: Key;
  /** The headers of the record. */
  readonly headers: readonly Header[];
}

/** A record that a processor function or timer emits. */
export interface OutputRecord<Key, Value> extends KeyValue<Key, Value> {
  /** The timestamp in milliseconds since the epoch. Default: that of the input record or timer. */
  readonly timestamp?: number | undefined;
  /** The record's headers. Default: those of the input record. */
  readonly headers?: readonly Header[] | undefined;
}

/**
 * The return type of a processor function or timer callback. The function may be a generator, return an array, or
 * return nothing.
 */
// biome-ignore lint/suspicious/noConfusingVoidType: a function without a return statement returns void
export type Results<T> = (Iterable<T> & object) | void;

/** A function that runs periodically in each task, like Java's `Punctuator`. */
export interface ProcessTimer<S extends Stores, Key, Value> {
  /** The interval. If several intervals were missed, the timer fires only once. */
  readonly every: Duration;
  /**
   * The time that drives the timer. `stream-time` advances only with records. `clock` is wall-clock time, and also
   * fires without input.
   */
  readonly by: 'stream-time' | 'clock';
  /** The callback. It may use the processor's stores, and may emit records. */
  readonly run: (context: TimerContext & OpenStores<S>) => Results<OutputRecord<Key, Value>>;
}

/** The options of `process` and `processValues`. */
export interface ProcessOptions<S extends Stores, Key, Value> extends Named {
  /** Functions to run periodically. Default: none. */
  readonly timers?: readonly ProcessTimer<S, Key, Value>[] | undefined;
}
