/**
 * Implements `Logger` with pino: each event is a JSON object on one line, with time, level, message and the fields.
 *
 * Loaded only for the JSON format. An Error in the field `error` keeps its name, message and stack.
 */
import type { LogFields, Logger } from '@skarab/base';
import { type Logger as Pino, pino } from 'pino';
import type { LogLevel } from './line-logger.ts';

export function pinoLogger(level: LogLevel, write: (line: string) => void, nowMs: () => number): Logger {
  const root = pino(
    {
      level,
      base: null,
      messageKey: 'message',
      timestamp: () => `,"time":"${new Date(nowMs()).toISOString()}"`,
      formatters: { level: (label) => ({ level: label }), log: withPlainValues },
      serializers: { error: describeError },
    },
    { write },
  );
  return adapt(root);
}

/**
 * Adapts a pino logger. Each child logger is created from the root logger, because pino would write a field twice if
 * both a child and its parent had it.
 */
function adapt(root: Pino, bound?: LogFields): Logger {
  const inner = bound === undefined ? root : root.child(bound);
  return {
    debug: (fields, message) => inner.debug(fields, message),
    info: (fields, message) => inner.info(fields, message),
    warn: (fields, message) => inner.warn(fields, message),
    error: (fields, message) => inner.error(fields, message),
    child: (fields) => adapt(root, { ...bound, ...fields }),
  };
}

/** Turns bigints into strings, because JSON has no type that holds them without rounding. */
function withPlainValues(fields: Record<string, unknown>): Record<string, unknown> {
  const plain: LogFields = Object.fromEntries(
    Object.entries(fields).map(([name, value]) => [name, typeof value === 'bigint' ? value.toString() : value]),
  );
  return plain;
}

function describeError(error: unknown): unknown {
  if (!(error instanceof Error)) return error;
  return { name: error.name, message: error.message, stack: error.stack };
}
