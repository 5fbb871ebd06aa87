/** Log levels that the environment of a container sets: `KAFKA_LOG4J_ROOT_LOGLEVEL=WARN`, `KAFKA_LOG4J_LOGGERS=kafka.controller=INFO,kafka.log=DEBUG`. */

import { LOGGER_LEVELS, type LoggerLevel, type LogLevels, ROOT_LOGGER } from '@skarab/base';
import { type Environment, UsageError } from '@skarab/command-line';

/** Levels of Log4j that have another name here. */
const SYNONYMS: Readonly<Record<string, LoggerLevel>> = { ALL: 'TRACE', OFF: 'FATAL' };

/** Errors: UsageError for an unknown level, or an element that is not NAME=LEVEL. */
export function applyLog4jLevels(env: Environment, levels: LogLevels): void {
  const root = env['KAFKA_LOG4J_ROOT_LOGLEVEL'] ?? '';
  if (root !== '') levels.set(ROOT_LOGGER, parseLevel('KAFKA_LOG4J_ROOT_LOGLEVEL', root));
  for (const pair of (env['KAFKA_LOG4J_LOGGERS'] ?? '').split(',').filter((one) => one.trim() !== '')) {
    const [name = '', level] = pair.split('=').map((word) => word.trim());
    if (level === undefined)
      throw new UsageError(`invalid element '${pair}' of KAFKA_LOG4J_LOGGERS; expected NAME=LEVEL`);
    levels.set(name, parseLevel('KAFKA_LOG4J_LOGGERS', level));
  }
}

function parseLevel(variable: string, text: string): LoggerLevel {
  const upper = text.trim().toUpperCase();
  const level = SYNONYMS[upper] ?? LOGGER_LEVELS.find((one) => one === upper);
  if (level === undefined)
    throw new UsageError(`invalid level '${text}' in ${variable}; expected one of ${LOGGER_LEVELS.join(', ')}`);
  return level;
}
