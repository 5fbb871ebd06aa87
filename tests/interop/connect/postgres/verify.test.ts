/** `skarab verify-cdc` against a running pipeline. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { startBroker } from '@skarab/testing';
import { until } from '../../../harness/eventually.ts';
import { startPostgres } from '../../../harness/postgres/postgres.ts';
import { runProgram, scratchDirectory } from '../../harness.ts';
import { sourceConfig, startWorker } from './pipeline.ts';
import { propertiesOf } from './sink-runs.ts';

const SKARAB = join(import.meta.dirname, '../../../../bin/skarab');
const TABLES = `create type mood as enum ('ok'); create table keyless (a int); alter table keyless replica identity full;
  create table t (id int, at timestamp default '2026-01-02 03:04:05.6', n numeric, m mood, doc jsonb, large text, secret text, primary key (id, at));
  alter table t alter large set storage external; create publication shop for table t, keyless;
  insert into t (id, n, m, doc, secret) select i, 1.50, 'ok', '{"a": 1}', 'x' from generate_series(1, 1500) i;
  update t set large = repeat('x', 3000) where id < 9`;

test('verify-cdc compares a table with its topic and its copy', async (t) => {
  const postgres = await startPostgres(t);
  await using broker = await startBroker({ topics: ['shop.public.t'] });
  const worker = postgres && (await startWorker(t, 'skarab', broker));
  if (postgres === undefined || worker === undefined) return;

  const source = sourceConfig(postgres, 'shop', { 'column.exclude.list': '.*secret' });
  const sink = {
    ...propertiesOf(postgres, { 'collection.name.format': `\${source.table}`, topics: 'shop.public.t' }),
    'connector.class': 'PostgresSink',
    'connection.url': `jdbc:postgresql://127.0.0.1:${postgres.port}/copy`,
  };
  const directory = await scratchDirectory(t);
  for (const [name, config] of Object.entries({ source, sink }))
    await writeFile(join(directory, name), JSON.stringify(config));
  await postgres.query(['create database copy', TABLES]);
  await worker.rest.run('shop', source);
  await worker.rest.run('copy', sink);

  const [topic, copy] = [
    ['--bootstrap-server', broker.bootstrapServers],
    ['--sink', join(directory, 'sink')],
  ] as const;
  const verify = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await runProgram(SKARAB, ['verify-cdc', join(directory, 'source'), ...args], {});
    return `${stdout}${stderr.replace(/^\[.*\n/gm, '')}exit ${code}`;
  };
  const isCopied = async (condition: string): Promise<boolean> =>
    (await postgres.query(`select from t where ${condition}`, 'copy').catch(() => [])).length > 0;
  await until(() => isCopied('id = 1500'));

  await t.test('finds both equal while writes go on', async () => {
    const writer = await postgres.connect();
    let isWriting = true;
    const writing = (async () => {
      for (let turn = 0; isWriting; turn++)
        await writer.query(`update t set n = n + 1 where id = ${(turn % 50) + 1}; select pg_sleep(0.02)`);
    })();
    const outputs = [
      await verify(...topic, '--tables', 'public.t', '--wait', '600'),
      await verify(...copy, '--tables', 'public.t', '--wait', '600'),
    ];
    isWriting = false;
    await writing.finally(() => writer.end());
    assert.deepEqual(outputs, Array(2).fill('public.t: equal, 1500 rows (without secret)\nexit 0'));
  });

  await t.test('never calls a table equal that it could not compare', async () => {
    assert.equal(
      await verify(...copy, '--tables', 'public.keyless'),
      'public.keyless: NOT VERIFIED: the table has no key whose columns are NOT NULL\nexit 3',
    );
    assert.match(await verify(...copy, '--tables', 'nothing'), /nothing was compared.\nexit 3/);
  });

  await t.test('names the keys of changes that were lost', async () => {
    await postgres.query('update t set n = 0 where id = 100');
    await until(() => isCopied('id = 100 and n = 0'));
    await postgres.query([
      'alter publication shop drop table t',
      `delete from t where id = 1200; insert into t (id) values (0); update t set large = repeat('y', 3000) where id = 3`,
    ]);
    const at = 'at=2026-01-02 03:04:05.6';
    for (const replica of [topic, copy])
      assert.equal(
        await verify(...replica, '--tables', 'public.t', '--wait', '0.1'),
        `public.t: DIFFERENT in 3 keys, 1500 rows compared (without secret)
  missing   id=0, ${at}
  different id=3, ${at} in large
  extra     id=1200, ${at}
exit 1`,
      );
  });
});
