/**
 * The logging interface. The server implements it with pino, tests with a silent or recording logger. No other code
 * depends on a logging library.
 */

/** The structured fields of a log line. */
export type LogFields = Readonly<Record<string, unknown>>;

/** Writes log lines, each with structured fields and a message. */
export interface Logger {
  /** Logs a detail that helps to find a fault. */
  debug(fields: LogFields, message: string): void;
  /** Logs an ordinary event. */
  info(fields: LogFields, message: string): void;
  /** Logs a problem from which the program recovers. */
  warn(fields: LogFields, message: string): void;
  /** Logs a problem that someone has to fix. */
  error(fields: LogFields, message: string): void;
  /** Returns a logger that adds `fields` to every line. */
  child(fields: LogFields): Logger;
}

export const silentLogger: Logger = {
  debug: () => {},
  info: () => {},
  warn: () => {},
  error: () => {},
  child: () => silentLogger,
};
