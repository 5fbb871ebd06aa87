/**
 * Compares the group coordinator with the JVM's: the same inputs must produce the same records and responses.
 *
 * SEEDS=500 runs more random tests.
 */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { requireKafkaJvm } from '../../../../tests/harness/kafka-jvm/jvm.ts';
import { seeds } from '../../../../tests/harness/seeds.ts';
import { countingRandom } from './group-host.ts';
import { GroupScript } from './group-script.ts';
import { runIdleGroups } from './idle-groups.ts';
import { compareWithJvm, type NamedHost } from './oracle/compare.ts';
import { World } from './random-clients.ts';
import { ConsumerWorld } from './random-consumers.ts';
import { StreamsWorld } from './random-streams.ts';

test('transcripts match the JVM', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const directory = join(import.meta.dirname, 'testdata');
  const hosts: NamedHost[] = [];
  for (const file of readdirSync(directory)) {
    if (file.endsWith('-superseded.txt')) continue;
    const lines = readFileSync(join(directory, file), 'utf8').split('\n');
    const commands = lines.filter(
      (line, index) => line !== '' && !line.startsWith('#') && line !== '----' && (lines[index - 1] ?? '') === '',
    );
    const script = new GroupScript();
    for (const command of commands) script.run(command);
    for (const [index, host] of script.hosts.entries()) hosts.push({ name: `${file} ${index + 1}`, host });
  }
  assert.ok((await compareWithJvm(jvm, hosts)) > 200);
});

test('idle groups of every type expire as in the JVM', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const hosts = runIdleGroups().map(({ host, ...idleness }) => ({ name: JSON.stringify(idleness), host }));
  assert.ok((await compareWithJvm(jvm, hosts)) > 1000);
});

test('random clients match the JVM', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const hosts: NamedHost[] = [];
  for (const seed of seeds(30)) {
    const world = new World(seed, {
      partitionCount: 1,
      appendLingerMs: 0,
      random: countingRandom(),
      isHarsh: false,
    });
    for (let step = 0; step < 150; step++) world.step();
    world.release();
    world.host.shutdown();
    hosts.push({ name: `seed ${seed}`, host: world.host });
  }
  assert.ok((await compareWithJvm(jvm, hosts)) > 1000);
});

test('random consumers of both protocols match the JVM', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const hosts: NamedHost[] = [];
  let assignedCount = 0;
  const runs = seeds(40);
  for (const seed of runs) {
    const hasMigrations = seed % 2 === 0;
    const assignors = seed % 3 === 0 ? ['range', 'uniform'] : ['uniform', 'range'];
    // With a tie between two assignors, the JVM would bump the group epoch on every heartbeat.
    const preferred = assignors.slice(1);
    const world = new ConsumerWorld(seed, { random: countingRandom(), hasMigrations, assignors, preferred });
    for (let step = 0; step < 200; step++) world.step();
    world.host.shutdown();
    assignedCount += world.assignedCount;
    hosts.push({ name: `seed ${seed}`, host: world.host });
  }
  // Despite the random requests, partitions must regularly be assigned.
  assert.ok(assignedCount > runs.length * 20, `partitions were assigned only ${assignedCount} times`);
  assert.ok((await compareWithJvm(jvm, hosts)) > 1000);
});

test('random streams members match the JVM', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const hosts: NamedHost[] = [];
  let assignedCount = 0;
  const runs = seeds(40);
  for (const seed of runs) {
    // After some moves, the JVM gives a standby task to two members of one process. See the README.
    const world = new StreamsWorld(seed, countingRandom(), { movesFreely: false });
    for (let step = 0; step < 200; step++) world.step();
    world.host.shutdown();
    assignedCount += world.assignedCount;
    hosts.push({ name: `seed ${seed}`, host: world.host });
  }
  assert.ok(assignedCount > runs.length * 4, `tasks were assigned only ${assignedCount} times`);
  assert.ok((await compareWithJvm(jvm, hosts)) > 1000);
});
