/** The topologies of Topologies.java in our DSL. */
import { text } from '@skarab/client';
import {
  type Aggregator,
  nullable,
  type Stream,
  sessionWindowed,
  type Table,
  type Topology,
  topic,
  type Windowed,
  type Windows,
  windowed,
} from '../../src/index.ts';

type Text = string | null;
const serdes = { key: nullable(text), value: nullable(text) };
export const inputs = { a: topic('a', serdes), b: topic('b', serdes) };
const other = topic('other', serdes);
const key = text;
const value = text;

const tail = (long: string) => long.slice(-12);
const first = (word: Text) => word?.[0] ?? null;
const foreign = (word: string) => (word.startsWith('e') ? null : word[0]!);
const pair = (left: Text, right: Text) => `${left}+${right}`;
const concat: Aggregator<unknown, Text, string> = (sum, word) => tail(`${sum}${word}`);
const subtract: Aggregator<unknown, Text, string> = (sum, word) => tail(`${sum}-${word}`);
const appended = { name: 's', value, initial: () => '', add: concat };
const printed = (result: unknown) => (result === null ? null : String(result));

const a = (app: Topology) => app.stream(inputs.a);
const b = (app: Topology) => app.stream(inputs.b);
const grouped = (app: Topology) => a(app).groupByKey();
const table = (app: Topology, name: 'a' | 'b') => app.table(inputs[name]);
const versioned = (app: Topology, name: 'a' | 'b') =>
  app.table(inputs[name], { name: `${name}-versions`, history: 40 });
const regrouped = (source: Table<string, string>) =>
  source.groupBy((word, id) => ({ key: foreign(word), value: id + word }), { name: 'groups', key, value });

function out<K extends Text, V>(result: Stream<K, V> | Table<K, V>): void {
  const stream = ('toStream' in result ? result.toStream() : result) as unknown as Stream<Text, unknown>;
  stream.mapValues(printed).to(topic('out', serdes));
}

function windows<V>(result: Table<Windowed<string>, V>, size?: number): void {
  const keys = size === undefined ? sessionWindowed(text) : windowed(text, size);
  result
    .toStream()
    .mapValues(printed)
    .to(topic('out', { key: keys, value }));
}

function cogrouped(app: Topology, options: { windows?: Windows; retention?: '1d'; merge?: typeof concat }): unknown {
  const [left, right] = [grouped(app), b(app).groupByKey()];
  return app
    .cogroup<string>({ name: 's', value, initial: () => '', ...(options as object) })
    .add(left, concat)
    .add(right, (sum, word) => tail(`${sum}/${word}`))
    .toTable();
}

const hopping = { size: 16, advance: 7, grace: 10 };
/** With its default retention, Java loses final results. */
const final = { name: 'n', emit: 'final', retention: '1d' } as const;
const closes = { name: 'final', until: 'window-closes' } as const;
type WindowedText = Table<Windowed<string>, string>;

/**
 * Without a cache, Java passes on the initial value of an aggregate as if it had been its old value. We do not, so
 * these are compared with a cache.
 */
export const NEED_CACHE = ['suppressed windows', 'suppressed sessions', 'regrouped aggregate'];

export const TOPOLOGIES: Readonly<Record<string, (app: Topology) => void>> = {
  filters: (app) =>
    out(
      a(app)
        .filter((word) => word !== null)
        .filterNot((word) => word.startsWith('a'))
        .peek(() => undefined),
    ),
  map: (app) =>
    out(
      a(app)
        .map((word, id) => ({ key: word, value: id }))
        .selectKey((_, id) => first(id)),
    ),
  flatMap: (app) =>
    out(
      a(app)
        .flatMapValues((word) => [word, first(word)])
        .flatMap((word, id) => [
          { key: id, value: word },
          { key: word, value: id },
        ]),
    ),
  'split and merge': (app) => {
    const { empty, first, otherwise } = a(app).split(
      { empty: (word) => word === null, first: (_, id) => id === 'a' },
      { name: 'by-' },
    );
    empty.to(other);
    out(first.merge(otherwise.mapValues((word) => `${word}!`)).merge(b(app)));
  },
  repartition: (app) =>
    out(
      a(app)
        .selectKey((word) => word)
        .repartition({ name: 'again', key }),
    ),
  'timestamps from values': (app) =>
    out(
      app
        .stream(inputs.a, { timestamp: (word, _, time) => (word === null ? -1 : time + word.length) })
        .groupByKey()
        .count({ name: 'n' }),
    ),

  count: (app) => out(grouped(app).count({ name: 'n' })),
  'count with generated names': (app) => out(a(app).groupBy(first, { key }).count()),
  reduce: (app) => out(grouped(app).reduce(concat)),
  'aggregate that deletes': (app) =>
    out(grouped(app).aggregate({ ...appended, add: (sum, word) => (word.startsWith('e') ? null : tail(sum + word)) })),
  'two aggregations of one grouping': (app) => {
    const letters = a(app).groupBy(first, { name: 'letters', key });
    out(letters.count({ name: 'n' }));
    letters.reduce(concat, { name: 's' }).to(other);
  },
  cogroup: (app) => out(cogrouped(app, {}) as Table<string, string>),
  'cogroup in windows': (app) =>
    windows(cogrouped(app, { windows: { size: 20, grace: 10 }, retention: '1d' }) as WindowedText, 20),
  'cogroup in sessions': (app) =>
    windows(cogrouped(app, { windows: { gap: 12, grace: 10 }, retention: '1d', merge: concat }) as WindowedText),

  tumbling: (app) => windows(grouped(app).windowedBy({ size: 20 }).count({ name: 'n' }), 20),
  'tumbling with grace': (app) =>
    windows(a(app).groupBy(first, { key }).windowedBy({ size: 20, grace: 15 }).reduce(concat), 20),
  hopping: (app) => windows(grouped(app).windowedBy(hopping).aggregate(appended), 16),
  sliding: (app) => windows(grouped(app).windowedBy({ sliding: 20 }).aggregate(appended), 20),
  'sliding with grace': (app) => windows(grouped(app).windowedBy({ sliding: 20, grace: 30 }).count({ name: 'n' }), 20),
  sessions: (app) => windows(grouped(app).windowedBy({ gap: 12 }).count({ name: 'n' })),
  'sessions with grace': (app) =>
    windows(
      grouped(app)
        .windowedBy({ gap: 12, grace: 25 })
        .aggregate({ ...appended, merge: (x, y) => tail(x + y) }),
    ),
  'final tumbling': (app) => windows(grouped(app).windowedBy({ size: 20, grace: 5 }).count(final), 20),
  'final hopping': (app) => windows(grouped(app).windowedBy(hopping).count(final), 16),
  'final sliding': (app) => windows(grouped(app).windowedBy({ sliding: 20, grace: 5 }).count(final), 20),
  'final sessions': (app) => windows(grouped(app).windowedBy({ gap: 12, grace: 5 }).count(final)),
  'suppressed windows': (app) =>
    windows(grouped(app).windowedBy({ size: 20, grace: 5 }).count({ name: 'n' }).suppress(closes), 20),
  'suppressed sessions': (app) =>
    windows(grouped(app).windowedBy({ gap: 12, grace: 5 }).count({ name: 'n', retention: '1d' }).suppress(closes)),
  'suppressed table': (app) => out(table(app, 'a').suppress({ until: 25 })),
  'suppressed table with a limit': (app) => out(table(app, 'a').suppress({ name: 'few', until: 40, maxKeys: 2 })),

  'table filter': (app) =>
    out(
      table(app, 'a')
        .filter((word) => !word.startsWith('a'))
        .mapValues(foreign),
    ),
  'stored table filter': (app) =>
    out(
      app
        .table(inputs.a, { name: 't' })
        .filterNot((word) => word.startsWith('a'), { name: 'f' })
        .mapValues(foreign, { name: 'm', value }),
    ),
  toTable: (app) => out(a(app).selectKey(first).toTable({ name: 't', key })),
  'regrouped count': (app) => out(regrouped(table(app, 'a')).count({ name: 'n' })),
  'regrouped reduce': (app) =>
    out(regrouped(table(app, 'a').filter((word) => !word.startsWith('b'))).reduce({ add: concat, subtract })),
  'regrouped versions': (app) => out(regrouped(versioned(app, 'a')).aggregate({ ...appended, subtract })),
  'regrouped aggregate': (app) => out(regrouped(grouped(app).aggregate(appended)).count({ name: 'n' })),
  'table join': (app) => out(table(app, 'a').join(table(app, 'b'), pair)),
  'table left join': (app) =>
    out(
      table(app, 'a').leftJoin(
        table(app, 'b').filter((word) => !word.startsWith('a')),
        pair,
        { name: 'j', value },
      ),
    ),
  'table outer join': (app) => out(regrouped(table(app, 'a').outerJoin(table(app, 'b'), pair)).count({ name: 'n' })),
  'versioned table join': (app) => out(versioned(app, 'a').leftJoin(versioned(app, 'b'), pair)),
  'foreign key join': (app) => out(table(app, 'a').join(table(app, 'b'), pair, { name: 'fk', foreignKey: foreign })),
  'foreign key left join': (app) =>
    out(table(app, 'a').leftJoin(table(app, 'b'), pair, { foreignKey: foreign, store: 'j', value })),

  'stream join': (app) => out(a(app).join(b(app), pair, { name: 'j', within: 15, grace: 10 })),
  'stream left join': (app) => out(a(app).leftJoin(b(app), pair, { name: 'j', within: 10, grace: 5 })),
  'stream outer join': (app) => out(a(app).outerJoin(b(app), pair, { within: 8 })),
  'outer join with later partners': (app) =>
    out(a(app).outerJoin(b(app), pair, { name: 'j', within: { before: 0, after: 20 }, grace: 5 })),
  'outer join with earlier partners': (app) =>
    out(a(app).outerJoin(b(app), pair, { name: 'j', within: { before: 20, after: 0 }, grace: 5 })),
  'left join of a new key': (app) => out(a(app).selectKey(first).leftJoin(b(app), pair, { within: 10, grace: 5 })),
  'self join': (app) => {
    const both = a(app);
    out(both.join(both, pair, { name: 'j', within: 10 }));
  },
  lookup: (app) => out(a(app).join(table(app, 'b'), pair)),
  'left lookup of a new key': (app) =>
    out(
      a(app)
        .selectKey(first)
        .leftJoin(
          table(app, 'b').mapValues((word) => `${word}!`),
          pair,
          { name: 'j' },
        ),
    ),
  'lookup of versions': (app) => out(a(app).leftJoin(versioned(app, 'b'), pair)),
  'lookup with grace': (app) => out(a(app).join(versioned(app, 'b'), pair, { name: 'j', grace: 15 })),
  'global join': (app) => out(a(app).join(app.globalTable(inputs.b), pair, { foreignKey: first })),
  'global left join': (app) => out(a(app).leftJoin(app.globalTable(inputs.b), pair, { foreignKey: (_, id) => id })),
  'processor with a timer': (app) => {
    const last = app.store('last', { key, value });
    const results = a(app).process(
      { last },
      function* (word, { key: id, last }) {
        if (id === null) return;
        yield { key: id, value: last.get(id) ?? null };
        if (word === null) last.delete(id);
        else last.set(id, word);
      },
      {
        timers: [
          {
            every: 30,
            by: 'stream-time',
            run: ({ last }) => [...last.entries()].map(([key, value]) => ({ key, value })),
          },
        ],
      },
    );
    out(results);
  },
};
