/**
 * Declares plugin settings, each with its documentation and validation. The types, rules and error messages are the
 * same as in Kafka's ConfigDef.
 */

import { ConfigError, messageOf, reasonInvalidTopicName } from '@skarab/base';
import { JavaPattern } from '@skarab/base/java-regex';
import { type ConfigType, parseConfigValue, type Validator } from '@skarab/config/config-def';

/** A configuration: string values, keyed by setting name. */
export type Properties = Readonly<Record<string, string>>;

/** The options that settings of all types have. */
export interface SettingOptions<Value> {
  /**
   * The default value, as it would be written in a configuration. Null makes the setting optional without a default. If
   * this option is omitted, the setting is required.
   */
  readonly default?: string | number | boolean | null;
  /** How prominently a form shows the setting. Default: HIGH if it is required, otherwise MEDIUM. */
  readonly importance?: 'HIGH' | 'MEDIUM' | 'LOW';
  /** The heading under which a form or a page shows the setting. */
  readonly group?: string;
  /** Returns why a value is invalid, or undefined if it is valid. */
  readonly check?: (value: Value) => string | undefined;
}

/** The limits of a number. */
export interface Range {
  /** The lowest valid value. */
  readonly min?: number;
  /** The highest valid value. */
  readonly max?: number;
}

/** The declaration of a setting whose parsed value has the type `Value`. */
export interface PluginSetting<Value = unknown> {
  /** The type that the REST API shows. The value of a PASSWORD is never shown. */
  readonly type: ConfigType;
  /** A description of the setting, in whole sentences. */
  readonly documentation: string;
  /**
   * The default as a string. It is null if the setting is optional without a default, and undefined if it is required.
   */
  readonly defaultText: string | null | undefined;
  /** How prominently a form shows the setting. */
  readonly importance: 'HIGH' | 'MEDIUM' | 'LOW';
  /** The heading under which a form or a page shows the setting. */
  readonly group: string | undefined;
  /** The valid values, if the setting accepts only a fixed set of them. */
  readonly choices: readonly string[] | undefined;
  /**
   * Parses and validates the value of the setting `name`, or its default if `text` is undefined.
   *
   * @throws ConfigError
   */
  read(name: string, text: string | undefined): Value;
}

/** Setting declarations, keyed by setting name. */
export type PluginSettings = Readonly<Record<string, PluginSetting>>;

/** The parsed values of a table of settings. */
export type SettingsOf<Table extends PluginSettings> = {
  readonly [Name in keyof Table]: Table[Name] extends PluginSetting<infer Value> ? Value : never;
};

/** The type of a declared setting. Its value can be null only if its default is null. */
type Declared<Value, Default> = PluginSetting<Default extends null ? Value | null : Value>;
type DefaultText = string | number | boolean | null | undefined;
type Options<Value, Default> = SettingOptions<Value> & { readonly default?: Default };

function declare<Value, Default extends DefaultText>(
  type: ConfigType,
  documentation: string,
  options: Options<Value, Default> = {},
  validator: Validator | null = null,
  convert: (parsed: never, name: string) => Value = (parsed) => parsed,
): Declared<Value, Default> {
  const defaultText = options.default == null ? options.default : String(options.default);
  const { importance = defaultText === undefined ? 'HIGH' : 'MEDIUM', group, check } = options;

  const read = (name: string, given: string | undefined): Value | null => {
    const text = given ?? defaultText;
    if (text === null) return null;
    if (text === undefined)
      throw new ConfigError(name, null, '', `Missing required configuration "${name}" which has no default value.`);
    const value = convert(parseConfigValue({ name, type, validator }, text) as never, name);
    const reason = check?.(value);
    if (reason !== undefined) throw new ConfigError(name, type === 'PASSWORD' ? '[hidden]' : text, reason);
    return value;
  };

  return { type, documentation, defaultText, importance, group, choices: undefined, read } as Declared<Value, Default>;
}

const plain =
  <Value>(type: ConfigType) =>
  <const Default extends DefaultText = undefined>(documentation: string, options?: Options<Value, Default>) =>
    declare<Value, Default>(type, documentation, options);

const numeric =
  (type: ConfigType) =>
  <const Default extends DefaultText = undefined>(
    documentation: string,
    options?: Options<number, Default> & Range,
  ) => {
    const min = options?.min?.toString() ?? null;
    const max = options?.max?.toString() ?? null;
    return declare<number, Default>(type, documentation, options, { kind: 'range', min, max, text: '' }, Number);
  };

function parsePattern(text: string, name: string): JavaPattern {
  try {
    return new JavaPattern(text);
  } catch (error) {
    throw new ConfigError(name, text, `Invalid regex: ${messageOf(error)}`);
  }
}

function parseTopic(text: string, name: string): string {
  const reason = text === '' ? null : reasonInvalidTopicName(text);
  if (reason !== null) throw new ConfigError(name, text, reason);
  return text;
}

function parseTimeZone(text: string, name: string): string {
  try {
    if (/^(UTC|Z)$/i.test(text)) return 'UTC';
    return new Intl.DateTimeFormat('en-US', { timeZone: text }).resolvedOptions().timeZone;
  } catch {
    throw new ConfigError(name, text, 'must be a time zone such as UTC or Europe/Berlin');
  }
}

const converted =
  <Value>(convert: (text: string, name: string) => Value) =>
  <const Default extends DefaultText = undefined>(documentation: string, options?: Options<Value, Default>) =>
    declare<Value, Default>('STRING', documentation, options, null, convert);

/**
 * Declares settings. The first argument is always the documentation.
 *
 * @example
 * const settings = {
 *   url: setting.string('The address of the service.'),
 *   'batch.size': setting.int('The maximum number of records per request.', { default: 100, min: 1 }),
 *   token: setting.password('The bearer token.', { default: null }),
 * };
 */
export const setting = {
  /** A string, with surrounding whitespace trimmed. */
  string: plain<string>('STRING'),
  /** A secret string, which errors and validation results never show. */
  password: plain<string>('PASSWORD'),
  /** `true` or `false`, in any case. */
  boolean: plain<boolean>('BOOLEAN'),
  /** A comma-separated list of strings. */
  list: plain<readonly string[]>('LIST'),
  /** A 16-bit integer. */
  short: numeric('SHORT'),
  /** A 32-bit integer. */
  int: numeric('INT'),
  /** A 64-bit integer, such as a duration or a size. It is parsed to a number, so it is exact up to 2^53. */
  long: numeric('LONG'),
  /** A floating-point number. */
  double: numeric('DOUBLE'),
  /** One of `choices`. A configuration may write it in any case. */
  choice<const Choice extends string, const Default extends Choice | null | undefined = undefined>(
    documentation: string,
    choices: readonly Choice[],
    options?: Options<Choice, Default>,
  ): Declared<Choice, Default> {
    const choose = (text: string, name: string): Choice => {
      const found = choices.find((choice) => choice.toLowerCase() === text.toLowerCase());
      if (found === undefined) throw new ConfigError(name, text, `String must be one of: ${choices.join(', ')}`);
      return found;
    };
    return { ...declare<Choice, Default>('STRING', documentation, options, null, choose), choices };
  },
  /** A regular expression in Java's syntax, which must match a whole string. */
  pattern: converted(parsePattern),
  /** A topic name. The empty string is also accepted, because it often means "no topic". */
  topic: converted(parseTopic),
  /** An IANA time zone name, such as `Europe/Berlin`. */
  timeZone: converted(parseTimeZone),
};

/**
 * Returns the values of all settings of a table. Other properties are ignored.
 *
 * @throws ConfigError for the first setting that is invalid or missing.
 */
export function readSettings<Table extends PluginSettings>(table: Table, properties: Properties): SettingsOf<Table> {
  const values = Object.entries(table).map(([name, declared]) => [name, declared.read(name, properties[name])]);
  return Object.fromEntries(values) as SettingsOf<Table>;
}

/** Returns the properties whose names begin with `prefix`, with the prefix removed. */
export function withoutPrefix(properties: Properties, prefix: string): Properties {
  const found = Object.entries(properties).filter(([name]) => name.startsWith(prefix) && name !== prefix);
  return Object.fromEntries(found.map(([name, value]) => [name.slice(prefix.length), value]));
}
