/**
 * The logging port. The server implements it with pino, tests with a silent or recording logger. No other code depends on a logging library.
 */

/** The structured fields of a log line. */
export type LogFields = Readonly<Record<string, unknown>>;

/** `child` returns a logger that adds `fields` to every line. */
export interface Logger {
  debug(fields: LogFields, message: string): void;
  info(fields: LogFields, message: string): void;
  warn(fields: LogFields, message: string): void;
  error(fields: LogFields, message: string): void;
  child(fields: LogFields): Logger;
}

export const silentLogger: Logger = {
  debug: () => {},
  info: () => {},
  warn: () => {},
  error: () => {},
  child: () => silentLogger,
};
