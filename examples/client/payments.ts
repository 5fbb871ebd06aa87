import { json, type Kafka, text } from '@skarab/client';

interface Order {
  readonly amount: number;
}

/** Requests a payment for each order, until `signal` aborts. */
export async function requestPayments(kafka: Kafka, signal: AbortSignal): Promise<void> {
  await using producer = kafka.producer({ value: json<{ euros: number }>() });
  await using consumer = kafka.consumer({
    groupId: 'payments',
    topics: 'orders',
    autoOffsetReset: 'earliest',
    signal,
    key: text,
    value: json<Order>(),
  });
  for await (const { key, value } of consumer)
    await producer.send({ topic: 'payments', key, value: { euros: 3 * (value?.amount ?? 0) } });
}
