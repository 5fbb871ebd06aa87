import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { DataError, pluginContext, RetriableError, SinkRun, SourceRun, validateConnector } from '@skarab/connector';
import { directorySink } from '../src/directory-sink.ts';
import { feedSource } from '../src/feed-source.ts';
import { hashField } from '../src/hash-field.ts';

// #region source
const events = [1, 2, 3].map((id) => ({ id, user: 'ann', text: `event ${id}` }));
const properties = { 'feed.url': 'https://example.com/feed', topic: 'events' };

test('the source resumes after the last event whose offset was stored', async (t) => {
  t.mock.method(globalThis, 'fetch', async (url: string) =>
    Response.json(events.slice(Number(new URL(url).searchParams.get('after')))),
  );
  await using first = await SourceRun.start(feedSource, properties);
  await first.take(1);
  await first.commit();
  await first.take(1); // The worker crashes before it stores this offset.

  await using second = await SourceRun.start(feedSource, properties, { offsets: first.offsets });
  assert.deepEqual(
    (await second.take(2)).map((record) => record.sourceOffset),
    [{ id: 2 }, { id: 3 }],
  );
});
// #endregion

test('the source asks for a retry while the feed is unavailable', async (t) => {
  t.mock.method(globalThis, 'fetch', async () => new Response(null, { status: 503 }));
  await using run = await SourceRun.start(feedSource, properties);
  await assert.rejects(run.take(1), RetriableError);
});

test('validation names the settings that are invalid or missing', async () => {
  const problems = await validateConnector(feedSource, { 'feed.url': 'nowhere' });
  assert.deepEqual(
    problems.map(({ setting }) => setting),
    ['feed.url', 'topic'],
  );
});

// #region sink
test('the sink keeps the latest value of each key, and rejects keys that are paths', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'example-'));
  t.after(() => rmSync(directory, { recursive: true }));
  await using run = await SinkRun.start(directorySink, { directory, 'errors.tolerance': 'all' });
  await run.put([
    { topic: 'events', key: 'ann', value: { id: 1n } },
    { topic: 'events', key: 'bob', value: { id: 2n } },
    { topic: 'events', key: '../eve', value: { id: 3n } },
    { topic: 'events', key: 'ann', value: { id: 4n } },
    { topic: 'events', key: 'bob', value: null },
  ]);
  assert.deepEqual(readdirSync(directory), ['ann.json']);
  assert.equal(readFileSync(join(directory, 'ann.json'), 'utf8'), '{"id":4}');
  assert.equal(run.rejected[0]?.record.key, '../eve');
});
// #endregion

test('the transform replaces a string, and lets tombstones pass', () => {
  const transform = hashField.create(pluginContext(hashField, { field: 'user', secret: 'key' }));
  const hashed = transform({ topic: 'events', value: { user: 'The quick brown fox jumps over the lazy dog' } });
  assert.deepEqual(hashed?.value, { user: 'f7bc83f430538424b13298e6aa6fb143ef4d59a14946175997479dbc2d1a3cd8' });
  assert.equal(transform({ topic: 'events', value: null })?.value, null);
  assert.throws(() => transform({ topic: 'events', value: { user: 7 } }), DataError);
});
