/** `skarab rebalance` on a terminal, which `script` provides, against a broker with two disks. */
import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Kafka } from '@skarab/client';
import { pollUntil, startCluster } from '../cluster/harness.ts';
import { scratchDirectory, skarab } from '../harness.ts';
import { ProgramProcess } from '../program-process.ts';

const PROGRAM = join(import.meta.dirname, '../../../bin/skarab');
const SCRIPT = '/usr/bin/script';
const skip = process.platform !== 'linux' || (!existsSync(SCRIPT) && process.env['CI'] !== 'true');

test('Ctrl+C after a typed yes takes a throttled move between disks back, and a second run empties the disk', {
  skip,
}, async (t) => {
  const directory = await scratchDirectory(t);
  const disks = ['a', 'b'].map((name) => join(directory, name));
  const properties = {
    'log.dirs': disks.join(),
    'metadata.log.dir': join(directory, 'metadata'),
    // It holds the first move until the broker has the rebalancer's throttle. The second run must override it.
    'replica.alter.log.dirs.io.max.bytes.per.second': '100',
  };

  const { bootstrapServers } = await startCluster(t, {
    nodes: [{ id: 1, roles: 'broker,controller', distribution: skarab, properties }],
  });
  const kafka = new Kafka({ bootstrapServers });
  await using admin = kafka.admin();
  await using producer = kafka.producer();

  // A new topic goes to the disk with the fewest partitions, which is then the one to be emptied.
  await admin.createTopics({ name: 'orders', partitions: 3, replicationFactor: 1 });
  for (let record = 0; record < 30; record++)
    await producer.send({ topic: 'orders', partition: record % 3, value: 'x'.repeat(500_000) });
  const logDirs = async () => (await admin.describeLogDirs(1)).logDirs;
  const emptied = (await logDirs()).findIndex(({ replicas }) => replicas.length === 1);

  const rates = async () =>
    (await admin.describeConfigs([{ type: 'BROKER', name: '' }]))[0]!.configs.filter(({ name }) =>
      /throttled|alter.log/.test(name),
    );

  const config = join(directory, 'rebalancer.properties');
  writeFileSync(
    config,
    `bootstrap.servers=${bootstrapServers}\ndisk.capacity.threshold=1\nmetric.first.sample.ms=0\ndefault.goal=x`,
  );
  const args = ['rebalance', 'remove-disks', `1:${(await logDirs())[emptied]!.path}`, '--config', config];

  const line = `stty cols 80; exec ${[PROGRAM, ...args].map((word) => `'${word}'`).join(' ')} --throttle 100`;
  const terminal = new ProgramProcess(t, SCRIPT, ['-qefc', line, '/dev/null']);
  await terminal.until(async () => terminal.output.includes('Type yes'), 'the prompt', 60_000);
  assert.match(terminal.output, /default.goal has no effect; did you mean default.goals/);

  terminal.send('yes');
  await terminal.until(async () => /Running: .* left/.test(terminal.output), 'the time left', 60_000);
  await pollUntil(rates, (configs) => configs.some(({ name }) => name.includes('alter.log.dirs')), 'the throttle');
  const second = new ProgramProcess(t, PROGRAM, args);
  assert.equal(await second.finish(), 1);
  assert.doesNotMatch(second.output, /Type yes/);

  terminal.send('\x03');
  await pollUntil(async () => terminal.hasEnded, Boolean, 'the end', 60_000);
  await terminal.finish();
  assert.match(terminal.output, /The execution has stopped/);

  await pollUntil(rates, (configs) => configs.length === 0, 'the throttles to be gone');
  const left = (await logDirs())[emptied]!.replicas.map(({ topic }) => topic);
  assert.deepEqual(left, ['orders']);

  const again = new ProgramProcess(t, PROGRAM, [...args, '--yes']);
  assert.equal(await again.finish(), 0, again.output);
});
