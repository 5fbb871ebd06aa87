/** Reads the headers that frameworks add to a record when they send it to a dead letter queue (DLQ). */

/** The DLQ header conventions of Kafka Connect, Kafka Streams and Spring Kafka. */
const CONVENTIONS = [
  { prefix: '__connect.errors.', topic: '__connect.errors.topic' },
  { prefix: '__streams.errors.', topic: '__streams.errors.topic' },
  { prefix: 'kafka_dlt-', topic: 'kafka_dlt-original-topic' },
];

interface Header {
  readonly key: string;
  readonly value: { toString(): string } | null;
}

/** Returns the source topic that a DLQ record's headers name, or undefined if they name none. */
export const sourceOf = (headers: readonly Header[]): string | undefined =>
  headers.findLast(({ key }) => CONVENTIONS.some(({ topic }) => topic === key))?.value?.toString();

/** Returns a DLQ record's original headers, without those that describe the failure. */
export const originalHeaders = <Item extends Header>(headers: readonly Item[]): Item[] =>
  headers.filter(({ key }) => !CONVENTIONS.some(({ prefix }) => key.startsWith(prefix)));
