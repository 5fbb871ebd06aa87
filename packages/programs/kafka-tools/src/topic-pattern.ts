/**
 * How tools select topics: a regular expression for the whole name, in which a comma means "or".
 * Source: org.apache.kafka.tools.filter.TopicFilter.
 */

import { messageOf, StateError } from '@skarab/base';
import { JavaPattern } from '@skarab/base/java-regex';

/** @throws StateError if the expression is invalid. */
export function topicPattern(text: string): (topic: string) => boolean {
  const source = text
    .trim()
    .replaceAll(',', '|')
    .replaceAll(' ', '')
    .replace(/^["']+|["']+$/g, '');
  try {
    const pattern = new JavaPattern(source);
    return (topic) => pattern.test(topic);
  } catch (cause) {
    throw new StateError(`${source} is an invalid regex.`, { cause });
  }
}

/**
 * Returns the subscription for `--include`.
 *
 * @throws StateError if the expression is invalid.
 */
export function includedTopics(source: string): (topic: string) => boolean {
  try {
    const pattern = new JavaPattern(source);
    return (topic) => pattern.test(topic);
  } catch (error) {
    throw new StateError(`${source} is an invalid regex: ${messageOf(error)}`);
  }
}
