/**
 * The type of a client's setting: its name in Kafka, its default and its valid values.
 *
 * Tables of settings (`connection-settings.ts`, `producer-settings.ts`) are the only place where settings are described. Types, validation, the names
 * in Kafka's property files and the documentation come from them. The comment above each entry is its documentation.
 */

export interface Setting<T> {
  /** The name in Kafka's client properties. */
  readonly kafkaName: string;
  readonly fallback: T;
  /** Describes the valid values, for documentation and error messages. */
  readonly values: string;
  readonly accepts: (value: unknown) => boolean;
  /** Converts a value from a property file. The result may be invalid. */
  readonly parse: (text: string) => unknown;
}

export type SettingTable = Readonly<Record<string, Setting<unknown>>>;

/** The values of a table's settings. */
export type SettingsOf<Table extends SettingTable> = {
  readonly [Name in keyof Table]: Table[Name] extends Setting<infer T> ? T : never;
};

/** What a user may set. Omitted and undefined settings have their defaults. */
export type OptionsOf<Table extends SettingTable> = {
  readonly [Name in keyof Table]?: (Table[Name] extends Setting<infer T> ? T : never) | undefined;
};

const MAX_INT = 0x7fffffff;

export function integer(kafkaName: string, fallback: number, min = 0, max: number = MAX_INT): Setting<number> {
  const values = max === MAX_INT ? `an integer of at least ${min}` : `an integer from ${min} to ${max}`;
  const accepts = (value: unknown): boolean => Number.isInteger(value) && Number(value) >= min && Number(value) <= max;
  return { kafkaName, fallback, values, accepts, parse: numberOf };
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

export function choice<const T extends string | number>(
  kafkaName: string,
  fallback: NoInfer<T>,
  choices: readonly T[],
): Setting<T> {
  const accepts = (value: unknown): boolean => (choices as readonly unknown[]).includes(value);
  const parse = (value: string): unknown =>
    choices.find((candidate) => String(candidate) === value.trim().toLowerCase()) ?? value;
  return { kafkaName, fallback, values: choices.join(', '), accepts, parse };
}

function numberOf(value: string): unknown {
  return value.trim() === '' ? value : Number(value);
}
