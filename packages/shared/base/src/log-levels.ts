/**
 * Log levels that can be changed at runtime. Loggers without their own level use that of `root`.
 *
 *     const logger = new LevelledLogger(lines, new LogLevels('INFO'));   // `lines` writes every line it receives
 *     logger.child({ component: 'raft' });                              // registers the logger `raft`
 *     logger.levels.set('raft', 'DEBUG');
 *
 * The name of a logger is the `component` field of its lines. Levels can also be set by the names of Kafka's loggers
 * and their parents, such as `org.apache.kafka.raft` or `kafka`. Source: KIP-412.
 */
import type { LogFields, Logger } from './logger.ts';

/**
 * The log levels, from the most to the least verbose. Skarab writes nothing at FATAL, so that level disables a logger.
 */
export const LOGGER_LEVELS = ['TRACE', 'DEBUG', 'INFO', 'WARN', 'ERROR', 'FATAL'] as const;
export type LoggerLevel = (typeof LOGGER_LEVELS)[number];

/** The logger whose level applies to all loggers without their own. */
export const ROOT_LOGGER = 'root';

/**
 * The name of the request logger. It starts with a level of its own, as in JVM Kafka's distribution, so that
 * `kafka=DEBUG` does not log every request.
 */
const REQUEST_LOGGER = 'kafka.request.logger';

/** For each of Skarab's loggers, the name of the corresponding Kafka logger. */
const KAFKA_LOGGERS: Readonly<Record<string, string>> = {
  authorizer: 'kafka.authorizer.logger',
  cluster: 'state.change.logger',
  controller: 'org.apache.kafka.controller',
  fetcher: 'kafka.server.ReplicaFetcherThread',
  groups: 'org.apache.kafka.coordinator.group',
  log: 'kafka.log',
  network: 'kafka.network',
  raft: 'org.apache.kafka.raft',
  requests: REQUEST_LOGGER,
  'share state': 'org.apache.kafka.coordinator.share',
  transactions: 'kafka.coordinator.transaction',
};

/**
 * Returns the names whose levels apply to a logger, the most specific first: `raft`, `org.apache.kafka.raft`,
 * `org.apache.kafka` …
 */
function namesFor(logger: string): string[] {
  const names = [logger];
  for (
    let name = KAFKA_LOGGERS[logger] ?? logger;
    name !== '';
    name = name.slice(0, Math.max(0, name.lastIndexOf('.')))
  )
    if (name !== logger) names.push(name);
  return names;
}

export class LogLevels {
  readonly #own = new Map<string, LoggerLevel | undefined>();
  /** Caches the results of `levelOf` until a level changes. */
  readonly #effective = new Map<string, LoggerLevel>();

  constructor(root: LoggerLevel) {
    this.#own.set(ROOT_LOGGER, root).set(REQUEST_LOGGER, 'WARN');
  }

  /** Adds a logger without its own level. */
  register(name: string): void {
    if (!this.#own.has(name)) this.#own.set(name, undefined);
  }

  /** Whether `name` is a Skarab logger, or a Kafka logger (or its parent) whose level applies to a Skarab logger. */
  has(name: string): boolean {
    return this.names().includes(name);
  }

  /**
   * Returns all logger names whose level can be set, `root` first. Kafka's tools refuse to set the level of a name that
   * is not listed.
   */
  names(): string[] {
    return [...new Set([...this.#own.keys()].flatMap(namesFor))];
  }

  /** Returns the explicitly set levels, as pairs of logger name and level. */
  configured(): [string, LoggerLevel][] {
    return [...this.#own].filter((entry): entry is [string, LoggerLevel] => entry[1] !== undefined);
  }

  /** Returns the effective level of a logger. */
  levelOf(name: string): LoggerLevel {
    let level = this.#effective.get(name);
    if (level !== undefined) return level;
    for (const parent of namesFor(name)) level ??= this.#own.get(parent);
    level ??= this.#own.get(ROOT_LOGGER) as LoggerLevel;
    if (this.#own.has(name)) this.#effective.set(name, level);
    return level;
  }

  /**
   * Sets the level of a logger. Passing undefined makes the logger inherit its level again; for `root`, it has no
   * effect.
   */
  set(name: string, level: LoggerLevel | undefined): void {
    if (name === ROOT_LOGGER && level === undefined) return;
    this.#own.set(name, level);
    this.#effective.clear();
  }

  /** Whether a logger writes lines of `level`. */
  allows(name: string, level: LoggerLevel): boolean {
    return LOGGER_LEVELS.indexOf(level) >= LOGGER_LEVELS.indexOf(this.levelOf(name));
  }
}

/** A logger that filters lines by level, and forwards the remaining lines to another logger. */
export class LevelledLogger implements Logger {
  readonly levels: LogLevels;
  readonly #inner: Logger;
  readonly #name: string;

  constructor(inner: Logger, levels: LogLevels, name: string = ROOT_LOGGER) {
    this.levels = levels;
    this.#inner = inner;
    this.#name = name;
    levels.register(name);
  }

  /** Returns `logger` if it already has levels, else wraps it. */
  static over(logger: Logger): LevelledLogger {
    return logger instanceof LevelledLogger ? logger : new LevelledLogger(logger, new LogLevels('INFO'));
  }

  /**
   * Whether lines of `level` are written. Callers use it to avoid building the fields of a line that would be dropped.
   */
  allows(level: LoggerLevel): boolean {
    return this.levels.allows(this.#name, level);
  }

  debug(fields: LogFields, message: string): void {
    if (this.levels.allows(this.#name, 'DEBUG')) this.#inner.debug(fields, message);
  }

  info(fields: LogFields, message: string): void {
    if (this.levels.allows(this.#name, 'INFO')) this.#inner.info(fields, message);
  }

  warn(fields: LogFields, message: string): void {
    if (this.levels.allows(this.#name, 'WARN')) this.#inner.warn(fields, message);
  }

  error(fields: LogFields, message: string): void {
    if (this.levels.allows(this.#name, 'ERROR')) this.#inner.error(fields, message);
  }

  child(fields: LogFields): LevelledLogger {
    const { component } = fields;
    return new LevelledLogger(
      this.#inner.child(fields),
      this.levels,
      typeof component === 'string' ? component : this.#name,
    );
  }
}
