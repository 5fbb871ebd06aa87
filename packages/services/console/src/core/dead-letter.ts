/** Reads the headers that brokers and frameworks add to a record when they send it to a dead letter queue (DLQ). */

interface Convention {
  /** Matches the names of all its headers. */
  readonly names: RegExp;
  readonly topic: string;
  readonly partition: string;
  readonly exception?: string;
  readonly message: string;
  /** Whether the partition is a 32-bit integer instead of digits. */
  readonly isBinary?: boolean;
}

const spring = (names: RegExp, prefix: string): Convention => ({
  names,
  topic: `${prefix}original-topic`,
  partition: `${prefix}original-partition`,
  exception: `${prefix}exception-fqcn`,
  message: `${prefix}exception-message`,
  isBinary: true,
});

const SHARE_PREFIX = '__dlq.errors.';

/**
 * Share groups (KIP-1191), Kafka Connect, Kafka Streams, Spring Kafka's DeadLetterPublishingRecoverer, and Spring
 * Kafka's retry topics.
 */
const CONVENTIONS: readonly Convention[] = [
  {
    names: /^__dlq\.errors\./,
    topic: `${SHARE_PREFIX}topic`,
    partition: `${SHARE_PREFIX}partition`,
    message: `${SHARE_PREFIX}message`,
  },
  {
    names: /^__connect\.errors\./,
    topic: '__connect.errors.topic',
    partition: '__connect.errors.partition',
    exception: '__connect.errors.exception.class.name',
    message: '__connect.errors.exception.message',
  },
  {
    names: /^__streams\.errors\./,
    topic: '__streams.errors.topic',
    partition: '__streams.errors.partition',
    exception: '__streams.errors.exception',
    message: '__streams.errors.message',
  },
  spring(/^kafka_dlt-/, 'kafka_dlt-'),
  spring(/^(kafka_original-|kafka_exception-|retry_topic-)/, 'kafka_'),
];

/** Skarab's streams set this header if the record was too large for the DLQ, which then lacks its value. */
const OMITTED = '__streams.errors.omitted';
const MAX_TOPIC_LENGTH = 249;
const MAX_REASON_LENGTH = 160;

interface Header {
  readonly key: string;
  readonly value: Uint8Array | null;
}

export interface Origin {
  readonly topic: string;
  readonly partition: number | undefined;
  /** The headers with the exception's class and its message. */
  readonly cause: readonly Header[];
}

const utf8 = new TextDecoder();

export const namesOrigin = (name: string): boolean => CONVENTIONS.some(({ topic }) => topic === name);

/** Returns every topic in which the headers say that the record has been. */
export const formerTopics = (headers: readonly Header[]): string[] =>
  headers.flatMap(({ key, value }) =>
    namesOrigin(key) && value !== null && value.length <= MAX_TOPIC_LENGTH ? utf8.decode(value) : [],
  );

function partitionIn(bytes: Uint8Array | null | undefined, { isBinary }: Convention): number | undefined {
  if (bytes == null) return undefined;
  if (isBinary && bytes.length === 4) return new DataView(bytes.buffer, bytes.byteOffset).getUint32(0);
  const text = utf8.decode(bytes);
  return /^\d{1,9}$/.test(text) ? Number(text) : undefined;
}

/** Returns where a record has failed last. A record that has failed several times has several sets of headers. */
export function originOf(headers: readonly Header[]): Origin | undefined {
  const last = headers.findLast(({ key }) => namesOrigin(key));
  if (last?.value == null) return undefined;
  const convention = CONVENTIONS.find(({ topic }) => topic === last.key)!;
  const find = (name: string | undefined) => headers.findLast(({ key }) => key === name);
  return {
    topic: utf8.decode(last.value),
    partition: partitionIn(find(convention.partition)?.value, convention),
    cause: [convention.exception, convention.message].flatMap((name) => find(name) ?? []),
  };
}

/** Summarizes the texts of `Origin.cause`. It leaves out numbers and IDs, so that failures of one kind are equal. */
export const reasonOf = (cause: readonly string[]): string =>
  cause
    .map((text) => text.slice(0, 2 * MAX_REASON_LENGTH).split('\n', 1)[0]!)
    .map((line) => line.replace(/^([a-z]\w*\.)+(?=[A-Z][\w$]*$)/, ''))
    .join(': ')
    .replace(/\b[\da-f-]*\d[\da-f-]*\b/gi, '#')
    .slice(0, MAX_REASON_LENGTH)
    .toWellFormed();

/** Whether the DLQ has only a part of the original record. A copy of it would be a tombstone. */
export const isIncomplete = (headers: readonly Header[]): boolean => headers.some(({ key }) => key === OMITTED);

interface Content {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly Header[];
}

/** Whether this is a share group's dead letter that only points to its original. */
export const lacksCopy = ({ key, value, headers }: Content): boolean =>
  key === null && value === null && headers.some((header) => header.key === `${SHARE_PREFIX}topic`);

/** Where a share group has failed, and why. */
export interface ShareFailure {
  readonly group: string;
  readonly topic: string;
  readonly partition: string;
  readonly offset: string;
  readonly deliveryCount: string | undefined;
  readonly message: string | undefined;
}

/** Reads the headers of a share group's dead letter. `textOf` returns the value of a header. */
export function shareFailureOf(textOf: (name: string) => string | undefined): ShareFailure | undefined {
  const names = ['group', 'topic', 'partition', 'offset', 'delivery.count', 'message'];
  const [group, topic, partition = '', offset = '', deliveryCount, message] = names.map((name) =>
    textOf(SHARE_PREFIX + name),
  );
  if (!group || !topic || !/^\d+$/.test(partition) || !/^\d+$/.test(offset)) return undefined;
  return { group, topic, partition, offset, deliveryCount, message };
}

/** Returns a DLQ record's original headers, without those that describe the failure. */
export const originalHeaders = (headers: readonly Header[]): Header[] =>
  headers.filter(({ key }) => !CONVENTIONS.some(({ names }) => names.test(key)));
