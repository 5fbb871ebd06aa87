/**
 * Validation of topic names, and collisions between them in metric names.
 *
 * Source: org.apache.kafka.common.internals.Topic.
 */

const MAX_LENGTH = 249;
const LEGAL = /^[a-zA-Z0-9._-]+$/;

/** Returns Kafka's text for an invalid name, or null if it is valid. */
export function reasonInvalidTopicName(name: string): string | null {
  const because = 'Topic name is invalid: ';
  if (name === '') return `${because}the empty string is not allowed`;
  if (name === '.' || name === '..') return `${because}'${name}' is not allowed`;
  if (name.length > MAX_LENGTH) {
    return `${because}the length of '${name}' is longer than the max allowed length ${MAX_LENGTH}`;
  }
  if (!LEGAL.test(name)) {
    return `${because}'${name}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'`;
  }
  return null;
}

/** Whether `name` contains a character that can cause collisions in metric names. */
export function hasCollisionCharacters(name: string): boolean {
  return name.includes('.') || name.includes('_');
}

/** Returns the normalized name, which is equal for colliding names. */
export function unifyCollisionCharacters(name: string): string {
  return name.replaceAll('.', '_');
}
