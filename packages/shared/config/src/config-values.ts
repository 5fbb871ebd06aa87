/**
 * Parsed values by name, with a static type for each name.
 */
import { assert } from '@skarab/base';
import type { ConfigValue } from './config-value.ts';

const maxSafe = BigInt(Number.MAX_SAFE_INTEGER);

/**
 * Converts a LONG to a number. Values beyond the safe integers, which in practice mean "unlimited", become the nearest
 * safe integer.
 */
export function longToNumber(value: bigint): number {
  if (value > maxSafe) return Number.MAX_SAFE_INTEGER;
  return value < -maxSafe ? Number.MIN_SAFE_INTEGER : Number(value);
}

/** `T` is the generated interface with the value types of one resource type. */
export class ConfigValues<T> {
  readonly #values: ReadonlyMap<string, ConfigValue>;

  constructor(values: ReadonlyMap<string, ConfigValue>) {
    this.#values = values;
  }

  /** Returns a value, with a LONG as a number. */
  get<K extends keyof T & string>(name: K): T[K] {
    const value = this.raw(name);
    return (typeof value === 'bigint' ? longToNumber(value) : value) as T[K];
  }

  /** Returns a value as parsed: a LONG is a bigint. */
  raw(name: string): ConfigValue {
    const value = this.#values.get(name);
    assert(value !== undefined, `no configuration ${name}`);
    return value;
  }

  entries(): Iterable<readonly [string, ConfigValue]> {
    return this.#values.entries();
  }
}
