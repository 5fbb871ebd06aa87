/**
 * Parses the command line of those Kafka tools that have subcommands. The error texts equal Kafka's, and the usage
 * lines are similar. This file does no I/O.
 *
 * Accepts `--name value`, `--name=value`, `-x value`, `-x=value`, `-xvalue`, and unambiguous prefixes of long
 * names. Source: argparse4j.
 */
import { StateError } from '@skarab/base';
import { UsageError } from '@skarab/command-line';
import { ToolArguments, type ToolOption, type ToolOptions } from './tool-arguments.ts';

/** The positional arguments that a tool or subcommand takes. */
export interface PositionalArguments {
  readonly name: string;
  /** The minimum number of arguments. Default: 0. */
  readonly least?: number;
  /** The maximum number of arguments. Default: unlimited. */
  readonly most?: number;
  /** If set, each argument must be an integer of this many bits. */
  readonly bits?: 16 | 32 | 64;
}

export interface ToolCommand {
  readonly help: string;
  readonly options: ToolOptions;
  readonly words?: PositionalArguments;
}

export interface CommandLine {
  /** Name of the script in usage lines. */
  readonly script: string;
  readonly intro: string;
  /** Options before the subcommand. */
  readonly options: ToolOptions;
  readonly commands: Readonly<Record<string, ToolCommand>>;
  /** The positional arguments, if the tool has no subcommands. */
  readonly words?: PositionalArguments;
}

const WIDTH = 75;
const HELP = ['-h', '--help'];

const shown = (name: string, { short }: ToolOption): string => `--${name}${short === undefined ? '' : `/-${short}`}`;

/**
 * Parses all arguments, or only `--help`.
 *
 * @throws UsageError
 */
export function parseCommandLine({ options, commands, words }: CommandLine, args: readonly string[]): ToolArguments {
  const values = new Map<string, string[]>();
  if (words !== undefined) {
    const given = readOptionsAndWords({ options, words }, args, 0, values);
    if (!values.has('help')) checkRequired(options, values);
    return new ToolArguments(values, { words: given });
  }

  const end = readOptions(options, args, 0, values);
  if (values.has('help') || values.has('version')) return new ToolArguments(values);
  if (end === args.length) throw new UsageError('too few arguments');

  const name = findCommand(Object.keys(commands), args[end]!);
  const command = commands[name]!;
  const own = new Map<string, string[]>();
  let given: string[] = [];
  if (args.slice(end + 1).some((word) => HELP.includes(word))) own.set('help', []);
  else {
    given = readOptionsAndWords(command, args, end + 1, own);
    checkRequired(command.options, own);
    checkRequired(options, values);
  }

  return new ToolArguments(new Map([...values, ...own]), { command: name, words: given });
}

/** Finds a subcommand by its full name or by a prefix of its name. */
function findCommand(names: readonly string[], word: string): string {
  if (names.includes(word)) return word;
  if (word.startsWith('-')) throw unrecognized(word);
  const matching = names.filter((name) => name.startsWith(word)).sort();
  if (matching.length > 1) throw new UsageError(`ambiguous command: ${word} could match ${matching.join(', ')}`);
  if (matching[0] !== undefined) return matching[0];
  const choices = names.map((choice) => `'${choice}'`);
  throw new UsageError(`invalid choice: '${word}' (choose from ${choices.join(', ')})`);
}

/** Reads the options, and returns the positional arguments. Stops at `--help`. */
function readOptionsAndWords(
  { options, words }: Pick<ToolCommand, 'options' | 'words'>,
  args: readonly string[],
  at: number,
  values: Map<string, string[]>,
): string[] {
  const given: string[] = [];
  let next = readOptions(options, args, at, values);
  while (next < args.length && !values.has('help')) {
    const word = args[next]!;
    if (word.startsWith('-') || words === undefined || given.length === words.most) throw unrecognized(word);
    if (words.bits !== undefined) checkInteger(`argument ${words.name}`, word, words.bits);
    given.push(word);
    next = readOptions(options, args, next + 1, values);
  }
  if (given.length < (words?.least ?? 0)) throw new UsageError('too few arguments');
  return given;
}

const unrecognized = (word: string): UsageError => new UsageError(`unrecognized arguments: '${word}'`);

/** Reads options from `at` on. Returns the index of the first argument that is not an option. */
function readOptions(options: ToolOptions, args: readonly string[], at: number, values: Map<string, string[]>): number {
  let next = at;

  while (next < args.length) {
    const word = args[next]!;
    if (HELP.includes(word)) {
      values.set('help', []);
      return next;
    }

    const found = findOption(options, word);
    if (found === undefined) return next;
    next++;

    const { name, attached } = found;
    const option = options[name]!;
    const argument = `argument ${shown(name, option)}`;
    const rival = [...values.keys()].find(
      (other) => other !== name && option.group !== undefined && options[other]!.group === option.group,
    );
    if (rival !== undefined)
      throw new UsageError(`${argument}: not allowed with argument ${shown(rival, options[rival]!)}`);
    if (option.value === undefined) {
      if (attached !== undefined) throw new UsageError(`${argument}: ignored explicit argument '${attached}'`);
      values.set(name, []);
      continue;
    }

    const value = attached ?? args[next++];
    if (value === undefined || (attached === undefined && findOption(options, value) !== undefined))
      throw new UsageError(`${argument}: expected one argument`);
    if (option.bits !== undefined) checkInteger(argument, value, option.bits);
    values.set(name, option.isRepeatable ? [...(values.get(name) ?? []), value] : [value]);
  }

  return next;
}

const INTEGER_TYPES = { 16: 'Short', 32: 'Integer', 64: 'Long' } as const;

function checkInteger(argument: string, text: string, bits: 16 | 32 | 64): void {
  const value = /^[+-]?\d+$/.test(text) ? BigInt(text) : undefined;
  if (value !== undefined && value === BigInt.asIntN(bits, value)) return;
  const reason =
    bits === 16 && value !== undefined ? `Value out of range. Value:"${text}" Radix:10` : `For input string: "${text}"`;
  throw new UsageError(`${argument}: could not convert '${text}' to ${INTEGER_TYPES[bits]} (${reason})`);
}

function checkRequired(options: ToolOptions, values: ReadonlyMap<string, unknown>): void {
  for (const [name, option] of Object.entries(options)) {
    if (!option.required) continue;
    const group = Object.entries(options).filter(
      ([, other]) => option.group !== undefined && other.group === option.group,
    );
    if (group.length === 0) {
      if (!values.has(name)) throw new UsageError(`argument ${shown(name, option)} is required`);
    } else if (!group.some(([other]) => values.has(other))) {
      const names = group.map(([other, one]) => shown(other, one)).join(' ');
      throw new UsageError(`one of the arguments ${names} is required`);
    }
  }
}

function findOption(options: ToolOptions, word: string): { name: string; attached?: string } | undefined {
  const names = Object.keys(options);
  if (word.startsWith('--')) {
    const [, prefix = '', attached] = /^--([^=]*)(?:=([\s\S]*))?$/.exec(word)!;
    const matching = names.includes(prefix) ? [prefix] : names.filter((name) => name.startsWith(prefix));
    if (matching.length > 1) {
      throw new UsageError(
        `ambiguous option: --${prefix} could match ${matching.map((match) => `--${match}`).join(', ')}`,
      );
    }
    const [name] = matching;
    return name === undefined ? undefined : { name, ...(attached !== undefined && { attached }) };
  }

  const name = names.find((candidate) => {
    const { short } = options[candidate]!;
    return short !== undefined && word.startsWith(`-${short}`);
  });
  if (name === undefined) return undefined;
  return word.length === 2 ? { name } : { name, attached: word.slice(2).replace(/^=/, '') };
}

/** Returns the usage lines of the script, or of one of its subcommands. */
export function usageLines({ script, options, commands, words }: CommandLine, command?: string): string {
  const prefix = `usage: ${script} `;
  if (words !== undefined) return packLines(prefix, ['[-h]', ...placeholders(options), `[${words.name} ...]`]);
  if (command === undefined || !Object.hasOwn(commands, command))
    return packLines(prefix, ['[-h]', ...placeholders(options), `{${Object.keys(commands).join(',')}}`, '...']);
  const { options: own, words: others } = commands[command]!;
  return packLines(prefix, [command, '[-h]', ...placeholders(own), ...(others ? [`[${others.name} ...]`] : [])]);
}

/** Returns the help text of the script, or of one of its subcommands. */
export function commandLineHelp(line: CommandLine, command: string | undefined): string {
  const usage = usageLines(line, command);
  const { help, options } =
    command === undefined ? { help: line.intro, options: line.options } : line.commands[command]!;
  const rows = Object.entries(options).map(([name, { short, help }]) => {
    const names = short === undefined ? `--${name}` : `--${name}, -${short}`;
    return `  ${names.padEnd(30)} ${help}\n`;
  });
  const commands = Object.entries(command === undefined ? line.commands : {}).map(
    ([name, { help }]) => `  ${name.padEnd(22)} ${help}\n`,
  );
  return [`${usage}\n${help}\n`, commands.join(''), rows.join('')].filter(Boolean).join('\n');
}

/**
 * Returns the options for the usage line. That line is part of Kafka's error messages, so it omits Skarab's `--json`.
 */
function placeholders(options: ToolOptions): string[] {
  const entries = Object.entries(options).filter(([name]) => name !== 'json');
  return entries.map(([name, { value, required, group }], index) => {
    const placeholder = value === undefined ? `--${name}` : `--${name} ${value}`;
    if (required && group === undefined) return placeholder;
    const inGroup = (at: number): boolean => group !== undefined && entries[at]?.[1].group === group;
    const [open, close] = required ? ['(', ')'] : ['[', ']'];
    return `${inGroup(index - 1) ? '' : open}${placeholder}${inGroup(index + 1) ? ' |' : close}`;
  });
}

/** Wraps items into lines that start after `prefix`; later lines are indented by its length. */
function packLines(prefix: string, items: readonly string[]): string {
  const indent = ' '.repeat(prefix.length);
  const lines: string[] = [];
  let line = prefix.trimEnd();
  for (const item of items) {
    const isFirst = line === prefix.trimEnd() || line === indent.slice(0, -1);
    if (!isFirst && line.length + 1 + item.length > WIDTH) {
      lines.push(line);
      line = indent.slice(0, -1);
    }
    line += ` ${item}`;
  }
  return `${[...lines, line].join('\n')}\n`;
}

/** @throws StateError */
export function parseBrokerId(text: string): number {
  if (/^[+-]?\d+$/.test(text)) return Number(text);
  throw new StateError(`For input string: "${text}"`);
}
