/** The topics that a test creates. */
import { checkTopicConfigs } from './config-names.ts';
import { checkFields } from './known-fields.ts';

/** A topic to create in a test broker. */
export interface TestTopic {
  /** The name of the topic. */
  readonly topic: string;
  /** The number of partitions. Default: 1. */
  readonly partitions?: number;
  /** Kafka's topic configurations by name, such as `{ 'cleanup.policy': 'compact' }`. */
  readonly configs?: Readonly<Record<string, string | number | boolean>>;
}

/**
 * Returns topics in their long form.
 *
 * @throws TypeError for a value that is no array.
 */
export function inLongForm<Topic extends TestTopic>(topics: readonly (string | Topic)[]): (Topic | TestTopic)[] {
  if (!Array.isArray(topics)) throw new TypeError(`topics must be an array, not ${JSON.stringify(topics)}`);
  return topics.map((topic) => (typeof topic === 'string' ? { topic } : topic));
}

/**
 * Returns a topic with its defaults.
 *
 * @throws TypeError for a wrong type, and for unknown fields and configurations.
 */
export function checkedTopic(
  given: TestTopic,
  otherFields: readonly string[] = [],
): { readonly topic: string; readonly partitions: number; readonly configs: Record<string, string> } {
  checkFields('a topic', given, ['topic', 'partitions', 'configs', ...otherFields]);
  const { topic, partitions = 1, configs = {} } = given;
  if (typeof topic !== 'string') throw new TypeError(`the name of a topic must be a string, not ${topic}`);
  if (!(Number.isInteger(partitions) && partitions >= 1))
    throw new TypeError(`the partitions of topic '${topic}' must be a positive integer, not ${partitions}`);
  checkTopicConfigs(configs);
  const texts = Object.entries(configs).map(([name, value]) => [name, String(value)]);
  return { topic, partitions, configs: Object.fromEntries(texts) };
}
