import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Properties, validateConnector } from '@skarab/connector';
import { postgresSource } from '../src/source/postgres-source.ts';
import { captureWith, REQUIRED } from './tables.ts';

test("settings as users of Debezium write them are accepted, also those of former versions and of the JVM's tuning", () => {
  const found: Properties[] = [
    {
      'snapshot.mode': 'never',
      'database.server.name': 'old',
      'table.whitelist': 'public.events',
      'database.history.kafka.topic': 'h',
    },
    {
      'snapshot.mode': 'INITIAL',
      'snapshot.fetch.size': '10240',
      'poll.interval.ms': '500',
      'max.queue.size': '8192',
      'max.batch.size': '2048',
    },
    {
      'snapshot.max.threads': '4',
      'errors.max.retries': '-1',
      'include.schema.changes': 'false',
      'schema.refresh.mode': 'columns_diff',
    },
    {
      'table.include.list': '',
      'message.key.columns': '',
      'skipped.operations': '',
      'slot.stream.params': '',
      converters: '',
    },
    {
      'skipped.operations': 'u, d',
      'message.key.columns': 'inventory.customers:pk1,pk2;(.*).orders:pk3;',
      'signal.enabled.channels': 'source',
    },
    {
      'replica.identity.autoset.values': 'public.*:FULL, a.b:INDEX by_id',
      'database.sslfactory': 'org.postgresql.ssl.NonValidatingFactory',
    },
    {
      'column.mask.hash.v2.SHA-512/256.with.salt.a.b': '.*',
      'column.mask.hash.SHA3-256.with.salt.c': '.*',
      'column.mask.hash.SHA-1.with.salt.c': '.*',
    },
  ];

  for (const settings of found) captureWith(settings);
});

test('a bad setting is rejected with its name and what is allowed', async () => {
  const cases: [name: string, value: string, reason: RegExp][] = [
    ['plugin.name', 'decoderbufs', /Only pgoutput/],
    ['slot.name', 'My-Slot', /lowercase/],
    ['snapshot.mode', 'custom', /one of: initial, always/],
    ['table.include.list', 'a,(', /regular expressions/],
    ['skipped.operations', 'none,c', /c, u, d and t/],
    ['message.key.columns', 'public.t', /a colon/],
    ['slot.stream.params', 'streaming=on', /origin=none/],
    ['converters', 'isbn', /Java classes/],
    ['column.mask.with.many.chars', '.*', /column.mask.with.N.chars/],
  ];

  for (const [name, value, reason] of cases) {
    const problems = await validateConnector(postgresSource, { ...REQUIRED, [name]: value });
    assert.deepEqual(
      problems.map(({ setting }) => setting),
      [name],
    );
    assert.match(problems[0]!.message, reason);
  }

  const both = await validateConnector(postgresSource, {
    ...REQUIRED,
    'table.include.list': 'a',
    'table.exclude.list': 'b',
  });
  assert.match(both[0]!.message, /only one/);

  const hash = await validateConnector(postgresSource, {
    ...REQUIRED,
    'column.mask.hash.ROT13.with.salt.pepper': '.*',
  });
  assert.doesNotMatch(JSON.stringify([hash[0]!]), /pepper/);
});

test('patterns match whole names in any case, may contain commas, and never exclude the signal table', () => {
  const { filters } = captureWith({
    'table.include.list': 'public.A{1,2}, .*\\.b',
    'signal.data.collection': 'x.signals',
  });
  const ids = ['public.aa', 'public.aaa', 'x.b', 'x.bb', 'pg_catalog.b', 'x.signals'];
  assert.deepEqual(
    ids.filter((id) => filters.hasTable({ schema: id.split('.')[0]!, name: id.split('.')[1]! })),
    ['public.aa', 'x.b', 'x.signals'],
  );
});

test('topic names follow the strategy and the delimiter', () => {
  const topicWith = (settings: Properties): string =>
    captureWith(settings).filters.topicOf({ schema: 's', name: 'a_é' });
  assert.equal(topicWith({ 'topic.delimiter': '-' }), 'p-s-a__');
  assert.equal(
    topicWith({ 'topic.naming.strategy': 'io.debezium.schema.DefaultUnicodeTopicNamingStrategy' }),
    'p.a_u005f_u00e9',
  );
});
