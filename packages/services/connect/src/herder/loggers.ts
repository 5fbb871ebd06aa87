/**
 * The log levels that `/admin/loggers` shows and changes. A plugin logs under its class name. Source: KIP-495, KIP-976.
 */
import { type Clock, LOGGER_LEVELS, type LoggerLevel, type LogLevels, ROOT_LOGGER } from '@skarab/base';

/** The level of a logger, and the time when a request last changed the level. */
export interface LoggerView {
  readonly level: string;
  readonly last_modified: number | null;
}

const SYNONYMS: Readonly<Record<string, string>> = { ALL: 'TRACE', OFF: 'FATAL' };

export const levelNamed = (name: string): LoggerLevel | undefined =>
  LOGGER_LEVELS.find((level) => level === name || level === SYNONYMS[name]);

export class Loggers {
  readonly #levels: LogLevels;
  readonly #clock: Clock;
  readonly #modifiedMs = new Map<string, number>();

  constructor(levels: LogLevels, clock: Clock) {
    this.#levels = levels;
    this.#clock = clock;
  }

  all(): Map<string, LoggerView> {
    const names = this.#levels.names().sort();
    return new Map(
      names.map((name) => [
        name,
        { level: this.#levels.levelOf(name), last_modified: this.#modifiedMs.get(name) ?? null },
      ]),
    );
  }

  /** Sets the level of a logger and its descendants. Returns the names of the loggers whose level changed. */
  set(namespace: string, level: LoggerLevel): string[] {
    this.#levels.register(namespace);
    const below = [...this.all()].filter(
      ([name]) => namespace === ROOT_LOGGER || `${name}.`.startsWith(`${namespace}.`),
    );
    const changed = below.filter(([, view]) => view.level !== level).map(([name]) => name);
    for (const [name] of below) this.#levels.set(name, level);
    for (const name of changed) this.#modifiedMs.set(name, this.#clock.nowMs());
    return changed;
  }
}
