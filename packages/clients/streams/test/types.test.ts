/** Ordinary TypeScript that must compile. `npm run check:types` is the larger part of this test. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { json, type Serde, text } from '@skarab/client';
import type { ProtobufSerde } from '@skarab/serde';
import {
  long,
  nullable,
  type Stream,
  type Table,
  TestDriver,
  Topology,
  topic,
  type Windowed,
  windowed,
} from '../src/index.ts';

type State = 'open' | 'paid';
type CustomerId = string & { readonly brand: 'customer' };
type ProductId = string & { readonly brand: 'product' };
interface Order {
  state: State;
  customer: CustomerId;
  priority: 1 | 2;
}
const orders = topic('orders', { key: text, value: json<Order>() });
const labels = topic('labels', { key: text, value: text });

function unionsAndBrands(app: Topology, products: Table<ProductId, string>, states: Table<State, string>): void {
  const [stream, table] = [app.stream(orders), app.table(labels)];
  const byState = stream.selectKey((order) => order.state);
  const byCustomer = stream.selectKey((order) => order.customer);
  stream.groupBy((order) => order.customer, { key: text }).count() satisfies Table<CustomerId, number>;
  stream.groupBy((order) => order.priority, { key: long });
  byState.repartition({ key: text }).toTable({ key: text });
  byState
    .groupByKey({ key: text })
    .windowedBy({ size: '1m' })
    .count()
    .to(topic('t', { key: windowed(text, '1m'), value: long }));
  stream.toTable().groupBy((order) => ({ key: order.state, value: order.priority }), { key: text, value: long });
  table.mapValues((label): State => (label === '' ? 'open' : 'paid'), { value: text });

  byState.join(table, (_, label) => label) satisfies Stream<State, string>;
  byCustomer.leftJoin(table, (_, label) => label);
  stream.join(states, (_, label) => label);
  byState.join(stream, (order) => order, { within: 1, key: text });
  byState.outerJoin(app.stream(topic('t', { key: nullable(text), value: text })), () => 1, { within: 1 });
  byState.merge(stream);
  states.join(table, (a, b) => a + b);
  states.outerJoin(table, () => 1);
  app
    .cogroup({ value: long, initial: () => 0 })
    .add(stream.groupByKey(), (sum) => sum)
    .add(byState.groupByKey(), (sum) => sum);

  // @ts-expect-error: a customer is no product.
  byCustomer.join(products, () => 1);
  // @ts-expect-error: the serde cannot write every state.
  byState.repartition({ key: json<'open'>() });
  // @ts-expect-error: the serde may lose the other fields.
  stream.repartition({ value: json<{ state: State }>() });
  // @ts-expect-error: only mapAsync waits.
  stream.join(table, async () => 1);
  // @ts-expect-error: only mapAsync waits.
  stream.mapValues((order) => (order.priority === 1 ? 1 : Promise.resolve(1)));
  stream.mapValues((order) => JSON.parse(order.state));
}

function helpers<K, V, R, S extends string>(
  stream: Stream<K, V>,
  table: Table<K, V>,
  change: (value: V) => R,
  name: (value: V) => S,
  serdes: { key: Serde<K>; value: Serde<R> },
  byText: Table<string, number>,
): void {
  stream.mapValues(change).repartition(serdes) satisfies Stream<K, R>;
  stream.mapValues((value) => change(value)).to(topic('t', serdes));
  stream.selectKey(change).peek(change).forEach(change);
  stream.groupBy(change, { key: serdes.value }).count();
  stream.groupBy(name, { key: text }).count();
  stream.selectKey(name).join(byText, change);
  stream.join(table, (_, other) => change(other)) satisfies Stream<NonNullable<K>, R>;
  stream.split({ some: (value) => value !== null }).otherwise satisfies Stream<K, V>;
  stream.split({ some: (value) => change(value) === 1 }).some satisfies Stream<K, V>;
  table.mapValues(change, { value: serdes.value });
  table.join(table, change);
}

function narrowing(app: Topology, driver: TestDriver, proto: ProtobufSerde<{ id?: string }, { id: string }>): void {
  const mixed = app.stream(topic('t', { value: json<{ kind: 'a'; a: 1 } | { kind: 'b'; b: 1 }>() }));
  mixed.split({ first: (value) => value.kind === 'a' }).first.mapValues(({ a }) => a);

  const messages = topic('messages', { key: text, value: proto });
  app
    .stream(messages)
    .mapValues(({ id }) => id.length)
    .mapValues(() => ({}))
    .to(messages);
  void driver.send(messages, { value: {} });
}

function finalResults(app: Topology, emit: 'updates' | 'final'): void {
  const windows = app.stream(labels).groupByKey().windowedBy({ size: '1m' });
  const sum = { value: long, initial: () => 0 };
  windows.count({ emit: 'final' }).toStream() satisfies Stream<Windowed<string>, number>;
  windows.reduce((a, b) => a + b, { emit: 'final' }).toStream() satisfies Stream<Windowed<string>, string>;
  windows.aggregate({ ...sum, add: (total) => total + 1, emit: 'final' }).toStream() satisfies Stream<
    Windowed<string>,
    number
  >;
  windows.count().suppress({ until: 'window-closes' }).toStream() satisfies Stream<Windowed<string>, number>;
  windows.count({ emit: 'final' }) satisfies Table<Windowed<string>, number>;
  windows.count({ emit: 'final' }).join(windows.count(), (a, b) => a / b);

  // @ts-expect-error: an update may be a tombstone.
  windows.count().toStream() satisfies Stream<Windowed<string>, number>;
  // @ts-expect-error: these may be updates.
  windows.count({ emit }).toStream() satisfies Stream<Windowed<string>, number>;
  // @ts-expect-error: these are updates.
  windows.count().suppress({ until: '1s' }).toStream() satisfies Stream<Windowed<string>, number>;
}
void [unionsAndBrands, helpers, narrowing, finalResults];

test('groups by a union of strings with the serde text', async () => {
  const app = new Topology();
  const { store } = app
    .stream(orders)
    .groupBy((order) => order.state, { key: text })
    .count({ name: 'by-state' });
  await using driver = new TestDriver(app);
  await driver.send(orders, { key: 'k', value: { state: 'paid', customer: 'c' as CustomerId, priority: 1 } });
  assert.equal(driver.query(store).get('paid'), 1);
});
