/** The logging options of the commands that run a node, and the logger that they configure. */

import { LevelledLogger, type Logger, type LoggerLevel, LogLevels, systemClock } from '@skarab/base';
import { type Output, type ProgramContext, UsageError } from '@skarab/command-line';
import { kafkaFormat, prettyFormat } from './formats.ts';
import { LOG_LEVELS, type LogFormat, type LogLevel, lineLogger } from './line-logger.ts';
import { LogFile } from './log-file.ts';

export const loggingOptions = {
  'log-level': { value: 'LEVEL', default: 'info', help: 'Minimum level of log lines: debug, info, warn or error.' },
  'log-format': {
    value: 'FORMAT',
    help: 'Format of log lines: pretty (default on a terminal), json (default elsewhere) or kafka.',
  },
} as const;

export const logFileOption = {
  'log-file': {
    value: 'FILE',
    help: 'Append log lines to this file, at most 100 MiB and five older files, instead of printing them. SIGHUP opens it again.',
  },
} as const;

/**
 * Returns the output for log lines.
 *
 * @throws Node's error if the file cannot be opened.
 */
export function logOutput(
  { 'log-file': path }: { readonly 'log-file'?: string | undefined },
  { stdout, onHangup }: Pick<ProgramContext, 'stdout' | 'onHangup'>,
): Output {
  if (path === undefined) return stdout;
  const file = new LogFile(path);
  onHangup(() => file.reopen());
  return file;
}

/**
 * Opens a logger that writes to `output` and whose levels can be changed later.
 *
 * @throws UsageError
 */
export async function openLogger(
  values: { readonly 'log-level': string; readonly 'log-format'?: string | undefined },
  output: Output,
): Promise<LevelledLogger> {
  const level = values['log-level'] as LogLevel;
  if (!LOG_LEVELS.includes(level))
    throw new UsageError(`invalid value '${level}' for --log-level; expected debug, info, warn or error`);
  const levels = new LogLevels(level.toUpperCase() as LoggerLevel);
  return new LevelledLogger(await lineWriter(values['log-format'], output), levels);
}

/** Returns a logger without a minimum level; the levels are checked by `LevelledLogger`. */
async function lineWriter(format: string | undefined, output: Output): Promise<Logger> {
  const isTerminal = output.isTTY === true;
  const formats: Readonly<Record<string, LogFormat>> = {
    pretty: prettyFormat(isTerminal),
    kafka: kafkaFormat(isTerminal),
  };
  const name = format ?? (isTerminal ? 'pretty' : 'json');
  if (name === 'json')
    return (await import('./pino-logger.ts')).pinoLogger('debug', (line) => output.write(line), systemClock.nowMs);
  const chosen = formats[name];
  if (chosen === undefined)
    throw new UsageError(`invalid value '${name}' for --log-format; expected pretty, json or kafka`);
  return lineLogger({ level: 'debug', format: chosen, write: (line) => output.write(line), nowMs: systemClock.nowMs });
}
