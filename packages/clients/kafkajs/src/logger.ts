/**
 * The kafkajs logger. It has levels and namespaces, and the application can supply the function that writes the
 * entries.
 */
import type { Logger as ClientLogger, LogFields } from '@skarab/base';

/** The log levels. The environment variable KAFKAJS_LOG_LEVEL overrides the configured level. */
export const logLevel = { NOTHING: 0, ERROR: 1, WARN: 2, INFO: 4, DEBUG: 5 } as const;
/** A value of `logLevel`. */
export type logLevel = (typeof logLevel)[keyof typeof logLevel];

/** The message of a log entry, with its time in ISO 8601 and any further fields. */
export interface LoggerEntryContent {
  readonly timestamp: string;
  readonly message: string;
  // biome-ignore lint/suspicious/noExplicitAny: as in kafkajs, so that log creators of applications compile
  [key: string]: any;
}

/** A log entry, as the function from a `logCreator` receives it. */
export interface LogEntry {
  /** The component that wrote the entry, such as `Consumer`. Undefined for the entries of `Kafka.logger()`. */
  namespace: string;
  level: logLevel;
  label: string;
  log: LoggerEntryContent;
}

/** Returns the function that writes log entries. It replaces the default output, which is JSON on the console. */
export type logCreator = (level: logLevel) => (entry: LogEntry) => void;

type Write = (message: string, extra?: object) => void;

/** Writes log entries. `namespace` returns a logger whose entries carry that name. */
export interface Logger {
  /** Writes an entry at the level INFO. The fields of the second argument are added to it. */
  info: Write;
  /** Writes an entry at the level ERROR. The fields of the second argument are added to it. */
  error: Write;
  /** Writes an entry at the level WARN. The fields of the second argument are added to it. */
  warn: Write;
  /** Writes an entry at the level DEBUG. The fields of the second argument are added to it. */
  debug: Write;
  /**
   * Returns a logger whose entries carry this name. If `level` is given, the new logger keeps that level and ignores
   * `setLogLevel`.
   */
  namespace(namespace: string, level?: logLevel): Logger;
  /**
   * Changes the level of the root logger and of all its namespace loggers, except loggers that were created with their
   * own level.
   */
  setLogLevel(level: logLevel): void;
}

/** The environment variable KAFKAJS_LOG_LEVEL overrides every configured level. */
function effectiveLevel<Level>(level: Level): Level | logLevel {
  const name = (process.env['KAFKAJS_LOG_LEVEL'] ?? '').toUpperCase();
  return Object.hasOwn(logLevel, name) ? logLevel[name as keyof typeof logLevel] : level;
}

export function createLogger(level: logLevel, creator: logCreator): Logger {
  let rootLevel = effectiveLevel(level);
  const write = creator(rootLevel);

  const create = (namespace: string | undefined, ownLevel: logLevel | undefined): Logger => {
    const at =
      (label: keyof typeof logLevel): Write =>
      (message, extra = {}) => {
        if (logLevel[label] > (ownLevel ?? rootLevel)) return;
        const log = { timestamp: new Date().toISOString(), logger: 'kafkajs', message, ...extra };
        write({ namespace: namespace as string, level: logLevel[label], label, log });
      };
    return {
      info: at('INFO'),
      error: at('ERROR'),
      warn: at('WARN'),
      debug: at('DEBUG'),
      namespace: (name, namespaceLevel) => create(name, effectiveLevel(namespaceLevel)),
      setLogLevel: (newLevel) => {
        rootLevel = newLevel;
      },
    };
  };

  return create(undefined, undefined);
}

/** Writes entries as lines of JSON. */
export const consoleLogCreator: logCreator = () => {
  const outputs: Readonly<Record<number, 'error' | 'warn' | 'info' | 'log'>> = {
    1: 'error',
    2: 'warn',
    4: 'info',
    5: 'log',
  };
  return ({ namespace, level, label, log }) => {
    const message = namespace ? `[${namespace}] ${log.message}` : log.message;
    console[outputs[level]!](JSON.stringify({ level: label, ...log, message }));
  };
};

/** Returns a logger for @skarab/client that writes to `logger`. */
export function clientLogger(logger: Logger, common: LogFields = {}): ClientLogger {
  const at =
    (label: 'debug' | 'info' | 'warn' | 'error') =>
    (fields: LogFields, message: string): void =>
      logger[label](message, { ...common, ...fields });
  return {
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    child: (fields) => clientLogger(logger, { ...common, ...fields }),
  };
}
