import assert from 'node:assert/strict';
import { test } from 'node:test';
import { json, text } from '@skarab/client';
import { long, nullable, type Stream, Topology, topic, windowed } from '../src/index.ts';

interface Order {
  customer: string;
  cents: number;
}
const orders = topic('orders', { key: text, value: json<Order>() });
const names = topic('names', { key: text, value: text });
const byNumber = topic('by-number', { key: long, value: text });
const sums = topic('sums', { key: text, value: long });

/** `npm run check:types` is the test: it fails for each of these lines that compiles. */
function mistakes(app: Topology, stream: Stream<string, Order>): void {
  const grouped = stream.groupByKey();
  // @ts-expect-error: the values are orders.
  stream.to(sums);

  // @ts-expect-error: some values are no numbers.
  stream.mapValues((order) => order.cents || order.customer).to(sums);
  // @ts-expect-error: the keys are text.
  stream.mapValues((order) => order.customer).to(byNumber);

  // @ts-expect-error: the keys have windows.
  grouped.windowedBy({ size: '1m' }).count().to(sums);
  // @ts-expect-error: the keys have no windows.
  grouped.count().to({ ...sums, key: windowed(text, '1m') });

  // @ts-expect-error: the new key is a number.
  stream.groupBy((order) => order.cents, { key: text });
  // @ts-expect-error: a new key needs its serde.
  stream.groupBy((order) => order.cents, {});

  // @ts-expect-error: the values are orders.
  stream.repartition({ value: long });
  // @ts-expect-error: the aggregate is a number.
  grouped.aggregate({ value: long, initial: () => 0, add: (_, order) => order.customer });

  // @ts-expect-error: sessions need merge.
  grouped.windowedBy({ gap: '1m' }).aggregate({ value: long, initial: () => 0, add: (sum) => sum });
  // @ts-expect-error: only windows have final results.
  grouped.count({ emit: 'final' });

  // @ts-expect-error: only windows close.
  grouped.count().suppress({ until: 'window-closes' });
  // @ts-expect-error: that is no duration.
  grouped.windowedBy({ size: '1 minute' });

  // @ts-expect-error: only mapAsync waits.
  stream.mapValues(async (order) => order);
  // @ts-expect-error: only mapAsync waits.
  stream.forEach(async () => undefined);

  // @ts-expect-error: the keys differ.
  stream.join(app.table(byNumber), () => 1);
  // @ts-expect-error: the keys differ.
  stream.join(app.stream(byNumber), () => 1, { within: 1 });

  // @ts-expect-error: the keys differ.
  app.table(orders).join(app.table(byNumber), () => 1);
  // @ts-expect-error: the foreign key must be a number.
  app.table(orders).join(app.table(byNumber), () => 1, { foreignKey: (order: Order) => order.customer });

  // @ts-expect-error: the foreign key must be a number.
  stream.join(app.globalTable(byNumber), () => 1, { foreignKey: (order: Order) => order.customer });
  // @ts-expect-error: the partner may be null.
  stream.leftJoin(app.table(names), (_, name) => name.length);

  // @ts-expect-error: the topic declares nulls.
  app.stream(topic('t', { value: nullable(text) })).mapValues((value) => value.length);
  // @ts-expect-error: the store has numbers.
  stream.process({ own: app.store('own', sums) }, (order, { own }) => own.set('k', order));
}
void mistakes;

test('says what to change in a topology that cannot be built', () => {
  const cases: [RegExp, (app: Topology) => unknown][] = [
    [/count keeps records .* pass \{ name/, (app) => app.stream(orders).groupByKey().count()],
    [/needs their serde: pass \{ value/, (app) => app.stream(orders).mapValues(String).repartition({ name: 'r' })],
    [/write json\(\) with its parentheses/, (app) => app.stream(topic('t', { value: json as never }))],
    [
      /no option graze; did you mean grace\?/,
      (app) =>
        app
          .stream(orders)
          .groupByKey()
          .windowedBy({ size: 1, graze: 1 } as never)
          .count({ name: 'n' }),
    ],
    [
      /size must be whole milliseconds/,
      (app) => app.stream(orders).groupByKey().windowedBy({ size: 1.5 }).count({ name: 'n' }),
    ],
    [/only mapAsync takes an async function/, (app) => app.stream(orders).filter((async () => true) as never)],
    [/orders is read twice/, (app) => [app.stream(orders), app.table(orders)]],
    [/give that a history/, (app) => app.stream(orders).join(app.table(names), () => 1, { name: 'j', grace: 1 })],
    [
      /two stores or repartition topics have the name n/,
      (app) => [orders, sums].map((each) => app.table(each as typeof sums, { name: 'n' })),
    ],
    [/connects two topologies/, (app) => app.stream(names).merge(new Topology().stream(names))],
    [/pass topic\('out', \{ key, value \}\)/, (app) => app.stream(orders).to('out' as never)],
    [/the topology is empty/, () => undefined],
  ];

  for (const [message, build] of cases) {
    const app = new Topology();
    assert.throws(() => [build(app), app.plan('app')], { code: 'TOPOLOGY', message });
  }
});

function shop(hasExtraStep: boolean): Topology {
  const app = new Topology();
  const source = app.stream(orders);
  const byCustomer = (hasExtraStep ? source.peek(() => 1) : source).selectKey((order) => order.customer);
  const named = byCustomer.join(app.table(names, { history: '1h' }), (order) => order.cents, { name: 'named' });
  named
    .groupByKey({ value: long })
    .windowedBy({ size: '1m', grace: '1s' })
    .count({ name: 'n', changelog: { 'segment.ms': '1000' } });
  named.join(app.stream(sums), () => 1, { name: 'j', within: '1s', value: long });
  return app;
}

test("plans topics with Java's names and settings, which an added operation does not change", () => {
  for (const hasExtraStep of [false, true]) {
    const [first, second] = shop(hasExtraStep).plan('app').subtopologies;
    assert.deepEqual([first?.sourceTopics, first?.repartitionSinks], [['orders'], ['app-named-repartition']]);
    assert.deepEqual(second?.copartitionGroups, [['app-named-repartition', 'names', 'sums']]);

    const topics = [
      ...second!.repartitionSources.map(({ name, configs }) => [name, configs] as const),
      ...second!.stores.map((store) => [store.changelog, store.changelogConfigs] as const),
    ];

    assert.deepEqual(
      topics.map(
        ([name, configs]) =>
          `${name} ${Object.entries(configs!)
            .map((entry) => entry.join('='))
            .join(' ')
            .replace('message.timestamp.type=CreateTime', '+')}`,
      ),
      [
        'app-named-repartition + cleanup.policy=delete retention.ms=-1 segment.bytes=52428800',
        'app-names-table-changelog + cleanup.policy=compact min.compaction.lag.ms=90000000',
        'app-n-changelog + cleanup.policy=compact,delete retention.ms=86461000 segment.ms=1000',
        'app-j-this-join-store-changelog + cleanup.policy=delete retention.ms=86402000',
        'app-j-other-join-store-changelog + cleanup.policy=delete retention.ms=86402000',
      ],
    );
  }
});

test('draws processors, topics and stores for Mermaid', () => {
  const app = new Topology();
  app
    .stream(names, { name: 'in' })
    .toTable({ name: 't' })
    .toStream({ name: 'all' })
    .to({ ...names, name: 'copy' }, { name: 'out' });
  assert.equal(
    app.describe('mermaid').replaceAll(/\n */g, '; '),
    'flowchart TD; subgraph s0 ["Sub-topology 0"]; n0("in"); n1("t"); n2("all"); n3("out"); end; x0[/"names"/]; x1[("t")]; x2[/"copy"/]; ' +
      'x0 --> n0; n0 --> n1; n1 -.- x1; n1 --> n2; n2 --> n3; n3 --> x2; ',
  );
});

test("with Java's names, two joins of a stream share a topic, and toTable can name only its store", () => {
  const app = new Topology({ names: 'java' });
  const byCustomer = app.stream(orders).selectKey((order) => order.customer);
  byCustomer.join(app.table(names), () => 1);
  byCustomer.leftJoin(app.table(sums), () => 1);
  byCustomer.toTable({ store: 'latest', key: text });
  const { subtopologies } = app.plan('app');
  assert.deepEqual(subtopologies[0]!.repartitionSinks, [
    'app-KSTREAM-KEY-SELECT-0000000001-repartition',
    'app-KSTREAM-TOTABLE-0000000016-repartition',
  ]);
  assert.equal(subtopologies.at(-1)!.stores[0]!.changelog, 'app-latest-changelog');
});
