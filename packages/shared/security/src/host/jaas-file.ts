/** Reads the JAAS file that a system property of Java names. Source: sun.security.provider.ConfigFile. */
import { readFileSync } from 'node:fs';
import { ConfigError, KafkaError } from '@skarab/base';
import { type LoginModule, parseJaasFile } from '../core/jaas.ts';

export const JAAS_FILE_PROPERTY = 'java.security.auth.login.config';

/**
 * Returns the modules of each login context; none if the property is not set.
 *
 * @throws ConfigError
 */
export function readJaasFile(
  systemProperties: ReadonlyMap<string, string>,
): ReadonlyMap<string, readonly LoginModule[]> {
  // `-Dname==path` makes Java ignore all other files.
  const location = systemProperties.get(JAAS_FILE_PROPERTY)?.replace(/^=/, '');
  if (location === undefined) return new Map();
  try {
    return parseJaasFile(readFileSync(location.startsWith('file:') ? new URL(location) : location, 'utf8'));
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (!(error instanceof KafkaError) && code === undefined) throw error;
    throw new ConfigError(JAAS_FILE_PROPERTY, null, message, `${JAAS_FILE_PROPERTY}: ${message}`);
  }
}
