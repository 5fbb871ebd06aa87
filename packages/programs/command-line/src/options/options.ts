/**
 * Declares and parses the options of a command. The command line overrides environment variables, which override
 * defaults.
 *
 * A command declares its options as a constant, from which the types of the values follow. Each option can also be set
 * through an environment variable (`SKARAB_LOG_DIR` for `--log-dir`) unless it has `noEnv`. This file does no I/O.
 */

import { parseArgs } from 'node:util';
import { nearest } from '@skarab/base';
import type { Environment } from './environment.ts';
import { isServiceLink } from './service-links.ts';
import { UsageError } from './usage-error.ts';

export interface Option {
  /** Placeholder for the value in the help text; undefined for a flag. */
  readonly value?: string;
  readonly short?: string;
  /** May be given more than once; in the environment, `;` separates the values. */
  readonly multiple?: true;
  readonly required?: true;
  readonly default?: string;
  /** Has no environment variable. */
  readonly noEnv?: true;
  readonly help: string;
}

export type Options = Readonly<Record<string, Option>>;

type ValueOf<O extends Option> = O extends { value: string }
  ? O extends { multiple: true }
    ? readonly string[]
    : O extends { required: true } | { default: string }
      ? string
      : string | undefined
  : boolean;

export type OptionValues<T extends Options> = { readonly [K in keyof T]: ValueOf<T[K]> };

/** Returns the environment variable of an option: `log-dir` → `SKARAB_LOG_DIR`. */
export function envName(option: string): string {
  return `SKARAB_${option.toUpperCase().replaceAll('-', '_')}`;
}

/**
 * Parses a command's arguments.
 *
 * @throws UsageError for an unknown option, a missing or unexpected value, or any other argument.
 */
export function parseOptions<const T extends Options>(
  options: T,
  args: readonly string[],
  env: Environment = {},
): OptionValues<T> {
  const { values, operands } = parseWithOperands(options, args, env);
  if (operands.length > 0) throw new UsageError(`unexpected argument '${operands[0]}'`);
  return values;
}

/** Like `parseOptions`, but also returns the arguments that are not options. */
export function parseWithOperands<const T extends Options>(
  options: T,
  args: readonly string[],
  env: Environment,
): { values: OptionValues<T>; operands: string[] } {
  const { values, positionals } = parse(options, args);
  const result: Record<string, unknown> = {};
  for (const [name, option] of Object.entries(options)) {
    const value = values[name] ?? fromEnvironment(name, option, env) ?? option.default;
    if (value === undefined && option.required) {
      throw new UsageError(`missing option --${name}${option.noEnv ? '' : ` (or set ${envName(name)})`}`);
    }
    result[name] = value ?? (option.multiple ? [] : option.value === undefined ? false : undefined);
  }
  return { values: result as OptionValues<T>, operands: positionals };
}

function parse(options: Options, args: readonly string[]): { values: Record<string, unknown>; positionals: string[] } {
  const config = Object.fromEntries(
    Object.entries(options).map(([name, { value, short, multiple }]) => [
      name,
      {
        type: value === undefined ? 'boolean' : 'string',
        ...(short && { short }),
        ...(multiple && { multiple }),
      } as const,
    ]),
  );

  try {
    return parseArgs({
      options: config,
      args: args.map((word) => inLongForm(options, word)),
      allowPositionals: true,
      strict: true,
    });
  } catch (error) {
    throw new UsageError(explain(error as Error & { code?: string }, options));
  }
}

/** Rewrites a short option in its long form, because `parseArgs` would keep the `=` of `-c=FILE` in the value. */
function inLongForm(options: Options, word: string): string {
  const [, letter, value] = /^-(\w)=(.*)$/s.exec(word) ?? [];
  const name = Object.keys(options).find((one) => letter !== undefined && options[one]!.short === letter);
  return name === undefined ? word : `--${name}=${value}`;
}

function explain(error: Error & { code?: string }, options: Options): string {
  const option = /'(?:-\w, )?(--?[^' =]+)/.exec(error.message)?.[1] ?? '';
  if (error.code === 'ERR_PARSE_ARGS_UNKNOWN_OPTION') {
    const near = nearest(option.replace(/^-+/, ''), Object.keys(options));
    return `unknown option ${option}${near === undefined ? '' : `; did you mean --${near}?`}`;
  }
  if (!error.message.includes('argument missing') && !error.message.includes('ambiguous'))
    return `option ${option} takes no value`;
  return `option ${option} requires a value`;
}

function fromEnvironment(name: string, option: Option, env: Environment): unknown {
  const text = option.noEnv ? undefined : env[envName(name)];
  if (text === undefined || text === '' || isServiceLink(envName(name), text)) return undefined;
  if (option.multiple) return text.split(';');
  if (option.value !== undefined) return text;
  if (text === 'true' || text === '1') return true;
  if (text === 'false' || text === '0') return false;
  throw new UsageError(`invalid value '${text}' for ${envName(name)}; expected true, false, 1 or 0`);
}
