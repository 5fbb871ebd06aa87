/**
 * The sample shop of `skarab dev --demo`. It uses the published libraries, as any application would. One of its
 * consumer groups lags, and it has a DLQ. If Connect runs, a connector sends the orders to a warehouse.
 */
import { type Logger, sleep, systemClock } from '@skarab/base';
import { json, Kafka, type Producer, text } from '@skarab/client';
import { avro, SchemaRegistry } from '@skarab/serde';
import { long, startStreams, Topology, topic } from '@skarab/streams';
import { connectWarehouse } from './demo-warehouse.ts';

interface Order {
  readonly id: number;
  readonly customer: string;
  readonly product: string;
  readonly quantity: number;
  readonly cents: number;
}

const PRICES = Object.entries({ tea: 450, coffee: 790, mug: 1200, kettle: 3900, biscuits: 280, honey: 650 });
const NAMES = ['Ada', 'Bao', 'Chidi', 'Dara', 'Emil', 'Farah', 'Goran', 'Hana'];
const CITIES = ['Lisbon', 'Hanoi', 'Lagos', 'Oslo', 'Quito'];
const CUSTOMER_FIELDS = ['name', 'email', 'city'].map((name) => ({ name, type: 'string' }));
/** The demo starts with this much order history, so that one consumer group lags from the start. */
const PAST_MS = 600_000;
/** Limit the size of the topics, because the demo may run for days. */
const CONFIGS = { 'retention.bytes': 20_000_000, 'segment.bytes': 10_000_000 };

const DEAD_LETTERS = 'orders-dead-letters';
const orders = topic('orders', { key: text, value: json<Order>() });
const revenue = topic('revenue-by-product', { key: text, value: long });
const pick = <Item>(items: readonly Item[]): Item => items[Math.floor(Math.random() * items.length)]!;

function newOrder(id: number, timestamp: number) {
  const [product, price] = pick(PRICES);
  const quantity = pick([1, 1, 1, 2, 2, 5]);
  const value = { id, customer: pick(NAMES).toLowerCase(), product, quantity, cents: price * quantity };
  return { topic: orders, key: `order-${id}`, value, timestamp, headers: { source: pick(['web', 'web', 'app']) } };
}

/** Writes the customer records. If there is a schema registry, they use two versions of a schema. */
async function writeCustomers(kafka: Kafka, registryUrl: string | undefined): Promise<void> {
  const registry = registryUrl === undefined ? undefined : new SchemaRegistry({ url: registryUrl });
  const loyalty = { name: 'points', type: 'int', default: 0 };

  for (const fields of [CUSTOMER_FIELDS, [...CUSTOMER_FIELDS, loyalty]]) {
    const value = registry
      ? avro<object>({ registry, schema: { type: 'record', name: 'Customer', fields } })
      : json<object>();
    await using producer = kafka.producer({ value });

    const sends = NAMES.map((name, index) => {
      const key = name.toLowerCase();
      const customer = { name, email: `${key}@example.com`, city: CITIES[index % CITIES.length] };
      return producer.send({
        topic: 'customers',
        key,
        value: fields.includes(loyalty) ? { ...customer, points: 10 * index } : customer,
      });
    });
    await Promise.all(sends);
  }
}

async function writePast(producer: Producer): Promise<number> {
  const count = PAST_MS / 500;
  const nowMs = Date.now();
  const past = Array.from({ length: count }, (_, id) => newOrder(id, nowMs - PAST_MS + 500 * id));
  const failed = past.slice(0, 3).map(({ key, value, headers }) => ({
    topic: DEAD_LETTERS,
    key,
    value: JSON.stringify(value),
    headers: {
      ...headers,
      '__streams.errors.topic': 'orders',
      '__streams.errors.message': 'The warehouse did not respond',
    },
  }));
  await Promise.all([...past.map((order) => producer.send(order)), ...failed.map((record) => producer.send(record))]);
  return count;
}

async function sell(producer: Producer, firstId: number, signal: AbortSignal): Promise<void> {
  for (let id = firstId; !signal.aborted; id++) {
    await producer.send(newOrder(id, Date.now()));
    await sleep(systemClock, 150 + 100 * Math.sin(Date.now() / 10_000), signal);
  }
}

async function sumRevenue(kafka: Kafka, signal: AbortSignal): Promise<void> {
  const app = new Topology();
  app
    .stream(orders)
    .map((order) => ({ key: order.product, value: order.cents }))
    .groupByKey({ key: text, value: long })
    .reduce((sum, cents) => sum + cents, { name: 'sums' })
    .to(revenue);
  // Handle invalid records, because a user may produce a record that is not an order.
  const options = {
    applicationId: 'revenue',
    engine: 'memory',
    commitIntervalMs: 1000,
    deadLetters: DEAD_LETTERS,
    signal,
  } as const;
  await (await startStreams(kafka, app, options)).closed;
}

async function consume(kafka: Kafka, groupId: string, eachMs: number, signal: AbortSignal): Promise<void> {
  await using consumer = kafka.consumer({
    groupId,
    clientId: groupId,
    topics: orders.name,
    autoOffsetReset: 'earliest',
    autoCommitIntervalMs: 1000,
    signal,
  });
  for await (const _order of consumer) if (eachMs > 0) await sleep(systemClock, eachMs, signal);
}

async function sendEmails(kafka: Kafka, signal: AbortSignal): Promise<void> {
  await using consumer = kafka.shareConsumer({ groupId: 'emails', clientId: 'mailer', topics: orders.name, signal });
  await consumer.forEach(() => {});
}

/**
 * Starts the shop, and waits until its topics have records. Resolves with a function that stops the shop.
 *
 * @throws ClientError
 */
export async function startShop(
  bootstrapServers: string,
  { registryUrl, connectUrl }: { readonly registryUrl: string | undefined; readonly connectUrl: string | undefined },
  logger: Logger,
): Promise<() => Promise<void>> {
  const kafka = new Kafka({ bootstrapServers, clientId: 'shop' });
  await using admin = kafka.admin();
  await Promise.all([
    admin.ensureTopic({ name: orders.name, partitions: 3, configs: CONFIGS }),
    admin.ensureTopic({ name: DEAD_LETTERS, partitions: 1, configs: CONFIGS }),
    ...['customers', revenue.name].map((name) =>
      admin.ensureTopic({ name, partitions: 1, configs: { 'cleanup.policy': 'compact' } }),
    ),
  ]);

  const producer = kafka.producer();
  const [count] = await Promise.all([writePast(producer), writeCustomers(kafka, registryUrl)]);
  const stop = new AbortController();
  const { signal } = stop;

  const parts = [
    sell(producer, count, signal),
    sumRevenue(kafka, signal),
    consume(kafka, 'shipping', 0, signal),
    consume(kafka, 'invoicing', 400, signal),
    sendEmails(kafka, signal),
    ...(connectUrl === undefined ? [] : [connectWarehouse(connectUrl, orders.name, DEAD_LETTERS, signal)]),
  ].map((part) =>
    part.catch(
      (error: Error) => signal.aborted || logger.warn({ error: error.message }, 'A part of the demo has ended'),
    ),
  );

  return async () => {
    stop.abort();
    await Promise.all(parts);
    await producer.close();
  };
}
