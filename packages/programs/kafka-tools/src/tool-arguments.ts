/**
 * Parses the command line of Kafka's tools. It differs from the command line of `skarab` in three ways:
 *
 * - `-list` means `--list`.
 * - Words that belong to no option are ignored.
 * - An option that requires a value takes the next word, whatever that word is.
 *
 * Source: joptsimple, org.apache.kafka.server.util.CommandLineUtils.
 */
import { getOrInsert } from '@skarab/base';
import { UsageError } from '@skarab/command-line';

export interface ToolOption {
  /** Placeholder for the value in the help text; undefined for a flag. */
  readonly value?: string;
  /** The value may be omitted. */
  readonly isOptional?: true;
  /** This option is allowed only if at least one of these options is present. */
  readonly availableIf?: readonly string[];
  readonly required?: true;
  /** If set, the value must be an integer of this many bits. */
  readonly bits?: 16 | 32 | 64;
  readonly help: string;
  // The following fields are only for tools with subcommands.
  /** The letter of the short form. */
  readonly short?: string;
  /**
   * The name of a group of mutually exclusive options. At most one option of a group may be present, and exactly one if
   * the options are required.
   */
  readonly group?: string;
  /** If the option is given several times, every value counts, not only the last one. */
  readonly isRepeatable?: true;
}

export type ToolOptions<Name extends string = string> = Readonly<Record<Name, ToolOption>>;

const shown = (name: string): string => `[${name}]`;

export class ToolArguments<Name extends string = string> {
  readonly #values: ReadonlyMap<string, readonly string[]>;
  /** The subcommand; undefined if the tool has none. */
  readonly command: string | undefined;
  /** The option names in the order in which they appear on the command line. Empty for a tool with subcommands. */
  readonly sequence: readonly string[];
  /** The positional arguments. Most tools have none. */
  readonly words: readonly string[];

  constructor(
    values: ReadonlyMap<string, readonly string[]>,
    {
      command,
      sequence = [],
      words = [],
    }: { command?: string; sequence?: readonly string[]; words?: readonly string[] } = {},
  ) {
    this.#values = values;
    this.command = command;
    this.sequence = sequence;
    this.words = words;
  }

  has(name: Name): boolean {
    return this.#values.has(name);
  }

  values(name: Name): readonly string[] {
    return this.#values.get(name) ?? [];
  }

  /** @throws UsageError if the option has several values. */
  value(name: Name): string | undefined {
    const values = this.values(name);
    if (values.length > 1)
      throw new UsageError(`Found multiple arguments for option ${name}, but you asked for only one`);
    return values[0];
  }

  /** @throws UsageError if the value is not an integer of `bits` bits. */
  long(name: Name, bits = 64): bigint | undefined {
    const text = this.value(name);
    if (text === undefined) return undefined;
    const value = /^[+-]?\d+$/.test(text) ? BigInt(text) : undefined;
    if (value === undefined || value !== BigInt.asIntN(bits, value))
      throw new UsageError(`Cannot parse argument '${text}' of option ${name}`);
    return value;
  }

  /** @throws UsageError if the value is not an integer of 32 bits. */
  integer(name: Name): number | undefined {
    const value = this.long(name, 32);
    return value === undefined ? undefined : Number(value);
  }

  /** @throws UsageError if one of the options is absent. */
  require(...names: Name[]): void {
    const missing = names.find((name) => !this.has(name));
    if (missing !== undefined) throw new UsageError(`Missing required argument "${shown(missing)}"`);
  }

  /** @throws UsageError if the option `used` is present together with one of `names`. */
  exclude(used: Name, ...names: Name[]): void {
    const rival = this.has(used) ? names.find((name) => this.has(name)) : undefined;
    if (rival !== undefined)
      throw new UsageError(`Option "${shown(used)}" can't be used with option "${shown(rival)}"`);
  }
}

/** @throws UsageError for unknown options and missing values. */
export function parseToolArguments<Name extends string>(
  options: ToolOptions<Name>,
  args: readonly string[],
): ToolArguments<Name> {
  const known = new Map<string, ToolOption>(Object.entries(options));
  const values = new Map<string, string[]>();
  const sequence: string[] = [];

  for (let at = 0; at < args.length && args[at] !== '--'; at++) {
    const [, dashes, name = '', attached] = /^(--?)([^=]+)(?:=([\s\S]*))?$/.exec(args[at]!) ?? [];
    if (dashes === undefined) continue;

    const option = known.get(name);
    // Name only the first letter after a single dash, because Kafka's parser would read the word as a series of
    // one-letter options.
    if (option === undefined) throw new UsageError(`${dashes === '-' ? name[0] : name} is not a recognized option`);

    const given = getOrInsert(values, name, () => []);
    sequence.push(name);
    if (option.value === undefined) continue;

    if (attached !== undefined) given.push(attached);
    else if (!option.isOptional) {
      const next = args[++at];
      if (next === undefined) throw new UsageError(`Option ${name} requires an argument`);
      given.push(next);
    } else if (args[at + 1]?.startsWith('-') === false || (option.bits && /^-\d+$/.test(args[at + 1] ?? '')))
      given.push(args[++at]!);
  }

  const unavailable = [...values.keys()].find(
    (name) => known.get(name)?.availableIf?.every((other) => !values.has(other)) === true,
  );
  if (unavailable !== undefined)
    throw new UsageError(`Option(s) ${shown(unavailable)} are unavailable given other options on the command line`);

  const missing = Object.keys(options).filter((name) => known.get(name)?.required && !values.has(name));
  if (missing.length > 0 && !values.has('help') && !values.has('version'))
    throw new UsageError(`Missing required option(s) ${missing.map(shown).join(', ')}`);
  return new ToolArguments(values, { sequence });
}

/** Returns Kafka's deprecation warning for the option `old`, which the option `current` replaces. */
export const deprecationText = (old: string, current = 'command-config'): string =>
  `Option --${old} has been deprecated and will be removed in a future version. Use --${current} instead.\n`;
