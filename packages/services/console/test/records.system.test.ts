import assert from 'node:assert/strict';
import { test } from 'node:test';
import { avro, SchemaRegistry } from '@skarab/serde';
import { startBroker } from '@skarab/testing';
import type { Produced, SearchProgress, SearchQuery, ShownRecord } from '../src/api/records.ts';
import { startFixture } from './fixture.ts';
import { startConsole, Visitor } from './visitor.ts';

const LONG = '9223372036854775807';
const { broker, kafka, admin, producer, visitor } = await startFixture({
  'mask.fields': 'people*:email,people*:card.number,people*:token',
  'max.searches': '4',
});

const valuesOf = async (topic: string, query?: SearchQuery): Promise<string[]> =>
  (await visitor.search(topic, query)).records.map(({ value }) => value.text);

async function fill(topic: string, values: readonly (string | Uint8Array | null)[], partitions = 1): Promise<void> {
  await admin.createTopics({ name: topic, partitions });
  await Promise.all(
    values.map((value, index) =>
      producer.send({ topic, value, partition: index % partitions, timestamp: 1000 + index }),
    ),
  );
}

test('a long number, repeated headers, null and empty, and bytes are shown, found and sent again exactly', async () => {
  await fill('exact', [
    `{"id": ${LONG}}`,
    `{"id": ${LONG.replace(/7$/, '6')}}`,
    null,
    '',
    Buffer.from([0xff, 0, 1]),
    Buffer.from('7fffffffffffffff', 'hex'),
  ]);

  const headers = [
    ['a', '1'],
    ['a', null],
    ['a', ''],
    ['b', Buffer.from([0xc3])],
  ] as const;
  await producer.send({ topic: 'exact', key: '', value: '<b>x</b>', headers });

  const { records } = await visitor.search('exact', { from: 'oldest' });
  assert.deepEqual(
    records.map(({ key, value }) => `${key.format} ${value.format} ${value.text}`),
    [
      `null json {"id": ${LONG}}`,
      'null json {"id": 9223372036854775806}',
      'null null ',
      'null text ',
      'null bytes ff0001',
      `null int64 ${LONG}`,
      'text text <b>x</b>',
    ],
  );

  assert.deepEqual(
    records[6]!.headers.map(({ name, value }) => `${name} ${value.format} ${value.text}`),
    ['a text 1', 'a null ', 'a text ', 'b bytes c3'],
  );
  assert.deepEqual(await valuesOf('exact', { cel: `value.id == ${LONG}` }), [`{"id": ${LONG}}`]);
  assert.deepEqual(await valuesOf('exact', { text: LONG }), [LONG, `{"id": ${LONG}}`]);
  assert.deepEqual(await valuesOf('exact', { cel: 'value == null' }), ['']);

  for (const { offset } of records) {
    const copy = await visitor.call<Produced>('POST', `topics/exact/records/0/${offset}/resend`);
    const [a, b] = await Promise.all(
      [offset, copy.offset].map((one) => visitor.get<ShownRecord>(`topics/exact/records/0/${one}`)),
    );
    assert.deepEqual([b!.key, b!.value, b!.headers], [a!.key, a!.value, a!.headers]);
  }
  assert.equal((await visitor.get<ShownRecord>('topics/exact/records/0/4')).value.base64, '/wAB');
});

test('the pages of a search have every match once, in both directions, although the timestamps have no order', async () => {
  await admin.createTopics({ name: 'pages', partitions: 11 });
  const all = Array.from({ length: 700 }, (_, index) => index);
  await Promise.all(
    all.map((n) =>
      producer.send({ topic: 'pages', partition: (n * n) % 11, value: `{"n":${n}}`, timestamp: (n * 7919) % 1000 }),
    ),
  );

  for (const from of ['newest', 'oldest'] as const) {
    const seen: ShownRecord[] = [];
    for (let cursor: string | undefined; ; ) {
      const page = await visitor.search('pages', { from, cel: 'value.n % 3 == 0', limit: 30, cursor });
      seen.push(...page.records);
      cursor = page.cursor;
      if (cursor === undefined) break;
    }
    assert.deepEqual(
      seen.map(({ value }) => JSON.parse(value.text).n).sort((a, b) => a - b),
      all.filter((n) => n % 3 === 0),
    );
  }
});

test('a search begins at the newest record, the oldest, an offset or a time, and reads little more than it shows', async () => {
  await fill(
    'numbers',
    Array.from({ length: 3000 }, (_, n) => `n${n}`),
    2,
  );

  const newest = await visitor.search('numbers', { limit: 3 });
  assert.deepEqual(
    [newest.records.map(({ value }) => value.text), newest.scanned, newest.total],
    [['n2999', 'n2998', 'n2997'], 6, 3000],
  );
  assert.deepEqual(await valuesOf('numbers', { from: 'oldest', limit: 2 }), ['n0', 'n1']);
  assert.deepEqual(await valuesOf('numbers', { from: 'offset', at: 5, partition: 1, limit: 2 }), ['n11', 'n13']);
  assert.deepEqual(await valuesOf('numbers', { from: 'time', at: 3998 }), ['n2998', 'n2999']);

  assert.deepEqual(await valuesOf('numbers', { from: 'time', at: 9999 }), []);
  assert.deepEqual(await valuesOf('numbers', { text: 'n299', limit: 11 }), [
    ...Array.from({ length: 10 }, (_, n) => `n${2999 - n}`),
    'n299',
  ]);
  assert.match(await visitor.outcome('GET', 'topics/numbers/records?partition=2'), /^404.*only the partitions 0 to 1/);
  assert.match(await visitor.outcome('GET', 'topics/numbers/records/0/1500'), /^404/);
  assert.match(await visitor.outcome('GET', 'topics/missing/records'), /^404/);
  assert.ok(!(await admin.listTopics()).some(({ name }) => name === 'missing'));
});

test('a string is found within bytes, whether or not their record has headers', async () => {
  const value = Buffer.from('\u0001tea and more');
  await fill('binary', [value]);
  await producer.send({ topic: 'binary', value, headers: { a: 'b' } });
  assert.equal((await valuesOf('binary', { text: 'tea' })).length, 2);
});

test('a search ends at the marker of a transaction, and shows aborted records only if asked', async () => {
  await admin.createTopics({ name: 'payments', partitions: 1 });
  await using writer = kafka.producer({ transactionalId: 'payer' });
  for (const outcome of ['commit', 'abort'] as const) {
    const transaction = await writer.beginTransaction();
    await transaction.send({ topic: 'payments', value: outcome });
    await transaction[outcome]();
  }
  assert.deepEqual(await valuesOf('payments', { uncommitted: true, from: 'oldest' }), ['commit', 'abort']);
  while ((await admin.listOffsets({ topic: 'payments', partition: 0 })).offset < 4);
  assert.deepEqual(await valuesOf('payments'), ['commit']);
  assert.match(await visitor.outcome('GET', 'topics/payments/records/0/1'), /^404/);
});

test('a search says how many offsets an open transaction withholds', async () => {
  await fill('withheld', ['before']);
  await using writer = kafka.producer({ transactionalId: 'slow', transactionTimeoutMs: 600_000 });
  const transaction = await writer.beginTransaction();
  await transaction.send({ topic: 'withheld', value: 'open' });
  await producer.send({ topic: 'withheld', value: 'after' });
  const countsOf = ({ records, withheld }: SearchProgress) => [records!.length, withheld];
  assert.deepEqual(countsOf(await visitor.search('withheld')), [1, 2]);
  assert.deepEqual(countsOf(await visitor.search('withheld', { uncommitted: true })), [3, 0]);
  await transaction.abort();
});

test('a filter is no code: it reaches nothing but the record, and reports where it fails', async () => {
  await fill('filtered', ['{"amount":5,"constructor":1,"tags":["a"]}', '{"amount":7.5}', 'plain']);
  const refused = async (cel: string) =>
    visitor.outcome('GET', `topics/filtered/records?cel=${encodeURIComponent(cel)}`);
  assert.match(await refused('value.amount >'), /^400.*not valid CEL/);
  assert.match(await refused('process.exit(1)'), /^400.*uses none of/);
  const { records, failed, firstFailure } = await visitor.search('filtered', { cel: 'value.amount > 6' });
  assert.deepEqual([records.map(({ offset }) => offset), failed, typeof firstFailure], [[1], 1, 'string']);
  assert.equal(
    (await valuesOf('filtered', { cel: 'value.constructor == 1 && value.tags.exists(t, t.matches("^a$"))' })).length,
    1,
  );
  assert.deepEqual(await valuesOf('filtered', { cel: 'value.constructor.name == "Object"' }), []);
});

test('records are decoded and produced through the registry, and an unknown schema is named', async () => {
  const schema = { type: 'record', name: 'Count', fields: [{ name: 'count', type: 'long' }] };
  await new SchemaRegistry({ url: broker.schemaRegistryUrl }).call('POST', '/subjects/counts-value/versions', {
    body: { schema: JSON.stringify(schema) },
  });
  await fill('counts', [Buffer.from([0, 0, 0, 9, 9, 2])]);

  const record = (text: string) => ({
    key: { format: 'null', text: '' },
    value: { format: 'schema', text },
    headers: [],
  });
  await visitor.call('POST', 'topics/counts/records', record(`{"count":${LONG}}`));
  assert.match(await visitor.outcome('POST', 'topics/counts/records', record('{"count":"x"}')), /^400.*does not fit/);

  const [decoded, unknown] = (await visitor.search('counts')).records;
  assert.deepEqual(
    [decoded!.value.format, decoded!.value.text, unknown!.value.format],
    ['schema', `{"count":${LONG}}`, 'bytes'],
  );
  assert.match(unknown!.value.note!, /not found/i);
  assert.equal((await valuesOf('counts', { text: 'count' })).length, 1);
});

test('a masked field is in no response, matches no filter, and cannot be copied to where it would show', async () => {
  const secret = 'ada@example.com';
  await fill('people', [
    `{"name":"Ada","Email":"${secret}","cards":[{"card":{"number":"${secret}"}}]}`,
    `email=${secret}`,
    `{"email":"${secret}"`,
  ]);
  await producer.send({ topic: 'people', key: `{"email":"${secret}"}`, value: null, headers: { token: secret } });

  const schema = { type: 'record', name: 'Person', fields: [{ name: 'email', type: ['null', 'string'] }] };
  await using typed = kafka.producer({
    value: avro({ registry: new SchemaRegistry({ url: broker.schemaRegistryUrl }), schema }),
  });
  await typed.send({ topic: 'people', value: { email: secret } });

  const { records } = await visitor.search('people', { from: 'oldest' });
  assert.deepEqual(
    records.map(({ value }) => value.format),
    ['json', 'hidden', 'hidden', 'null', 'schema'],
  );

  const singles = await Promise.all(records.map(({ offset }) => visitor.get(`topics/people/records/0/${offset}`)));
  assert.doesNotMatch(JSON.stringify([records, singles]), /example|base64/);
  for (const query of [
    { text: 'ada@' },
    { cel: 'value.Email.startsWith("a")' },
    { cel: 'headers.token.contains("@")' },
  ])
    assert.deepEqual(await valuesOf('people', query), []);

  assert.equal((await valuesOf('people', { text: 'Ada' })).length, 1);
  await admin.createTopics([{ name: 'open' }, { name: 'people-2' }]);
  assert.match(await visitor.outcome('POST', 'topics/people/records/0/0/resend', { to: 'open' }), /^403.*masks/);
  assert.match(await visitor.outcome('POST', 'topics/people/redrive', { to: 'open' }), /"failure".*masks/);
  assert.match(await visitor.outcome('POST', 'topics/people/records/0/0/resend', { to: 'people-2' }), /^200/);
});

test("the secrets in Connect's config topic are neither shown nor found, whatever its name", async () => {
  await fill('any-configs', []);
  for (const [key, value] of Object.entries({
    'connector-a': { properties: { 'connector.class': 'A', pin: 'hunter2' } },
    'task-a-0': { properties: { 'task.class': 'A', pin: 'hunter2' } },
    'session-key': { key: 'hunter2', algorithm: 'HmacSHA256', 'creation-timestamp': 1 },
  }))
    await producer.send({ topic: 'any-configs', key, value: JSON.stringify(value) });
  const shown = [await visitor.search('any-configs'), await visitor.get('topics/any-configs/records/0/0')];
  assert.doesNotMatch(JSON.stringify(shown), /hunter2|base64/);
  for (const query of [{ text: 'hunter' }, { cel: 'value.properties.pin == "hunter2"' }])
    assert.deepEqual(await valuesOf('any-configs', query), []);
});

test('a live view sends only the newest of a flood, counts the rest, and frees its place when the client leaves', async () => {
  await fill('flood', ['old'], 2);
  for (let round = 0; round < 6; round++) {
    let isSent = false;
    for await (const event of visitor.events<SearchProgress>(
      'GET',
      'topics/flood/records?from=live&limit=5&text=new',
    )) {
      assert.equal(event.type, 'progress');
      assert.ok(event.records!.length <= 5 && event.records!.every(({ value }) => value.text === 'new'));
      if (round > 0 || event.matched === 1000) break;
      if (!isSent)
        await Promise.all(
          Array.from({ length: 2000 }, (_, n) => producer.send({ topic: 'flood', value: n % 2 ? 'new' : 'other' })),
        );
      isSent = true;
    }
  }
});

test('a search passes the gaps of a compacted topic, and fills its page from further back', async () => {
  await using own = await startBroker({ config: { 'log.cleaner.backoff.ms': 50 } });
  await own.createTopic({
    topic: 'state',
    configs: { 'cleanup.policy': 'compact', 'segment.ms': 1, 'min.cleanable.dirty.ratio': 0 },
  });

  await using writer = (await own.client()).producer();
  await Promise.all(
    Array.from({ length: 500 }, (_, n) =>
      writer.send({ topic: 'state', key: n < 3 ? `once-${n}` : 'often', value: `${n}` }),
    ),
  );

  await using ownServer = await startConsole(own.bootstrapServers);
  let values: string[] = [];
  while (values.at(-1) !== '0') {
    // A new record closes the segment.
    await writer.send({ topic: 'state', key: 'often', value: 'new' });
    values = (await new Visitor(ownServer).search('state', { limit: 50 })).records.map(({ value }) => value.text);
  }
  assert.deepEqual(values.slice(-3), ['2', '1', '0']);
});

test('a record of more than 1 MiB is sent again if its topic allows that', async () => {
  await admin.createTopics({ name: 'large', partitions: 1, configs: { 'max.message.bytes': 4_000_000 } });
  await using writer = kafka.producer({ maxRequestSize: 4_000_000 });
  await writer.send({ topic: 'large', value: Buffer.alloc(2_000_000, 0xfe) });
  assert.equal((await visitor.call<Produced>('POST', 'topics/large/records/0/0/resend')).offset, 1);
});
