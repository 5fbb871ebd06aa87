/**
 * Finds and selects the topics in requests of any API.
 *
 * Kafka's requests list topics in arrays whose field names contain "topic". Each element identifies a topic by name or
 * ID, and usually has an array of partitions. Configuration and ACL requests list topics as resources instead.
 */
import { ZERO_UUID } from '@skarab/base';

/** `partition` is undefined if the message names the topic without partitions. */
export type TopicPredicate = (topic: string, partition: number | undefined) => boolean;

interface TopicSelector {
  readonly isSelected: TopicPredicate;
  /** Whether to keep array elements that do not refer to a topic. */
  readonly keepsOthers: boolean;
  /** Returns the name of a topic, or undefined if the ID is unknown. */
  readonly nameOf: (topicId: string) => string | undefined;
}

type Fields = Readonly<Record<string, unknown>>;

interface Selection<T> {
  readonly value: T;
  /** Number of topics in the original value. */
  readonly found: number;
  readonly selected: number;
}

/** `ResourceType.TOPIC` in Kafka. */
const TOPIC_RESOURCE = 2;

/** Returns a copy of a request that has only the selected topics and partitions. */
export function selectTopics<T extends object>(request: T, selector: TopicSelector): Selection<T> {
  let found = 0;
  let selected = 0;
  const count = <V>(selection: Selection<V>): V => {
    found += selection.found;
    selected += selection.selected;
    return selection.value;
  };
  const selectField = ([name, value]: [string, unknown]): [string, unknown] => {
    if (isFields(value)) return [name, count(selectTopics(value, selector))];
    if (!Array.isArray(value)) return [name, value];
    // Skip the forgotten topics of Fetch requests, which only list the topics that a fetch session no longer needs.
    const hasTopics = /topic/i.test(name) && name !== 'forgottenTopicsData';
    return [name, count(selectElements(value, hasTopics, selector))];
  };
  const value = Object.fromEntries(Object.entries(request).map(selectField)) as T;
  return { value, found, selected };
}

function selectElements(
  elements: readonly unknown[],
  hasTopics: boolean,
  selector: TopicSelector,
): Selection<unknown[]> {
  const selections = elements.map((element) => selectElement(element, hasTopics, selector));
  return {
    value: selections
      .filter(({ found, selected }) => (found === 0 ? selector.keepsOthers : selected > 0))
      .map(({ value }) => value),
    found: selections.reduce((sum, { found }) => sum + found, 0),
    selected: selections.reduce((sum, { selected }) => sum + selected, 0),
  };
}

function selectElement(element: unknown, isTopic: boolean, selector: TopicSelector): Selection<unknown> {
  const topic = isTopic ? topicOf(element, selector.nameOf) : resourceOf(element);
  if (topic !== undefined) return selectPartitions(element, topic, selector.isSelected);
  return isFields(element) ? selectTopics(element, selector) : { value: element, found: 0, selected: 0 };
}

function selectPartitions(element: unknown, topic: string, isSelected: TopicPredicate): Selection<unknown> {
  const lists = isFields(element) ? Object.entries(element).filter(isPartitionList) : [];
  const [list] = lists;
  if (list === undefined) return { value: element, found: 1, selected: isSelected(topic, undefined) ? 1 : 0 };
  const [name, partitions] = list;
  const chosen = partitions.filter((partition) => isSelected(topic, indexOf(partition)));
  return { value: { ...(element as Fields), [name]: chosen }, found: 1, selected: chosen.length > 0 ? 1 : 0 };
}

function isPartitionList(field: [string, unknown]): field is [string, unknown[]] {
  return field[0].startsWith('partition') && Array.isArray(field[1]) && field[1].length > 0;
}

/** Returns the name of a topic, '' if its ID is unknown, or undefined if `element` is not a topic. */
function topicOf(element: unknown, nameOf: TopicSelector['nameOf']): string | undefined {
  if (typeof element === 'string') return element;
  if (!isFields(element)) return undefined;
  const { topicId = ZERO_UUID } = element;
  if (topicId !== ZERO_UUID) return nameOf(String(topicId)) ?? '';
  const name = element['name'] ?? element['topic'] ?? element['topicName'];
  return typeof name === 'string' ? name : undefined;
}

function resourceOf(element: unknown): string | undefined {
  if (!isFields(element) || element['resourceType'] !== TOPIC_RESOURCE) return undefined;
  return String(element['resourceName']);
}

function indexOf(partition: unknown): number {
  if (!isFields(partition)) return Number(partition);
  return Number(partition['index'] ?? partition['partition'] ?? partition['partitionIndex']);
}

/** Returns false for null, arrays and bytes. */
export function isFields(value: unknown): value is Fields {
  return value !== null && typeof value === 'object' && !Array.isArray(value) && !ArrayBuffer.isView(value);
}
