/** How tools select topics: a regular expression for the whole name, in which a comma means "or". Source: org.apache.kafka.tools.filter.TopicFilter. */
import { StateError } from '@skarab/base';

/** Errors: `StateError` if the expression is invalid. */
export function topicPattern(text: string): (topic: string) => boolean {
  const source = text
    .trim()
    .replaceAll(',', '|')
    .replaceAll(' ', '')
    .replace(/^["']+|["']+$/g, '');
  try {
    // Also finds errors that the group around the expression would hide.
    new RegExp(source);
    const pattern = new RegExp(`^(?:${source})$`);
    return (topic) => pattern.test(topic);
  } catch {
    throw new StateError(`${source} is an invalid regex.`);
  }
}
