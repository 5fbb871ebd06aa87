/**
 * The Java class names that are valid for configurations of type CLASS.
 *
 * Skarab cannot load classes. Each valid name selects a built-in feature. Any other name is rejected with "could not be
 * found", the JVM's message for a missing class.
 */

const oauth = 'org.apache.kafka.common.security.oauthbearer';

/** Makes the group coordinator keep the topology descriptions of streams groups in memory. */
export const IN_MEMORY_DESCRIPTIONS = 'org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin';

const knownClasses: ReadonlySet<string> = new Set([
  IN_MEMORY_DESCRIPTIONS,
  'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder',
  `${oauth}.BrokerJwtValidator`,
  `${oauth}.ClientCredentialsJwtRetriever`,
  `${oauth}.DefaultJwtRetriever`,
  `${oauth}.DefaultJwtValidator`,
  `${oauth}.JwtBearerJwtRetriever`,
  `${oauth}.OAuthBearerLoginCallbackHandler`,
  `${oauth}.OAuthBearerValidatorCallbackHandler`,
]);

/** Whether the name refers to a built-in feature. */
export function isKnownClass(name: string): boolean {
  return knownClasses.has(name);
}
