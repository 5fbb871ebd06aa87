/** The stateless stream operators. */
import { rowOf } from '../task/row.ts';
import type { Operator } from '../task/step.ts';

/** A user function that is called with the value and key of a record. */
export type Mapper<Result = unknown> = (value: unknown, key: unknown) => Result;

export interface Pair {
  readonly key: unknown;
  readonly value: unknown;
}

export const passThrough: Operator = ({ forward }) => forward;

export function filter(predicate: Mapper): Operator {
  return ({ forward }) =>
    (row) => {
      if (predicate(row.value, row.key)) forward(row);
    };
}

export function peek(action: Mapper): Operator {
  return ({ forward }) =>
    (row) => {
      action(row.value, row.key);
      forward(row);
    };
}

export function mapValues(mapper: Mapper): Operator {
  return ({ forward }) =>
    ({ key, value, timestamp, headers }) =>
      forward(rowOf(key, mapper(value, key) ?? null, timestamp, headers));
}

export function selectKey(selector: Mapper): Operator {
  return ({ forward }) =>
    ({ key, value, timestamp, headers }) =>
      forward(rowOf(selector(value, key) ?? null, value, timestamp, headers));
}

export function map(mapper: Mapper<Pair>): Operator {
  return ({ forward }) =>
    (row) => {
      const { key, value } = checkedPair(mapper(row.value, row.key));
      forward(rowOf(key ?? null, value ?? null, row.timestamp, row.headers));
    };
}

export function flatMapValues(mapper: Mapper<Iterable<unknown>>): Operator {
  return ({ forward }) =>
    ({ key, value, timestamp, headers }) => {
      for (const each of checkedResults(mapper(value, key))) forward(rowOf(key, each ?? null, timestamp, headers));
    };
}

export function flatMap(mapper: Mapper<Iterable<Pair>>): Operator {
  return ({ forward }) =>
    (row) => {
      for (const pair of checkedResults(mapper(row.value, row.key)))
        forward(rowOf(checkedPair(pair).key ?? null, pair.value ?? null, row.timestamp, row.headers));
    };
}

/** Sends each record to the branch of the first matching predicate. Records that match none go to the default branch, which is the last child, if there is one. */
export function split(predicates: readonly Mapper[]): Operator {
  return ({ children }) =>
    (row) => {
      let index = 0;
      while (index < predicates.length && !predicates[index]!(row.value, row.key)) index++;
      children[index]?.(row);
    };
}

/** Checks that a user function returned an iterable object. A string is rejected, because it would become one record per character. */
export function checkedResults<T>(results: Iterable<T>): Iterable<T> {
  if (typeof results === 'object' && results !== null && Symbol.iterator in results) return results;
  throw new TypeError('the function must return an array or be a generator; for one result, return [result]');
}

/** Checks that a user function returned `{ key, value }`. In plain JavaScript, any other result would silently become a tombstone without a key. */
export function checkedPair<P extends Pair>(pair: P): P {
  if (typeof pair === 'object' && pair !== null && 'key' in pair && 'value' in pair) return pair;
  throw new TypeError('the function must produce { key, value }');
}
