/** Waits for messages in a topic. After a timeout, the error lists the messages that the topic does contain. */
import { describeMissingTopic, type LocalBrokers, topicOf } from './local-brokers.ts';
import type { StoredMessage } from './stored-message.ts';
import { TopicReader } from './topic-reader.ts';
import { type WaitOptions, waitFor } from './waiting.ts';

/** What to wait for: a number of messages, or a predicate that at least one message must satisfy. */
export type ExpectedMessages = number | ((message: StoredMessage) => boolean);

const MAX_SHOWN = 10;

/**
 * If `expected` is a number, resolves with all messages of the topic once there are at least that many. If it is a
 * function, resolves with the matching messages once there is one.
 */
export function waitForMessages(
  brokers: LocalBrokers,
  topic: string,
  expected: ExpectedMessages,
  options: WaitOptions,
): Promise<StoredMessage[]> {
  const reader = new TopicReader(brokers, topic);
  const attempt = async (): Promise<StoredMessage[] | undefined> => {
    await reader.read();
    if (typeof expected === 'number') return reader.messages.length >= expected ? reader.messages : undefined;
    const matching = reader.messages.filter((message) => satisfies(message, expected));
    return matching.length > 0 ? matching : undefined;
  };

  return waitFor(attempt, options, async (within) => {
    const goal = `expected ${describeExpected(expected)} in topic '${topic}' ${within}`;
    if (topicOf(brokers, topic) === undefined) return `${goal}, but ${describeMissingTopic(brokers, topic)}`;
    const found = describeFound(reader.messages);
    const uncommitted = await reader.countUncommitted();
    return `${goal}, but found ${found}${uncommitted === 0 ? '' : `\n  ${plural(uncommitted)} in or after open transactions`}`;
  });
}

function satisfies(message: StoredMessage, condition: (message: StoredMessage) => boolean): boolean {
  const result: unknown = condition(message);
  if (result instanceof Object && 'then' in result)
    throw new TypeError('the condition for a message must return a boolean, not a promise');
  return Boolean(result);
}

function describeExpected(expected: ExpectedMessages): string {
  if (typeof expected === 'number') return plural(expected);
  return `a message that satisfies ${String(expected).replaceAll(/\s+/g, ' ')}`;
}

function describeFound(messages: readonly StoredMessage[]): string {
  if (messages.length === 0) return 'none';
  const lines = messages.slice(0, MAX_SHOWN).map((message) => `\n  ${message}`);
  if (messages.length > MAX_SHOWN) lines.push(`\n  … and ${messages.length - MAX_SHOWN} more`);
  return `${messages.length}:${lines.join('')}`;
}

function plural(count: number): string {
  return count === 1 ? '1 message' : `${count} messages`;
}
