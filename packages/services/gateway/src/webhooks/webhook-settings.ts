import { checkedText, choice, flag, integer, optionalChoice, secret } from '@skarab/config/settings';
import { isHttpUrl } from '@skarab/http';
import { SIGNATURES } from './webhook-signatures.ts';

const nonEmpty = (name: string) => checkedText(name, 'a string that is not empty', (value) => value !== '');

/** The fields of an incoming webhook. Each entry below `incoming` in the webhooks file needs all of them. */
export const incomingSettings = {
  /** The topic that receives the messages. */
  topic: nonEmpty('topic'),
  /** The sender's signature scheme. `standard` stands for https://www.standardwebhooks.com. */
  signature: optionalChoice('signature', SIGNATURES),
  /** The secret with which the sender signs. */
  secret: secret(nonEmpty('secret')),
};

/** The fields of an outgoing webhook. Each entry below `outgoing` in the webhooks file needs `topic` and `url`. */
export const outgoingSettings = {
  /** The topic whose records are sent. */
  topic: nonEmpty('topic'),
  /** The URL to which each record is posted. */
  url: secret(checkedText('url', 'a URL with http or https', isHttpUrl)),
  /**
   * The secret that signs the messages, as https://www.standardwebhooks.com describes. By default, messages have no
   * signature.
   */
  secret: secret(nonEmpty('secret')),
  /** The format of the request body. */
  format: choice('format', 'json', ['json', 'cloudevents']),
  /** Where a new webhook starts reading the topic. Later, it continues at the offsets of its group, `webhook-NAME`. */
  from: choice('from', 'latest', ['earliest', 'latest']),
  /** How long the delivery of a record is retried, with growing pauses of up to 5 minutes. The default is a day. */
  retryMs: integer('retryMs', 86_400_000, 0, Number.MAX_SAFE_INTEGER),
  /**
   * The dead letter queue (DLQ) for records that were not delivered within `retryMs`, or were rejected five times. It
   * is created if it is missing. Default: `NAME-dead-letters`.
   */
  deadLetterTopic: nonEmpty('deadLetterTopic'),
  /** Whether `url` may resolve to a private or loopback address. This is checked for each connection. */
  allowPrivateNetworks: flag('allowPrivateNetworks', false),
};
