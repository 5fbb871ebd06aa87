/**
 * Determines the topics that a classic group's consumers subscribe to, by reading the metadata that they send to each
 * other.
 *
 * Every version of a subscription begins with the fields of version 0, and only those fields are read.
 * Source: ClassicGroup.computeSubscribedTopics.
 */
import { CorruptDataError } from '@skarab/base';
import { decodeConsumerProtocolSubscription, Reader } from '@skarab/protocol';

export const CONSUMER_PROTOCOL_TYPE = 'consumer';

/** Returns the union of the subscriptions, or null if one of them cannot be read. */
export function subscribedTopicsOf(subscriptions: Iterable<Uint8Array>): Set<string> | null {
  const topics = new Set<string>();
  try {
    for (const bytes of subscriptions) {
      const reader = new Reader(bytes);
      reader.limitLongStrings();
      reader.int16();
      for (const topic of decodeConsumerProtocolSubscription(reader, 0).topics) topics.add(topic);
    }
  } catch (error) {
    if (error instanceof CorruptDataError) return null;
    throw error;
  }
  return topics;
}
