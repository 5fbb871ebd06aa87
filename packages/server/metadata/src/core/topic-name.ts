/**
 * Detects topic names that would result in the same metric name.
 * Source: org.apache.kafka.common.internals.Topic.
 */

/** Whether `name` contains a character that can cause collisions in metric names. */
export function hasCollisionCharacters(name: string): boolean {
  return name.includes('.') || name.includes('_');
}

/** Normalizes a topic name. Two names collide if their normalized forms are equal. */
export function unifyCollisionCharacters(name: string): string {
  return name.replaceAll('.', '_');
}
