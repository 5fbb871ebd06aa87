/** The whole platform in one process, as the console shows it. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { Visitor } from '@skarab/console/testing';
import { eventually } from '../harness/eventually.ts';

type Rows = { readonly rows: readonly Readonly<Record<string, unknown>>[] };

test('dev --all --demo has a shop with a group that lags, a connector and a DLQ, and the console reaches each service', async (t) => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'platform-'));
  // With a command, all ports are free ones.
  const command = ['--', process.execPath, '-e', 'console.log(process.env.CONSOLE_URL); process.stdin.resume()'];
  const child = spawn(
    join(import.meta.dirname, '../../bin/skarab'),
    ['dev', '--all', '--demo', '--rebalancer', '--connect-files', directory.path, ...command],
    { stdio: ['pipe', 'pipe', 'inherit'] },
  );
  t.after(() => child.kill('SIGKILL'));
  const exited = once(child, 'exit');
  const [url] = await Promise.race([once(child.stdout, 'data'), exited.then(() => assert.fail('it has not started'))]);
  const visitor = new Visitor({ url: String(url).trim() }, 'dev');
  const untilMatches = (path: string, pattern: RegExp) =>
    visitor.until(path, (result) => assert.match(JSON.stringify(result), pattern));

  await untilMatches('health/groups', /The group invoicing is \d+ minutes behind/);
  await visitor.until<Rows>('groups', ({ rows }) =>
    assert.deepEqual(
      rows
        .filter(({ groupId }) => /^(emails|revenue|shipping)$/.test(String(groupId)))
        .map(({ kind, memberCount }) => `${kind} ${memberCount}`),
      ['share 1', 'streams 1', 'consumer 1'],
    ),
  );

  await untilMatches('connectors/warehouse', /"tasks":\[\{"id":0,"state":"RUNNING"/);
  await eventually(async () => (await visitor.search('orders-dead-letters', { text: 'out of stock' })).matched > 0);
  await visitor.until<Rows>('topics', ({ rows }) =>
    assert.deepEqual(
      rows.map(({ name }) => name),
      ['customers', 'orders', 'orders-dead-letters', 'revenue-by-product'],
    ),
  );

  await untilMatches('groups/revenue', /"active 0_0, 0_1, 0_2"/);
  await untilMatches('groups/revenue', /"lag":\d+,"lagMs":\d+/);
  await untilMatches('topics/revenue-by-product', /"estimatedRecords":[1-9]/);
  const { records } = await visitor.search('customers', { cel: 'value.points == 10' });
  assert.deepEqual(
    records.map(({ key, value }) => [key.text, value.format]),
    [['bao', 'schema']],
  );

  const plugin = 'org.apache.kafka.connect.file.FileStreamSinkConnector';
  const converter = 'org.apache.kafka.connect.storage.StringConverter';
  const config = {
    name: 'copy',
    'connector.class': plugin,
    topics: 'orders',
    file: join(directory.path, 'missing/orders'),
    'own.password': 'hunter2',
    'key.converter': converter,
    'value.converter': converter,
  };

  await untilMatches(`connector-plugins/${plugin}`, /"name":"file"/);
  assert.match(
    await visitor.outcome('POST', 'connector-validation', { config: { ...config, 'tasks.max': 'many' } }),
    /"tasks\.max".*"errors":\["/,
  );

  await visitor.call('PUT', 'connectors/copy', { config });
  await untilMatches('health/connectors', /The connector copy has 1 failed task/);
  await untilMatches('connectors/copy', /"own\.password":"\[hidden\]"/);
  await visitor.call('PUT', 'connectors/copy', {
    config: { ...config, file: join(directory.path, 'orders'), 'own.password': '[hidden]' },
  });
  await untilMatches('connectors?search=copy', /"tasks":\[\{"id":0,"state":"RUNNING"/);
  await visitor.call('POST', 'connectors/copy/pause');
  await untilMatches('connectors?search=copy', /"tasks":\[\{"id":0,"state":"PAUSED"/);

  await untilMatches('rebalance/proposal', /"replicaMoves":0.*"brokers":\[\{"id":1/);
  await untilMatches('rebalance', /"isRunning":false/);
  child.stdin.end();
  assert.deepEqual(await exited, [0, null]);
});
