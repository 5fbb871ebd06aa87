import type { SerdeContext } from '@skarab/client';

/**
 * Returns the subject for a key or value. `name` is the full name of the Avro record or Protobuf message, or the title
 * of the JSON schema.
 */
export type SubjectNameStrategy = (context: SerdeContext, name: string | undefined) => string;

/**
 * The built-in strategies for naming subjects.
 *
 * - `topic`: one subject for all values of a topic, `orders-value`
 * - `record`: one for each type of record, in all topics, `com.acme.Order`
 * - `topic-record`: one for each type of record in a topic, `orders-com.acme.Order`
 */
export type SubjectNames = 'topic' | 'record' | 'topic-record';

export const SUBJECT_NAMES: Readonly<Record<SubjectNames, SubjectNameStrategy>> = {
  topic: ({ topic, isKey }) => `${topic}-${isKey ? 'key' : 'value'}`,
  record: (_, name) => named(name),
  'topic-record': ({ topic }, name) => `${topic}-${named(name)}`,
};

/** Returns `:.bank:` for the subject `:.bank:orders-value`, and an empty string for a subject that names no context. */
export function contextPrefixOf(subject = ''): string {
  return /^:\.[^:]*:/.exec(subject)?.[0] ?? '';
}

/**
 * Prefixes `subject` with the schema context of the subject `other`. A subject that already has a context prefix is
 * returned unchanged.
 */
export function inContextOf(other: string | undefined, subject: string): string {
  return contextPrefixOf(subject) === '' ? contextPrefixOf(other) + subject : subject;
}

function named(name: string | undefined): string {
  if (name === undefined) throw new TypeError('the schema has no name that its subject could have');
  return name;
}
