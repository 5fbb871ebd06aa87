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
 * Converts each topic that is given as a name into a `TestTopic` object.
 *
 * @throws TypeError if `topics` is not an array.
 */
export function inLongForm<Topic extends TestTopic>(topics: readonly (string | Topic)[]): (Topic | TestTopic)[] {
  if (!Array.isArray(topics)) throw new TypeError(`topics must be an array, not ${JSON.stringify(topics)}`);
  return topics.map((topic) => (typeof topic === 'string' ? { topic } : topic));
}

/**
 * Validates a topic, and fills in its defaults.
 *
 * @throws TypeError if a field has the wrong type.
 * @throws TypeError if a field or a configuration is unknown.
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
