/** The rule for the names of topics. Source: org.apache.kafka.common.internals.Topic. */

const MAX_LENGTH = 249;
const LEGAL = /^[a-zA-Z0-9._-]+$/;

/** Returns Kafka's error message for an invalid topic name, or null if the name is valid. */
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
