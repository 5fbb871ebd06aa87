/** Combines the responses to two parts of one request, where each part names different topics or partitions. */
import { ZERO_UUID } from '@skarab/base';
import { isFields } from './message-topics.ts';

/**
 * The fields by which array elements of two responses are matched. They apply to elements that contain partitions,
 * directly or at a deeper level.
 */
const KEYS = ['groupId', 'transactionalId', 'producerId', 'topicId', 'name', 'topic', 'topicName', 'resourceName'];

/** Returns true if the response has an element for each topic, which can carry an error. */
export function respondsPerTopic(response: object): boolean {
  return Object.values(response).some(
    (value) => Array.isArray(value) && value.some((element) => isFields(element) && keyOf(element) !== ''),
  );
}

/** Adds the topics and partitions of `other` to `response`, whose remaining fields stay as they are. */
export function mergeResponses<T extends object>(response: T, other: object): T {
  const additions = new Map(Object.entries(other));
  const mergeField = ([name, value]: [string, unknown]): [string, unknown] => {
    const added = additions.get(name);
    return [name, Array.isArray(value) && Array.isArray(added) ? mergeElements(value, added) : value];
  };
  return Object.fromEntries(Object.entries(response).map(mergeField)) as T;
}

function mergeElements(elements: readonly unknown[], added: readonly unknown[]): unknown[] {
  const merged = [...elements];
  for (const element of added) {
    const key = isFields(element) ? keyOf(element) : '';
    const index = key === '' ? -1 : merged.findIndex((known) => isFields(known) && keyOf(known) === key);
    if (index === -1) merged.push(element);
    else merged[index] = mergeResponses(merged[index] as object, element as object);
  }
  return merged;
}

function keyOf(element: Readonly<Record<string, unknown>>): string {
  return KEYS.map((key) => element[key])
    .filter((value) => value !== undefined && value !== null && value !== '' && value !== ZERO_UUID)
    .join(' ');
}
