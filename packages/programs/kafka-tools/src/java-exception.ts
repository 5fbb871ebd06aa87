/** Formats errors with the Java exception names that Kafka logs, because people search for those names. */
import { ConfigError } from '@skarab/base';

/** Returns `class: message` if the JVM has an exception for this error, else undefined. */
export function javaException(error: unknown): string | undefined {
  if (error instanceof ConfigError) return `${classOf(error)}: ${error.message}`;
  const { code, path } = error as NodeJS.ErrnoException;
  return code === 'ENOENT' && path !== undefined ? `java.nio.file.NoSuchFileException: ${path}` : undefined;
}

/**
 * Returns the Java exception class for a configuration error. JVM Kafka checks some rules with Scala's `require`, which
 * throws a different exception than an invalid value does.
 */
function classOf({ message }: ConfigError): string {
  const isRule = /^(?:requirement failed: |Error creating |group\.\S+ must )/.test(message);
  return isRule ? 'java.lang.IllegalArgumentException' : 'org.apache.kafka.common.config.ConfigException';
}
