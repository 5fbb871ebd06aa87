/** Reads the JAAS file whose path is given in a Java system property. Source: sun.security.provider.ConfigFile. */
import { readFileSync } from 'node:fs';
import { ConfigError, KafkaError } from '@skarab/base';
import { type LoginModule, parseJaasFile } from '../core/jaas.ts';

export const JAAS_FILE_PROPERTY = 'java.security.auth.login.config';

/**
 * Returns the login modules in the JAAS file, by login context. The map is empty if the system property that names the
 * file is not set.
 *
 * @throws ConfigError
 */
export function readJaasFile(
  systemProperties: ReadonlyMap<string, string>,
): ReadonlyMap<string, readonly LoginModule[]> {
  // Strip a leading `=`. In Java, `-Dname==path` (with two equals signs) means that only this file is used.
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
