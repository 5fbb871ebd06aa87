/** The variables that the `@example` blocks of the DSL may use without declaring them. */
import { json, type Kafka, text } from '@skarab/client';
import { long, startStreams, Topology, topic } from '../src/index.ts';

export interface Order {
  customerId: string;
  productId: string;
  cents: number;
  tags: string[];
  placedAtMs: number;
}

export interface Customer {
  name: string;
  country: string;
  email?: string;
}

export interface Product {
  title: string;
}

/**
 * Returns a new topology with some sources. Their topics have a prefix, so that an example may declare `orders` itself.
 */
export function createFixtures() {
  const app = new Topology();
  const topicOf = <Value>(name: string) => topic(`fixture-${name}`, { key: text, value: json<Value>() });

  return {
    json,
    long,
    startStreams,
    text,
    Topology,
    topic,
    app,
    kafka: undefined as unknown as Kafka,
    console: { log: (..._values: unknown[]): void => {} },
    ordersCopyTopic: topicOf<Order>('orders-copy'),
    lines: app.stream(topicOf<string>('lines')),
    orders: app.stream(topicOf<Order>('orders')),
    payments: app.stream(topicOf<{ cents: number }>('payments')),
    customers: app.table(topicOf<Customer>('customers')),
    openOrders: app.table(topicOf<Order>('open-orders')),
    balances: app.table(topicOf<number>('balances')),
    products: app.globalTable(topicOf<Product>('products')),
  };
}
