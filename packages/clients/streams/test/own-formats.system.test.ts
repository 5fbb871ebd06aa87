import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { encodeAssignment } from '@skarab/client/internal';
import type { StreamsOptions } from '@skarab/streams';
import { until } from '../../../../tests/harness/eventually.ts';
import { assertFrozen, newerVersionOf, sampleOf, shapeOf } from '../../../../tests/harness/formats.ts';
import {
  findTime,
  OWN_OFFSET,
  readCommitMetadata,
  TIMED_OFFSET,
  WATERMARK,
  writeCommitMetadata,
} from '../src/core/formats/commit-metadata.ts';
import { buildTimesRecord, readTimesRecord } from '../src/core/formats/saved-times.ts';
import {
  decodeTaskAssignment,
  decodeTaskSubscription,
  encodeTaskAssignment,
  encodeTaskSubscription,
  PROTOCOL_NAME,
} from '../src/core/runtime/classic-protocol.ts';
import { closedTags } from '../src/core/runtime/closed-members.ts';
import { AHEAD_HEADER } from '../src/core/state/state-store.ts';
import { sortingPorts, sortTimeOf } from '../src/core/task/sort-times.ts';
import type { TaskContext } from '../src/core/task/task-context.ts';
import type { Header, InputRecord, OutgoingRecord, TaskPorts } from '../src/core/task/task-ports.ts';
import { openSqlite } from '../src/engines/open-sqlite.ts';
import { lines, sceneOf, wordCount } from './running-scene.ts';

const CHANGELOG = 'app-totals-changelog';
const hex = (bytes: Uint8Array | string | null) => bytes && Buffer.from(bytes).toString('hex');
const unhex = (text: string) => Buffer.from(text, 'hex');

/** Counts one word, and stops. */
async function countOnce(t: TestContext, options: Partial<StreamsOptions> = {}) {
  const scene = await sceneOf(t, { lines: 1, counts: 1 });
  const { streams } = await scene.start(wordCount().app, options);
  await scene.broker.produce('lines', [{ key: '0', value: 'word', timestamp: 1000 }]);
  await scene.untilLatest('counts', { word: '1' });
  await streams.close();
  await scene.broker.produce('lines', lines('word'));
  const offsets = async () => (await scene.admin.listGroupOffsets('app')).offsets;

  /** Starts a member, and resolves with the error that stops it, or with `undefined` if it counts the next word. */
  const failureOfNext = async (): Promise<string> => {
    let failure: unknown;
    const started = scene.start(wordCount().app, options);
    started
      .then(({ streams }) => streams.closed)
      .catch((error: unknown) => {
        failure = error;
      });
    await until(async () => failure !== undefined || (await scene.broker.messages('counts')).length > 1);
    return String(failure);
  };
  return { ...scene, failureOfNext, offsets, file: join(scene.directory, 'app', '0', '1_0.sqlite') };
}

test('commit metadata has its frozen format, and a member stops at a newer version without committing', async (t) => {
  // A member without local state leaves its group, whose offsets can then be changed.
  const { admin, failureOfNext, offsets } = await countOnce(t, { engine: 'memory' });
  const committed = (await offsets()).find(({ topic }) => topic !== 'lines')!;
  const many = Array.from({ length: 200 }, (_, index) => [`store-${index}#time`, index % 2] as const);
  const compact = writeCommitMetadata({ partitionTimeMs: 5, times: many });
  // The stamp of the changelogs depends on their topic IDs.
  const stable = (text: string) =>
    readCommitMetadata(text).times.map((one) => (one[0] === '#changelogs' ? one[0] : one));
  const named = writeCommitMetadata({
    partitionTimeMs: 5,
    times: [WATERMARK, TIMED_OFFSET, OWN_OFFSET].map((name) => [name, 1]),
  });
  assertFrozen('streams-commit', [committed.metadata, compact, named], ([first, ...rest]) => [stable(first!), rest]);
  const [listed, hashed] = sampleOf<string[]>('streams-commit', 'v1').map(readCommitMetadata);
  assert.deepEqual([listed!.partitionTimeMs, findTime(new Map(hashed!.times), 'store-199#time')], [1000, 1]);

  const newer = newerVersionOf('streams-commit');
  const metadata = writeCommitMetadata({ partitionTimeMs: 1000, times: [['#version', newer.version]] });
  await admin.alterGroupOffsets('app', { topic: 'lines', partition: 0, offset: 1, metadata });
  assert.match(await failureOfNext(), newer.message);
  assert.partialDeepStrictEqual(await offsets(), [{ topic: 'lines', offset: 1, metadata }]);
});

test('records have their frozen headers, and a newer version is neither restored nor sorted', async (t) => {
  const sent: OutgoingRecord[] = [];
  const times = writeCommitMetadata({ partitionTimeMs: -1, times: [['totals', 7]] });
  const record = buildTimesRecord('t', 0, times, 1000);
  const ports = { send: (one: OutgoingRecord) => void sent.push(one) } as TaskPorts;
  sortingPorts(ports, ['t'], () => ({ nowMs: 1000, time: () => ({ ms: 0 }) }) as unknown as TaskContext).send(record);
  const written = [...sent[0]!.headers, AHEAD_HEADER].map(({ key, value }) => [key, hex(value)]);
  assertFrozen('streams-records', { timesKey: hex(record.key), headers: written });

  const frozen = sampleOf<{ headers: [string, string | null][] }>('streams-records', 'v1').headers;
  const headers: Header[] = frozen.map(([key, value]) => ({ key, value: value === null ? null : unhex(value) }));
  const input = { valueBytes: null, headers } as unknown as InputRecord;
  assert.deepEqual([readTimesRecord(input), sortTimeOf(input)], [times, 1000]);

  const newer = newerVersionOf('streams-records');
  headers.push({ key: '__streams.version', value: Buffer.from(String(newer.version)) });
  assert.throws(() => sortTimeOf(input), newer.message);

  const { broker, directory, failureOfNext } = await countOnce(t);
  rmSync(directory, { recursive: true });
  await broker.produce(CHANGELOG, { key: 'word', value: null, headers: { '__streams.version': `${newer.version}` } });
  assert.match(await failureOfNext(), newer.message);
});

test('the messages of a classic group have their frozen format, and a newer version is rejected', () => {
  const common = { incarnation: 'i', topology: 'h', active: ['0_0'], standby: ['0_1'] };
  const subtopologies = [{ id: 0, inputs: [['lines', 2] as const], isStateful: true }];
  const states = [{ task: '0_1', offset: 9, isCaughtUp: true }];
  const subscription = { ...common, generation: 3, subtopologies, states, endpoint: { host: 'a', port: 1 } };
  const partitions = [{ topic: 'lines', partitions: [0] }];
  const endpoints = [{ userEndpoint: subscription.endpoint, activePartitions: partitions, standbyPartitions: [] }];
  const assignment = { ...common, warmup: ['0_1'], isOutvoted: false, endpoints };
  const written = [encodeTaskSubscription(subscription, 'rack'), encodeTaskAssignment(assignment, subtopologies)];
  assertFrozen('streams-assignment', { protocol: PROTOCOL_NAME, tags: closedTags(4), messages: written.map(hex) });

  const [joined, synced] = sampleOf<{ messages: string[] }>('streams-assignment', 'v1').messages.map(unhex);
  assert.deepEqual([decodeTaskSubscription(joined!), decodeTaskAssignment(synced!)], [subscription, assignment]);

  const newer = newerVersionOf('streams-assignment');
  const bytes = encodeAssignment([], Buffer.from(newer.json(JSON.stringify(assignment))));
  assert.throws(() => decodeTaskAssignment(bytes), newer.message);
});

interface Dump {
  readonly statements: readonly string[];
  readonly table: string;
  readonly rows: readonly string[];
  readonly checkpoint: string;
}

test('local state has its frozen format, and a newer version is restored from the changelog', async (t) => {
  const { broker, admin, file, start, untilLatest } = await countOnce(t);
  const query = (sql: string): string[] => {
    const database = openSqlite(file);
    const rows = database.prepare(sql).all();
    database.close();
    return rows.map((row) => String(Object.values(row)[0]));
  };
  const [table] = query('SELECT name FROM checkpoints');
  const written: Dump = {
    statements: query('SELECT sql FROM sqlite_schema WHERE sql NOT NULL'),
    table: table!,
    rows: query(`SELECT quote(k) || ', ' || quote(v) FROM ${table}`),
    checkpoint: query('SELECT checkpoint FROM checkpoints')[0]!,
  };
  assertFrozen('streams-state', written, (dump) => ({ ...dump, checkpoint: shapeOf(JSON.parse(dump.checkpoint)) }));

  const countWith = async (count: number) => {
    const member = await start(wordCount().app);
    await untilLatest('counts', { word: String(count) });
    await member.streams.close();
    await broker.produce('lines', lines('word'));
    const drops = member.events.filter(({ type }) => type === 'state-dropped').map(({ message }) => message);
    return [member.metric('task.restore.total'), drops.join()] as const;
  };

  const frozen = sampleOf<Dump>('streams-state', 'v1');
  const { topicId } = await admin.describeTopics(CHANGELOG);
  const checkpoint = JSON.stringify([{ ...JSON.parse(frozen.checkpoint)[0], topicId, syncedAtMs: Date.now() }]);
  rmSync(file);
  for (const sql of frozen.statements) query(sql);
  for (const row of frozen.rows) query(`INSERT INTO ${frozen.table} VALUES (${row})`);
  query(`INSERT INTO checkpoints VALUES ('${frozen.table}', '${checkpoint}')`);
  assert.deepEqual(await countWith(2), [0, '']);

  const { version } = newerVersionOf('streams-state');
  query(`PRAGMA user_version = ${version}`);
  const [restored, drop] = await countWith(3);
  assert.deepEqual([restored, drop.includes(`has version ${version}`)], [2, true]);
});
