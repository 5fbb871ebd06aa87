/**
 * The topologies that tests and the benchmark run in processes. StreamsMember.java has the same ones, except `lookup`.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { json, text } from '@skarab/client';
import { long, Topology, topic } from '@skarab/streams';

export interface Person {
  readonly id: number;
  readonly name: string;
  readonly email: string;
  readonly creditCard: string;
  readonly city: string;
  readonly state: string;
  readonly dateTime: number;
  readonly extra: string;
}

export interface Auction {
  readonly id: number;
  readonly itemName: string;
  readonly description: string;
  readonly initialBid: number;
  readonly reserve: number;
  readonly dateTime: number;
  readonly expires: number;
  readonly seller: number;
  readonly category: number;
  readonly extra: string;
}

export interface Bid {
  readonly auction: number;
  readonly bidder: number;
  readonly price: number;
  readonly dateTime: number;
  readonly extra: string;
}

/** So many that the commit metadata has its compact form. */
export const CARD_WINDOWS = 40;

const texts = (name: string) => topic(name, { key: text, value: text });
const numbers = (name: string) => topic(name, { key: text, value: long });
const objects = <T>(name: string) => topic(name, { key: text, value: json<T>() });
const bidsOf = (app: Topology, input: string) => app.stream(objects<Bid>(`${input}-bids`));

const TOPOLOGIES: Record<string, (app: Topology, input: string, output: string) => unknown> = {
  map: (app, input, output) =>
    app
      .stream(texts(input))
      .mapValues((value) => value.toUpperCase())
      .to(texts(output)),
  count: (app, input, output) => app.stream(texts(input)).groupByKey().count({ name: 'counts' }).to(numbers(output)),
  table: (app, input) => app.table(texts(input), { name: 'values' }),
  lookup: (app, input, output) =>
    app
      .stream(texts(`${input}-lookups`))
      .join(app.table(texts(input), { name: 'values' }), (_, value) => value)
      .to(texts(output)),
  slow: (app, input, output) =>
    app
      .stream(texts(input))
      .mapAsync((value) => sleep(10, value), { concurrency: 64 })
      .to(texts(output)),
  'long-tail'(app, input, output) {
    let calls = 0;
    app
      .stream(texts(input))
      .mapAsync((value) => sleep(++calls % 1000 === 0 ? 1000 : 20, value), { concurrency: 64 })
      .to(texts(output));
  },
  q0: (app, input, output) => bidsOf(app, input).to(objects<Bid>(output)),
  q3(app, input, output) {
    const states = new Set(['OR', 'ID', 'CA']);
    const sellers = app.table(objects<Person>(`${input}-persons`), { name: 'persons' });
    app
      .stream(objects<Auction>(`${input}-auctions`))
      .filter(({ category }) => category === 10)
      .selectKey(({ seller }) => String(seller))
      .join(sellers, ({ id }, { name, city, state }) => ({ name, city, state, auction: id }), {
        name: 'sellers',
        key: text,
      })
      .filter(({ state }) => states.has(state))
      .to(objects<object>(output));
  },
  q5(app, input, output) {
    const items = objects<{ auction: string; bids: number }>(output);
    bidsOf(app, input)
      .groupByKey()
      .windowedBy({ size: '10s', advance: '2s' })
      .count({ name: 'bids' })
      .toStream()
      .map((bids, { key, start }) => ({ key: String(start), value: { auction: key, bids: bids! } }))
      .groupByKey({ name: 'windows', key: text, value: items.value })
      .reduce((a, b) => (b.bids > a.bids ? b : a), { name: 'hottest' })
      .to(items);
  },
  q7: (app, input, output) =>
    bidsOf(app, input)
      .groupBy(() => 'all', { name: 'all', key: text })
      .windowedBy({ size: '10s', grace: '1m' })
      .reduce((a, b) => (b.price > a.price ? b : a), { name: 'highest' })
      .toStream()
      .selectKey((_, { start }) => String(start))
      .to(objects<Bid>(output)),
  q11: (app, input, output) =>
    bidsOf(app, input)
      .groupBy(({ bidder }) => String(bidder), { name: 'bidders', key: text })
      .windowedBy({ gap: '10s', grace: '1m' })
      .count({ name: 'sessions' })
      .toStream()
      .selectKey((_, { key, start, end }) => `${key}@${start}-${end}`)
      .to(numbers(output)),
  cards(app, input, output) {
    const payments = app.stream(texts(input));
    const groups = payments.groupByKey();
    for (let index = 0; index < CARD_WINDOWS; index++)
      groups
        .windowedBy({ size: '1s' })
        .count({ name: `payments-of-a-card-in-a-window-${index}`, emit: 'final', retention: '1h' })
        .toStream()
        .selectKey((_, { start }) => `${index}@${start}`)
        .to(numbers(output));

    groups.windowedBy({ gap: '1s' }).count({ name: 'visits' });
    payments.leftJoin(app.stream(texts(`${input}-refunds`)), String, { name: 'refunded', within: '1s' });
    const limits = app.table(texts(`${input}-limits`), { name: 'limits', history: '1h', timestamp: (_, __, at) => at });
    payments.join(limits, String, { name: 'limited', grace: '1s' });
  },
  shop(app, input, output) {
    const customers = app.table(texts(`${input}-customers`), { name: 'customers' });
    const orders = app.table(texts(`${input}-orders`), { name: 'orders' });
    orders
      .leftJoin(customers, (order, name) => `${order}:${name}`, {
        name: 'invoices',
        foreignKey: (order) => order.split(':')[0],
      })
      .to(texts(`${output}-invoices`));
    const open = orders
      .groupBy((order, id) => ({ key: order.split(':')[0]!, value: id }), { name: 'buyers', key: text, value: text })
      .count({ name: 'open' });
    open.to(numbers(`${output}-open`));
    const clicks = app.stream(texts(`${input}-clicks`));
    // This lookup makes us sort the topic before the count, and keep its replaced values.
    clicks.selectKey((page) => page).leftJoin(open, (page) => page, { name: 'visits', key: text });
    clicks
      .groupBy((page) => page, { name: 'pages', key: text })
      .windowedBy({ size: '7s', grace: '10s' })
      .count({ name: 'views' })
      .suppress({ name: 'final', until: 'window-closes' })
      .toStream()
      .selectKey((_, { key, start }) => `${key}@${start}`)
      .to(numbers(`${output}-views`));
  },
};

export function topologyNamed(name: string, input: string, output: string): Topology {
  const app = new Topology();
  TOPOLOGIES[name]!(app, input, output);
  return app;
}
