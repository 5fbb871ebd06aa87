/** The pure parts of the worker. They share a file, because a process for each would cost more than their tests. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { HIDDEN } from '@skarab/config';
import { assign, type Member, type Plan } from '../src/core/assignor.ts';
import { configRecords, type StringRecord } from '../src/core/config-records.ts';
import { ConfigState, needsTasks } from '../src/core/config-state.ts';
import { type Job, keyOf } from '../src/core/job.ts';
import { decodeOffsetFile, encodeOffsetFile } from '../src/core/offset-file-format.ts';
import { hasVersion } from '../src/core/plugin-catalogue.ts';
import { captureFailure, RestartPolicy } from '../src/core/restart-policy.ts';
import { createRedactor } from '../src/core/secrets.ts';
import { SourceProgress } from '../src/core/source-progress.ts';
import { type JobState, StatusTable, statusRecord } from '../src/core/status-table.ts';
import { changeRecords, lookUp } from '../src/core/stored-offsets.ts';

function replay(records: readonly StringRecord[]): ConfigState {
  const state = new ConfigState();
  for (const [offset, [key, value]] of records.entries()) state.apply(key, value, offset);
  return state;
}

const generation = (name: string, count: number): StringRecord[] => [
  ...Array.from({ length: count }, (_, task) => configRecords.task('a-1', task, { name })),
  configRecords.commit('a-1', count),
];

test('every prefix of a config topic, however far it is compacted, has the tasks of its last commit or none', () => {
  const connector = (name: string): StringRecord => configRecords.connector('a-1', { name });
  const history = [
    connector('x'),
    ...generation('x', 3),
    connector('y'),
    ...generation('y', 2),
    ...configRecords.deletion('a-1'),
  ];
  history.push(connector('z'), ...generation('z', 1), ...generation('w', 2), connector('v'));
  let committed: unknown[] | undefined;

  for (const [last, [key, value]] of history.entries()) {
    if (key === 'connector-a-1') committed = value === null ? undefined : (committed ?? []);
    if (key === 'commit-a-1')
      committed = Array(JSON.parse(value!).tasks).fill(JSON.parse(history[last - 1]![1]!).properties);
    const prefix = history.slice(0, last + 1);
    assert.deepEqual(replay(prefix).get('a-1')?.tasks, committed);

    for (let cleaned = 1; cleaned <= prefix.length; cleaned++) {
      const kept = prefix.filter(
        ([name], i) => i >= cleaned || prefix.slice(0, cleaned).findLastIndex(([other]) => other === name) === i,
      );
      const found = replay(kept).get('a-1');
      assert.equal(found === undefined, committed === undefined);
      if (found?.appliedConfig === undefined) assert.deepEqual(found?.tasks ?? [], []);
      else assert.deepEqual(found.tasks, committed, `${prefix.length} records, ${cleaned} cleaned`);
    }
  }
});

test('the tasks are written again after any change of the connector, also if they are the same', () => {
  const records = [configRecords.connector('a-1', { 'value.converter': 'A' }), ...generation('x', 1)];
  assert.equal(needsTasks(replay(records).get('a-1')!, [{ name: 'x' }]), false);
  records.push(configRecords.connector('a-1', { 'value.converter': 'B' }));
  assert.equal(needsTasks(replay(records).get('a-1')!, [{ name: 'x' }]), true);
});

test('the error for a malformed configuration does not quote it', () => {
  assert.throws(
    () => replay([['connector-a', '{"properties":{"password":sesame}}']]),
    (error) => !String(error).includes('sesame'),
  );
});

test('a status of an older generation does not replace a newer one, unless the group has begun to count again', () => {
  const table = new StatusTable();
  const job = { connector: 'a-b', task: 0 };
  const after = (state: JobState, workerId: string, number: number): string => {
    table.apply(...statusRecord(job, { state, workerId, generation: number, trace: undefined, version: undefined }));
    return `${table.get(job)!.state} ${table.get(job)!.workerId}`;
  };
  assert.equal(after('RUNNING', 'new', 5), 'RUNNING new');
  assert.equal(after('UNASSIGNED', 'former', 5), 'RUNNING new');
  table.onGeneration(5);
  assert.equal(after('FAILED', 'former', 4), 'RUNNING new');
  assert.equal(after('UNASSIGNED', 'new', 5), 'UNASSIGNED new');
  table.onGeneration(1);
  assert.equal(after('RUNNING', 'later', 1), 'RUNNING later');
});

test('an offset is ready when all earlier records of its partition are done, in whatever order they are acknowledged', () => {
  const random = seededRandom(7);
  const progress = new SourceProgress();
  const open = Array.from({ length: 200 }, (_, n) => ({ n, p: random.int(3) })).map((one) => ({
    ...one,
    ticket: progress.add({ p: one.p }, { n: one.n }),
  }));
  const all = [...open];
  const stored = new Map<unknown, unknown>();

  while (open.length > 0) {
    progress.done(open.splice(random.int(Math.min(open.length, 20)), 1)[0]!.ticket);
    const ready = progress.ready();
    progress.onStored(ready);
    for (const { sourcePartition, sourceOffset } of ready) stored.set(sourcePartition['p'], sourceOffset['n']);
    for (const p of [0, 1, 2]) {
      const firstOpen = open.find((one) => one.p === p)?.n ?? Number.POSITIVE_INFINITY;
      assert.equal(stored.get(p), all.findLast((one) => one.p === p && one.n < firstOpen)?.n);
    }
  }
});

test('an offset that moves while the last one is being stored is stored too', () => {
  const progress = new SourceProgress();
  progress.done(progress.add({}, { n: 1 }));
  const storing = progress.ready();
  progress.done(progress.add({}, { n: 2 }));
  progress.onStored(storing);
  assert.deepEqual(progress.ready(), [{ sourcePartition: {}, sourceOffset: { n: 2 } }]);
});

test('no job has two owners, and two rebalances balance the workers after any change', () => {
  const random = seededRandom(3);
  let members: Member[] = [];
  let previous: Plan | undefined;

  for (let step = 0; step < 200; step++) {
    const present = ['a', 'b', 'c', 'd'].filter((url) => url === 'a' || random.int(4) > 0);
    members = present.map((url) => members.find((member) => member.url === url) ?? { id: url, url, jobs: [] });
    const configured: Job[] = Array.from({ length: random.int(14) }, (_, task) => ({ connector: 'c', task }));
    for (let round = 0; round < 2; round++) {
      previous = assign({ members, configured, previous, maxDelayMs: 0, nowMs: step });
      const held = previous.assignments.flatMap(({ member, added }) => [...member.jobs, ...added]).map(keyOf);
      assert.equal(new Set(held).size, held.length);
      members = previous.assignments.map(({ member, kept, added }) => ({ ...member, jobs: [...kept, ...added] }));
    }

    const loads = members.map(({ jobs }) => jobs.length);
    assert.equal(
      loads.reduce((a, b) => a + b),
      configured.length,
    );
    assert.ok(Math.max(...loads) - Math.min(...loads) <= 1);
  }
});

test('the jobs of a worker that has left wait for the delay, whereas new jobs do not, and a job with two owners is revoked from both', () => {
  const [x, y, z] = [0, 1, 2].map((task) => ({ connector: 'c', task })) as [Job, Job, Job];
  const member = (url: string, ...jobs: Job[]): Member => ({ id: url, url, jobs });
  const round = (previous: Plan | undefined, nowMs: number, configured: Job[], ...members: Member[]): Plan =>
    assign({ members, configured, previous, maxDelayMs: 100, nowMs });
  const waiting = round(round(undefined, 0, [x, y], member('a', x), member('b', y)), 10, [x, y, z], member('a', x));
  assert.deepEqual([waiting.assignments[0]!.added, waiting.waitsUntilMs], [[z], 110]);
  assert.deepEqual(round(waiting, 109, [x, y, z], member('a', x, z)).assignments[0]!.added, []);
  assert.deepEqual(round(waiting, 110, [x, y, z], member('a', x, z)).assignments[0]!.added, [y]);
  const { assignments } = round(undefined, 0, [x], member('a', x), member('b', x));
  assert.deepEqual(
    assignments.map(({ revoked }) => revoked),
    [[x], [x]],
  );
});

test('the backoff doubles, begins again after a long run, and applies to other errors only if asked', () => {
  const failure = captureFailure(new Error('x'), String);
  const policy = new RestartPolicy({ initialMs: 10, maxMs: 30 }, true);
  assert.deepEqual(
    [0, 0, 0, 31].map((ranMs) => policy.onFailure(failure, ranMs).delayMs),
    [10, 20, 30, 10],
  );
  const unasked = new RestartPolicy({ initialMs: 10, maxMs: 30 }, false);
  assert.deepEqual(unasked.onFailure(failure, 0), { state: 'FAILED', delayMs: undefined });
  assert.deepEqual(unasked.onFailure({ kind: 'retriable', trace: '' }, 0), { state: 'RUNNING', delayMs: 10 });
});

test('a fenced task restarts by itself, but not forever', () => {
  const fenced = captureFailure(Object.assign(new Error('x'), { code: 'PRODUCER_FENCED' }), String);
  const policy = new RestartPolicy({ initialMs: 10, maxMs: 30 }, false);
  const restarts = (ranMs: number): boolean => policy.onFailure(fenced, ranMs).delayMs !== undefined;
  assert.equal(Array.from({ length: 20 }, () => restarts(60_000)).lastIndexOf(true), 9);
  assert.ok(restarts(86_400_000));
});

test('an offset is found and changed whatever the order of its fields', () => {
  const stored = new Map([['["c",{"b":1,"a":2}]', '{"n":1}']]);
  assert.deepEqual(lookUp('c', stored, [{ a: 2, b: 1 }, { a: 3 }]), [{ n: 1 }, undefined]);
  const changes = [
    { a: 2, b: 1 },
    { topic: 't', partition: 0, cluster: 'x' },
  ].map((sourcePartition) => ({ sourcePartition, sourceOffset: null }));
  assert.deepEqual(
    changeRecords('c', stored, changes).map(([key]) => key),
    ['["c",{"b":1,"a":2}]', '["c",{"cluster":"x","partition":0,"topic":"t"}]'],
  );
});

test('an offsets file keeps its records, and one that is incomplete is rejected', () => {
  const records: StringRecord[] = [
    ['["ä",{}]', '{"n":1}'],
    ['["b",{}]', null],
  ];
  const file = encodeOffsetFile(records);
  assert.deepEqual(decodeOffsetFile(file), records);
  for (let size = 1; size < file.length; size++)
    assert.throws(() => decodeOffsetFile(file.subarray(0, size)), /not a serialized HashMap/);
});

test('compares versions with the ranges of Maven', () => {
  const matching = ['1.10', '[1.10]', '[1.9,2)', '(,1.10]', '(1.10,)', '[1.2,1.9]', '1.1'].filter((range) =>
    hasVersion('1.10', range),
  );
  assert.deepEqual(matching, ['1.10', '[1.10]', '[1.9,2)', '(,1.10]']);
});

test('a password that is a plain word is hidden, but not within a longer word, which would show it', () => {
  const redact = createRedactor(new Map(['postgres', 'S3cret'].map((value) => [value, HIDDEN])));
  assert.equal(redact('io.debezium.connector.postgresql'), 'io.debezium.connector.postgresql');
  assert.equal(
    redact('u:postgres@h u%3apostgres "\\npostgres" xS3cretx'),
    'u:[hidden]@h u%3a[hidden] "\\n[hidden]" x[hidden]x',
  );
});
