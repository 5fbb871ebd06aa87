/**
 * Turns the environment of a container into properties, like the Docker image of Apache Kafka:
 * `KAFKA_LOG_RETENTION_HOURS` sets `log.retention.hours`.
 *
 * In names, `_` stands for a dot, `__` for an underscore and `___` for a hyphen. The only I/O is that `readSecret`
 * reads the files with passwords.
 * Source: KafkaDockerWrapper and the script `configure` of the image.
 */

import { join } from 'node:path';
import { type Environment, withoutServiceLinks } from '@skarab/command-line';
import { parseProperties } from '@skarab/config';

/** Variables of the image that are not configurations. */
const NOT_CONFIGS: ReadonlySet<string> = new Set([
  'KAFKA_VERSION',
  'KAFKA_HEAP_OPTS',
  'KAFKA_LOG4J_OPTS',
  'KAFKA_OPTS',
  'KAFKA_JMX_OPTS',
  'KAFKA_JVM_PERFORMANCE_OPTS',
  'KAFKA_GC_LOG_OPTS',
  'KAFKA_LOG4J_ROOT_LOGLEVEL',
  'KAFKA_LOG4J_LOGGERS',
  'KAFKA_TOOLS_LOG4J_LOGLEVEL',
  'KAFKA_JMX_HOSTNAME',
  'KAFKA_JMX_PORT',
]);

/** Maps a variable that names a file in the secrets directory to the variable that receives the file's path. */
const SECRET_FILES = {
  KAFKA_SSL_KEYSTORE_FILENAME: 'KAFKA_SSL_KEYSTORE_LOCATION',
  KAFKA_SSL_TRUSTSTORE_FILENAME: 'KAFKA_SSL_TRUSTSTORE_LOCATION',
} as const;

/** Maps a variable that names a file in the secrets directory to the variable that receives the file's content. */
const SECRET_CONTENTS = {
  KAFKA_SSL_KEYSTORE_CREDENTIALS: 'KAFKA_SSL_KEYSTORE_PASSWORD',
  KAFKA_SSL_KEY_CREDENTIALS: 'KAFKA_SSL_KEY_PASSWORD',
  KAFKA_SSL_TRUSTSTORE_CREDENTIALS: 'KAFKA_SSL_TRUSTSTORE_PASSWORD',
} as const;

export interface Secrets {
  readonly directory: string;
  /** @throws Node's error if the file cannot be read. */
  readonly read: (path: string) => string;
}

/**
 * Returns the properties that the environment sets.
 *
 * @throws ConfigError if an escape sequence is malformed.
 * @throws Node's error if a secret file cannot be read.
 */
export function imageProperties(env: Environment, secrets: Secrets): Map<string, string> {
  return propertiesOf(withListeners(withSecrets(withoutServiceLinks(env), secrets)));
}

/**
 * Returns the properties for all variables that start with `KAFKA_`. Values have the syntax of a properties file, as in
 * the image.
 */
export function propertiesOf(env: Environment): Map<string, string> {
  const variables = Object.entries(env).filter(([name]) => name.startsWith('KAFKA_') && !NOT_CONFIGS.has(name));
  return new Map(variables.flatMap(([name, value = '']) => [...parseProperties(`${propertyName(name)}=${value}`)]));
}

function propertyName(variable: string): string {
  const dotted = variable.slice('KAFKA_'.length).toLowerCase().replaceAll('_', '.');
  return dotted.replaceAll('...', '-').replaceAll('..', '_');
}

/**
 * Derives `KAFKA_LISTENERS` from the advertised listeners if it is not set, so that a broker listens on the ports that
 * it advertises. On a controller-only node, it just removes an empty `KAFKA_ADVERTISED_LISTENERS`.
 */
function withListeners(env: Environment): Environment {
  const advertised = env['KAFKA_ADVERTISED_LISTENERS'] ?? '';
  if (env['KAFKA_PROCESS_ROLES'] === 'controller') {
    const { KAFKA_ADVERTISED_LISTENERS: _, ...others } = env;
    return advertised === '' ? others : env;
  }
  if (advertised === '' || (env['KAFKA_LISTENERS'] ?? '') !== '') return env;
  return { ...env, KAFKA_LISTENERS: advertised.replace(/:\/\/[^:]*:/g, '://0.0.0.0:') };
}

/**
 * Adds the settings from the secret files if the node advertises a TLS listener. Otherwise their variables are ignored.
 */
function withSecrets(env: Environment, { directory, read }: Secrets): Environment {
  const result: Record<string, string | undefined> = { ...env };
  const usesTls = env['KAFKA_ADVERTISED_LISTENERS']?.includes('SSL://') === true;
  const move = (from: string, to: string, toValue: (path: string) => string): void => {
    const file = env[from];
    delete result[from];
    if (usesTls && file !== undefined && file !== '') result[to] = toValue(join(directory, file));
  };
  for (const [from, to] of Object.entries(SECRET_FILES)) move(from, to, (path) => path);
  for (const [from, to] of Object.entries(SECRET_CONTENTS)) move(from, to, (path) => read(path).replace(/\n+$/, ''));
  return result;
}
