/**
 * The settings of clients and services: each has a name in property files, a default, and valid values.
 *
 * Each setting is declared once, in a table. The option types, the validation, the parsers and the reference pages are
 * all derived from that table. A setting's documentation is the docstring above its entry, so editors show it and
 * bundles do not contain it.
 *
 * @example
 * const settings = { isEligible: flag('leader.eligibility', true) };
 * readSettings(settings, new Map([['leader.eligibility', 'False']])); // { isEligible: false }
 */
import { ConfigError } from '@skarab/base';

/** The declaration of a setting. `T` is the type of the setting's value in an options object. */
export interface Setting<T> {
  /** The setting's name in property files. If Kafka or Confluent has the same setting, this is their name for it. */
  readonly kafkaName: string;
  /** The value that applies if the setting is omitted. */
  readonly fallback: T;
  /** Describes the valid values, for documentation and error messages. */
  readonly values: string;
  /**
   * A more precise version of `values` for error messages. Set it if `values` leaves out a limit that rarely matters.
   */
  readonly exactValues?: string;
  /** Returns whether a value is valid. */
  readonly accepts: (value: unknown) => boolean;
  /** Converts a value from a property file. The result may be invalid. */
  readonly parse: (text: string) => unknown;
  /** Whether the value must not appear in errors and logs. */
  readonly isSecret?: true;
  /**
   * True if the setting restricts access, or limits what the service may change. A service does not start if the name
   * of such a setting is misspelled.
   */
  readonly isRestricting?: true;
}

export type SettingTable = Readonly<Record<string, Setting<unknown>>>;

/** The values of a table's settings. */
export type SettingsOf<Table extends SettingTable> = {
  readonly [Name in keyof Table]: Table[Name] extends Setting<infer T> ? T : never;
};

/** The options that a user may pass for a settings table. A setting that is omitted or undefined gets its default. */
export type OptionsOf<Table extends SettingTable> = {
  readonly [Name in keyof Table]?: (Table[Name] extends Setting<infer T> ? T : never) | undefined;
};

const MAX_INT = 0x7fffffff;

export function integer<Fallback extends number | undefined>(
  kafkaName: string,
  fallback: Fallback,
  min = 0,
  max: number = MAX_INT,
): Setting<number | Extract<Fallback, undefined>> {
  const values = max === MAX_INT ? `an integer of at least ${min}` : `an integer from ${min} to ${max}`;
  const accepts = (value: unknown): boolean => Number.isInteger(value) && Number(value) >= min && Number(value) <= max;
  const exactValues = max === MAX_INT ? `${values} and at most ${max}` : values;
  return { kafkaName, fallback: fallback as number, values, exactValues, accepts, parse: numberOf };
}

export function flag(kafkaName: string, fallback: boolean): Setting<boolean> {
  const parse = (text: string): unknown => ({ true: true, false: false })[text.trim().toLowerCase()] ?? text;
  return { kafkaName, fallback, values: 'true or false', accepts: (value) => typeof value === 'boolean', parse };
}

export function text(kafkaName: string, fallback: string): Setting<string>;
export function text(kafkaName: string, fallback: undefined): Setting<string | undefined>;
export function text(kafkaName: string, fallback: string | undefined): Setting<string | undefined> {
  const accepts = (value: unknown): boolean => typeof value === 'string';
  return { kafkaName, fallback, values: 'a string', accepts, parse: (value) => value };
}

/**
 * Declares a string setting that has no default. Its value must pass `isValid`. `values` describes the valid values.
 */
export function checkedText(
  kafkaName: string,
  values: string,
  isValid: (value: string) => boolean,
): Setting<string | undefined> {
  return { ...text(kafkaName, undefined), values, accepts: (value) => typeof value === 'string' && isValid(value) };
}

/** Declares a setting whose value is one of `choices`. In property files, the value is case-insensitive. */
export function choice<const T extends string | number | undefined>(
  kafkaName: string,
  fallback: NoInfer<T>,
  choices: readonly T[],
): Setting<T> {
  const accepts = (value: unknown): boolean => (choices as readonly unknown[]).includes(value);
  const parse = (value: string): unknown =>
    choices.find((candidate) => String(candidate).toLowerCase() === value.trim().toLowerCase()) ?? value;
  return { kafkaName, fallback, values: choices.join(', '), accepts, parse };
}

/** Like `choice`, but without a default. */
export function optionalChoice<const T extends string>(
  kafkaName: string,
  choices: readonly T[],
): Setting<T | undefined> {
  return choice<T | undefined>(kafkaName, undefined, choices);
}

/** Declares a setting whose value is a list of strings. In property files, the entries are separated by commas. */
export function list(kafkaName: string, fallback: readonly string[]): Setting<readonly string[]> {
  const accepts = (value: unknown): boolean => Array.isArray(value) && value.every((word) => typeof word === 'string');
  const parse = (value: string): unknown => value.split(',').flatMap((word) => word.trim() || []);
  return { kafkaName, fallback, values: 'a list, separated by commas', accepts, parse };
}

/**
 * Declares a list setting that is empty by default. Each entry must pass `isValid`. `values` describes the valid
 * entries.
 */
export function checkedList(
  kafkaName: string,
  values: string,
  isValid: (entry: string) => boolean,
): Setting<readonly string[]> {
  const any = list(kafkaName, []);
  const accepts = (value: unknown): boolean => any.accepts(value) && (value as string[]).every(isValid);
  return { ...any, values: `a list of ${values}`, accepts };
}

export const secret = <T>(setting: Setting<T>): Setting<T> => ({ ...setting, isSecret: true });

export const restricting = <T>(setting: Setting<T>): Setting<T> => ({ ...setting, isRestricting: true });

/**
 * Returns the value of every setting in the table. Each value comes from `options`, or else is the setting's default.
 * Options that are not in the table are ignored.
 *
 * @throws ConfigError for an invalid value.
 */
export function resolveSettings<Table extends SettingTable>(table: Table, options: object): SettingsOf<Table> {
  const settings: Record<string, unknown> = {};
  for (const [name, setting] of Object.entries(table)) {
    const value: unknown = Reflect.get(options, name);
    if (value !== undefined && !setting.accepts(value)) throw invalidValue(setting, name, value);
    settings[name] = value ?? setting.fallback;
  }
  return settings as SettingsOf<Table>;
}

/**
 * Returns the value of every setting in the table. Each value comes from `properties`, or else is the setting's
 * default. Properties that are not in the table are ignored.
 *
 * @throws ConfigError for an invalid value.
 */
export function readSettings<Table extends SettingTable>(
  table: Table,
  properties: ReadonlyMap<string, string>,
): SettingsOf<Table> {
  const settings = Object.entries(table).map(([name, setting]) => {
    const given = properties.get(setting.kafkaName);
    return [name, given === undefined ? setting.fallback : readSetting(setting, given)];
  });
  return Object.fromEntries(settings) as SettingsOf<Table>;
}

/**
 * Converts the value of one property.
 *
 * @throws ConfigError if it is invalid.
 */
export function readSetting<T>(setting: Setting<T>, given: string): T {
  const value = setting.parse(given);
  if (!setting.accepts(value)) throw invalidValue(setting, setting.kafkaName, given);
  return value as T;
}

/**
 * Adds `prefix` to the setting name in a ConfigError. Use it when the settings were read with their prefix removed.
 * Other errors are returned unchanged.
 */
export function withFullName(prefix: string, error: unknown): unknown {
  if (!(error instanceof ConfigError)) return error;
  const { option, value, message } = error;
  const text = message.replace(` ${option}:`, () => ` ${prefix}${option}:`);
  return new ConfigError(
    prefix + option,
    value,
    '',
    text.replace(`setting ${option} `, () => `setting ${prefix}${option} `),
  );
}

function invalidValue(
  { isSecret, values, exactValues = values }: Setting<unknown>,
  name: string,
  value: unknown,
): ConfigError {
  return new ConfigError(name, isSecret ? '[hidden]' : String(value), `must be ${exactValues}`);
}

function numberOf(value: string): unknown {
  return value.trim() === '' ? value : Number(value);
}
