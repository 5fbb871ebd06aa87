/**
 * The configuration definitions of one resource type, with lookup and parsing.
 *
 * Source: ConfigDef.
 */
import { ConfigError } from '@skarab/base';
import type { ConfigKey, ValueRule } from './config-key.ts';
import { type ConfigValue, defaultValue, parseType } from './config-value.ts';
import { ensureValid } from './validator.ts';

export type { ConfigType, Validator } from './config-key.ts';

/**
 * Parses and validates one value, like ConfigDef.
 *
 * @throws ConfigError with Kafka's message.
 */
export function parseConfigValue(key: ValueRule, text: string): ConfigValue {
  return checkedValue(key, parseType(key.name, key.type, text));
}

/**
 * Validates a parsed value, such as a broker's default for a topic.
 *
 * @throws ConfigError
 */
function checkedValue(key: ValueRule, parsed: ConfigValue): ConfigValue {
  // In lists, duplicates are removed instead of rejected.
  const value = key.validator?.kind === 'list' && Array.isArray(parsed) ? [...new Set(parsed)] : parsed;
  ensureValid(key, value);
  return value;
}

export class ConfigDef {
  /** The definitions, in the order in which Kafka validates them. */
  readonly keys: readonly ConfigKey[];
  readonly #byName: ReadonlyMap<string, ConfigKey>;
  readonly #defaults: ReadonlyMap<string, ConfigValue>;

  constructor(keys: readonly ConfigKey[]) {
    this.keys = keys;
    this.#byName = new Map(keys.map((key) => [key.name, key]));
    this.#defaults = new Map(keys.map((key) => [key.name, defaultValue(key)]));
  }

  get(name: string): ConfigKey | undefined {
    return this.#byName.get(name);
  }

  has(name: string): boolean {
    return this.#byName.has(name);
  }

  /** Returns the parsed default; null if there is no default or no such configuration. */
  default(name: string): ConfigValue {
    return this.#defaults.get(name) ?? null;
  }

  /**
   * Parses and validates the `given` values, and fills in defaults for the other configurations. Unknown names are
   * ignored.
   *
   * @throws ConfigError for the first configuration that is invalid, or required and missing.
   */
  parse(given: ReadonlyMap<string, ConfigValue>): Map<string, ConfigValue> {
    const values = new Map<string, ConfigValue>();
    for (const key of this.keys) values.set(key.name, this.#valueOf(key, given.get(key.name)));
    return values;
  }

  #valueOf(key: ConfigKey, given: ConfigValue | undefined): ConfigValue {
    if (given === undefined) {
      if (!key.required) return this.default(key.name);
      const text = `Missing required configuration "${key.name}" which has no default value.`;
      throw new ConfigError(key.name, null, '', text);
    }
    return typeof given === 'string' ? parseConfigValue(key, given) : checkedValue(key, given);
  }
}
