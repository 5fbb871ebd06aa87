import assert from 'node:assert/strict';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { runProgram } from '@skarab/command-line/testing';
import { startCluster } from '@skarab/testing';
import { rebalanceCommand } from '../src/rebalance/rebalance-command.ts';
import { skarab } from '../src/skarab.ts';

const program = skarab([rebalanceCommand], '0');

test('skarab rebalance shows a proposal, moves only after a yes, and can undo it', async () => {
  await using cluster = await startCluster({ brokers: 3 });
  await using admin = (await cluster.client()).admin();
  await admin.createTopics({ name: 'orders', assignment: Array.from({ length: 6 }, () => [1, 2]) });
  await cluster.untilInSync(['orders']);
  await cluster.produce('orders', ['a', 'b', 'c', 'd', 'e', 'f']);
  const common = ['--bootstrap-server', cluster.bootstrapServers, '--set', 'metric.first.sample.ms=1'];
  const run = (words: string, ...input: string[]) =>
    runProgram(program, ['rebalance', ...words.split(' ').filter(Boolean), ...common], { input });
  const layout = () => [0, 1, 2, 3, 4, 5].map((partition) => cluster.partitionState('orders', partition));
  const counts = (pick: (state: ReturnType<typeof layout>[number]) => readonly unknown[]) =>
    [1, 2, 3].map((id) => layout().filter((state) => pick(state).includes(id)).length);

  const declined = await run('', 'no');
  assert.match(declined.stdout, /^3 +- +▒+·* 0 → 4 /m);
  assert.match(declined.stdout, /^ReplicaDistributionGoal +3 problems +met$/m);
  assert.match(declined.stdout, /^orders-\d +1,2 → .*\n +.* has 6 replicas, above the limit of 4/m);
  assert.match(declined.stdout, /Nothing was moved/);
  assert.equal(JSON.parse((await run('--json --throttle 1.5MB', 'yes')).stdout).totals.replicaMoves, 4);
  assert.deepEqual(
    counts(({ replicas }) => replicas),
    [6, 6, 0],
  );
  assert.deepEqual((await admin.listTopics({ includeInternal: true })).length, 1);

  const accepted = await run('', 'yes');
  assert.match(accepted.stdout, /The execution has succeeded/, accepted.stderr);
  assert.equal(accepted.code, 0);
  assert.deepEqual(
    counts(({ replicas }) => replicas),
    [4, 4, 4],
  );
  assert.deepEqual(
    counts(({ leader }) => [leader]),
    [2, 2, 2],
  );
  assert.match((await run('')).stdout, /All goals are met/);
  assert.match((await run('status')).stdout, /^rebalance, started by \S+ at \d{4}-.*has succeeded/s);
  assert.match((await run('stop')).stderr, /There is nothing to stop/);

  const impossible = await run('remove 1,2 --yes');
  assert.equal(impossible.code, 1);
  assert.match(impossible.stderr, /EvacuationGoal cannot be met: orders-\d must leave broker \d/);

  assert.match((await run('--set max.replicas.per.broker=1')).stderr, /add: --set max.replicas.per.broker=VALUE/);

  assert.equal((await run('undo --yes')).code, 0);
  assert.deepEqual(new Set(layout().map(({ replicas, leader }) => `${replicas} ${leader}`)), new Set(['1,2 1']));
  assert.equal((await cluster.messages('orders')).length, 6);
});

test('skarab rebalance applies a saved plan unless it is stale, and remembers a removed broker', async () => {
  await using cluster = await startCluster({ brokers: 3 });
  await using admin = (await cluster.client()).admin();
  await admin.createTopics({ name: 'logs', assignment: [[1], [1], [1], [2]] });
  await cluster.untilInSync(['logs']);
  using directory = mkdtempDisposableSync(join(tmpdir(), 'rebalance-'));
  const [even, shrink, capacity] = ['even', 'shrink', 'capacity'].map((name) => join(directory.path, name));
  const common = ['--bootstrap-server', cluster.bootstrapServers, '--set', 'metric.first.sample.ms=0'];
  const run = async (words: string, ...input: string[]) => {
    const result = await runProgram(program, ['rebalance', ...words.split(' '), ...common], { input });
    const lines = (result.stdout + result.stderr).split('\n');
    assert.deepEqual(
      lines.filter((line) => line.length > 80 && !line.includes(directory.path)),
      [],
    );
    return result;
  };

  await run(`--save ${even}`);
  assert.equal((await run('remove 3 --yes')).code, 0);
  const rejected = await run(`apply ${even} --yes`);
  assert.deepEqual([rejected.code, /stale: broker 3 has been removed/.test(rejected.stderr)], [1, true]);

  const saved = await run(`remove 2 --throttle 7M --set disk.capacity.threshold=0.999 --save ${shrink}`);
  assert.match(saved.stderr, /apply \S+ --bootstrap-server 127\S+ --set disk.capacity.threshold=0.999 --set metric/);
  assert.equal(JSON.parse(readFileSync(shrink!, 'utf8')).settings['disk.capacity.threshold'], '0.999');
  const applied = await run(`apply ${shrink}`, 'yes');
  assert.match(applied.stdout, /on the cluster \S+\sat\s127.*has succeeded.*New topics can still get replicas/s);
  assert.deepEqual(cluster.partitionState('logs', 3).replicas, [1]);
  assert.match((await run('adjust --concurrency 2')).stderr, /No execution is running/);
  assert.equal((await run('demote 1 --yes')).code, 1);

  writeFileSync(capacity!, '{"brokerCapacities": [{"brokerId": "-1", "capacity": {"DISK": "5", "NW_IN": "1"}}]}');
  const { brokers } = JSON.parse(
    (await runProgram(program, ['rebalance', '--json', '--set', `capacity.config.file=${capacity}`, ...common])).stdout,
  );
  assert.deepEqual([brokers[0].diskCapacity, brokers[0].networkIn], [5 << 20, 1024]);

  const entries = [1, 44].map((brokerId) => ({ brokerId, capacity: { DISK: { '/old': 1 } } }));
  writeFileSync(capacity!, JSON.stringify({ brokerCapacities: entries }));
  const unused = await run(`--dry-run --set capacity.config.file=${capacity}`);
  assert.match(unused.stdout, /names \/old for broker 1, .*names broker 44, which does not exist/s);
});

test('skarab rebalance status and resume exit with 1 after a failed execution', async () => {
  await using cluster = await startCluster({ brokers: 2 });
  await using admin = (await cluster.client()).admin();
  await admin.createTopics({ name: 'logs', assignment: [[2]] });
  await cluster.untilInSync(['logs']);
  cluster.faults.fail('AlterPartitionReassignments', 'POLICY_VIOLATION', Number.POSITIVE_INFINITY);
  const common = ['--bootstrap-server', cluster.bootstrapServers, '--set', 'metric.first.sample.ms=0'];
  for (const words of ['remove 2 --yes', 'status', 'resume']) {
    const { code, stdout } = await runProgram(program, ['rebalance', ...words.split(' '), ...common]);
    assert.match(stdout, /has failed.*Broker 2 may still have replicas/s);
    assert.equal(code, 1);
  }
});

test('skarab rebalance explains mistakes in its arguments before it connects', async () => {
  const mistakes = {
    'remov 4': /unknown operation 'remov'; did you mean remove\?/,
    '--throttle 0': /--throttle must be at least 1 byte/,
    '--concurrency 0': /for --concurrency; expected 1 or more/,
    remove: /expected: skarab rebalance remove ID/,
    'add x': /invalid brokers 'x'/,
    '--throttle fast': /expected bytes, such as 50M/,
    'resume --throttle 1M': /--throttle has no effect on resume/,
    'stop --dry-run': /--dry-run has no effect on stop/,
    '--set disk.capacity.treshold=1': /did you mean disk.capacity.threshold/,
  };
  for (const [words, expected] of Object.entries(mistakes)) {
    const { code, stderr } = await runProgram(program, ['rebalance', ...words.split(' ')]);
    assert.match(stderr, expected);
    assert.equal(code, 2);
  }
});

test('skarab rebalance refuses a file with a misspelled limit', async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'rebalance-'));
  const file = join(directory.path, 'rebalancer.properties');
  writeFileSync(file, 'topics.excluded.from.partition.movements=orders');
  const { code, stderr } = await runProgram(program, ['rebalance', '--config', file]);
  assert.match(stderr, /its name should be topics.excluded.from.partition.movement/);
  assert.notEqual(code, 0);
});
