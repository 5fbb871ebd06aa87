/** The stateless stream operators. */

import type { Operator } from '../task/processor-node.ts';
import { createRecord } from '../task/stream-record.ts';

/** A user function that is called with the value and key of a record. */
export type Mapper<Result = unknown> = (value: unknown, key: unknown) => Result;

export interface Pair {
  readonly key: unknown;
  readonly value: unknown;
}

export const passThrough: Operator = ({ forward }) => forward;

export function filter(predicate: Mapper): Operator {
  return ({ forward }) =>
    (record) => {
      if (predicate(record.value, record.key)) forward(record);
    };
}

export function peek(action: Mapper): Operator {
  return ({ forward }) =>
    (record) => {
      action(record.value, record.key);
      forward(record);
    };
}

export function mapValues(mapper: Mapper): Operator {
  return ({ forward }) =>
    ({ key, value, timestamp, headers }) => {
      const result = mapper(value, key);
      // A forgotten `return` would otherwise write tombstones, which delete keys.
      if (result === undefined)
        throw new TypeError('the function returned undefined; for a record without a value, return null');
      forward(createRecord(key, result, timestamp, headers));
    };
}

export function selectKey(selector: Mapper): Operator {
  return ({ forward }) =>
    ({ key, value, timestamp, headers }) =>
      forward(createRecord(selector(value, key) ?? null, value, timestamp, headers));
}

export function map(mapper: Mapper<Pair>): Operator {
  return ({ forward }) =>
    (record) => {
      const { key, value } = requireKeyValue(mapper(record.value, record.key));
      forward(createRecord(key ?? null, value ?? null, record.timestamp, record.headers));
    };
}

export function flatMapValues(mapper: Mapper<Iterable<unknown>>): Operator {
  return ({ forwardOneOfMany: forward }) =>
    ({ key, value, timestamp, headers }) => {
      for (const each of requireIterable(mapper(value, key)))
        forward(createRecord(key, each ?? null, timestamp, headers));
    };
}

export function flatMap(mapper: Mapper<Iterable<Pair>>): Operator {
  return ({ forwardOneOfMany: forward }) =>
    (record) => {
      for (const pair of requireIterable(mapper(record.value, record.key)))
        forward(createRecord(requireKeyValue(pair).key ?? null, pair.value ?? null, record.timestamp, record.headers));
    };
}

/**
 * Sends each record to the branch of the first matching predicate. Records that match none go to the default branch,
 * which is the last child, if there is one.
 */
export function split(predicates: readonly Mapper[]): Operator {
  return ({ children }) =>
    (record) => {
      let index = 0;
      while (index < predicates.length && !predicates[index]!(record.value, record.key)) index++;
      children[index]?.(record);
    };
}

/**
 * Checks that a user function returned an iterable object. A string is rejected, because it would become one record per
 * character.
 */
export function requireIterable<T>(results: Iterable<T>): Iterable<T> {
  if (typeof results === 'object' && results !== null && Symbol.iterator in results) return results;
  throw new TypeError('the function must return an array or be a generator; for one result, return [result]');
}

/**
 * Checks that a user function returned `{ key, value }`. In plain JavaScript, any other result would silently become a
 * tombstone without a key.
 */
export function requireKeyValue<P extends Pair>(pair: P): P {
  if (typeof pair === 'object' && pair !== null && 'key' in pair && 'value' in pair) return pair;
  throw new TypeError('the function must produce { key, value }');
}
