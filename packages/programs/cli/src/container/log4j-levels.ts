/**
 * Log levels that the environment of a container sets: `KAFKA_LOG4J_ROOT_LOGLEVEL=WARN`,
 * `KAFKA_LOG4J_LOGGERS=kafka.controller=INFO,kafka.log=DEBUG`.
 */

import { LOGGER_LEVELS, type LoggerLevel, type LogLevels, ROOT_LOGGER } from '@skarab/base';
import type { Environment } from '@skarab/command-line';

/** Maps the Log4j levels that Skarab lacks to their equivalents in Skarab. */
const SYNONYMS: Readonly<Record<string, LoggerLevel>> = { ALL: 'TRACE', OFF: 'FATAL' };

/**
 * Applies the log levels that the environment sets, and returns a warning for each unknown level. An unknown level is
 * not an error, as in Log4j.
 */
export function applyLog4jLevels(env: Environment, levels: LogLevels): string[] {
  const warnings: string[] = [];
  const apply = (variable: string, logger: string, text: string): void => {
    const upper = text.trim().toUpperCase();
    const level = SYNONYMS[upper] ?? LOGGER_LEVELS.find((one) => one === upper);
    if (level !== undefined) levels.set(logger, level);
    else warnings.push(`the level '${text}' of ${logger} in ${variable} is ignored; use ${LOGGER_LEVELS.join(', ')}`);
  };
  const root = env['KAFKA_LOG4J_ROOT_LOGLEVEL'] ?? '';
  if (root !== '') apply('KAFKA_LOG4J_ROOT_LOGLEVEL', ROOT_LOGGER, root);
  for (const pair of (env['KAFKA_LOG4J_LOGGERS'] ?? '').split(',').filter((one) => one.trim() !== '')) {
    const [name = '', level = ''] = pair.split('=').map((word) => word.trim());
    apply('KAFKA_LOG4J_LOGGERS', name, level);
  }
  return warnings;
}
