/**
 * Renders help texts from the declaration of a command, so that options, environment variables and defaults are always
 * correct.
 *
 * Plain text without colours, at most 100 columns wide.
 */
import { wrapWords } from '@skarab/base';
import { envName, type Option, type Options } from './options.ts';

export interface Documented {
  readonly name: string;
  readonly summary: string;
  /** The arguments in the usage line, after the command's name. */
  readonly usage: string;
  /** The paragraphs of the description. */
  readonly description: readonly string[];
  readonly options: Options;
  /** The subcommands, if any. */
  readonly commands?: readonly Pick<Documented, 'name' | 'summary' | 'options'>[];
  readonly examples: readonly string[];
}

const WIDTH = 100;

export function renderHelp(command: Documented): string {
  const lines = [`${command.name} — ${command.summary}`, '', `Usage: ${command.name} ${command.usage}`.trimEnd(), ''];
  for (const paragraph of command.description) lines.push(...wrapWords(paragraph, WIDTH), '');
  const options = Object.entries(command.options);
  if (options.length > 0) lines.push('Options:', ...renderTable(options.map(optionRow)), '');
  for (const { name, summary, options } of command.commands ?? [])
    lines.push(...wrapWords(`${name}: ${summary}`, WIDTH), ...renderTable(Object.entries(options).map(optionRow)), '');
  if (command.examples.length > 0) lines.push('Examples:', ...command.examples.map((example) => `  ${example}`), '');
  return lines.join('\n');
}

function optionRow([name, option]: [string, Option]): [string, string] {
  const short = option.short === undefined ? '    ' : `-${option.short}, `;
  const value = option.value === undefined ? '' : ` ${option.value}`;
  const notes = [
    ...(option.required ? ['required'] : []),
    ...(option.default === undefined ? [] : [`default ${option.default}`]),
    ...(option.multiple ? ['may be repeated'] : []),
    ...(option.noEnv ? [] : [envName(name)]),
  ];
  return [`${short}--${name}${value}`, `${option.help}${notes.length === 0 ? '' : ` [${notes.join('; ')}]`}`];
}

/** Renders two columns and wraps the second. */
export function renderTable(rows: readonly (readonly [string, string])[]): string[] {
  const left = Math.min(34, Math.max(0, ...rows.map(([name]) => name.length)) + 2);
  return rows.flatMap(([name, text]) => {
    const [first = '', ...rest] = wrapWords(text, WIDTH - left - 2);
    const indent = ' '.repeat(left + 2);
    if (name.length >= left) return [`  ${name}`, ...[first, ...rest].map((line) => indent + line)];
    return [`  ${name.padEnd(left)}${first}`, ...rest.map((line) => indent + line)];
  });
}
