/** Compares the output and exit codes of the storage tool with those of the JVM's, call by call. */

import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { runProgram } from '@skarab/command-line/testing';
import { requireKafkaJvm } from '../../../../tests/harness/kafka-jvm/jvm.ts';
import { toolScript } from '../../kafka-tools/src/kafka-tool.ts';
import { KAFKA_TOOLS } from '../../kafka-tools/src/tools.ts';

const storage = toolScript(await KAFKA_TOOLS['kafka-storage']!());

const calls: readonly string[] = [
  '',
  'nonsense',
  'random-uuid x',
  'version-mapping',
  'version-mapping --release-version 3.3',
  'version-mapping -r 4.0-IV1',
  'version-mapping --release-version 4.2.0',
  'version-mapping --release-version 4.4',
  'version-mapping --release-version 2.8',
  'version-mapping --release-version 3.3-IV0',
  'feature-dependencies',
  'feature-dependencies --feature metadata.version=7',
  'feature-dependencies --feature metadata.version=6',
  'feature-dependencies -f group.version=1 -f eligible.leader.replicas.version=1',
  'feature-dependencies --feature transaction.version=3',
  'feature-dependencies --feature=no.such=1',
  'feature-dependencies --feature group.version',
  'feature-dependencies --feature group.version=x',
  'feature-dependencies --feature group.version=99999',
  'info',
  'info --config',
  'info --config DIRECTORY/none.properties',
  'info --config DIRECTORY/wrong.properties',
  'info -c DIRECTORY/one.properties',
  'format -t x',
  'format --bogus',
  'format -c DIRECTORY/one.properties',
  'format -c DIRECTORY/one.properties -t',
  'format -c DIRECTORY/one.properties --cluster-id x',
  'format -c DIRECTORY/one.properties -t x --standalone --no-initial-controllers',
  'format -c DIRECTORY/static.properties -t x --standalone',
  'format -c DIRECTORY/broker.properties -t x --standalone',
  'format -c DIRECTORY/one.properties -t x -s --feature no.such=1',
  'format -c DIRECTORY/one.properties -t x -s --feature group.version=7',
  'format -c DIRECTORY/one.properties -t x -s --release-version 9.9',
  'format -c DIRECTORY/one.properties -t x -s --release-version 4.0 --feature metadata.version=30',
  'format -c DIRECTORY/one.properties -t x -s --feature kraft.version=0',
  'format -c DIRECTORY/static.properties -t x --feature kraft.version=1',
  'info -c DIRECTORY/one.properties',
  'format -c DIRECTORY/one.properties -t 5L6g3nShT-eMCtK--X86sw --stand',
  'info -c DIRECTORY/one.properties',
  'format -c DIRECTORY/one.properties -t 5L6g3nShT-eMCtK--X86sw --standalone',
  'format -c DIRECTORY/one.properties -t 5L6g3nShT-eMCtK--X86sw --standalone --ignore-formatted',
  'format -c DIRECTORY/two.properties -t 5L6g3nShT-eMCtK--X86sw -N --ignore-formatted',
  'format -c DIRECTORY/two.properties -t 5L6g3nShT-eMCtK--X86sw -N --ignore-formatted',
  'info -c DIRECTORY/two.properties',
  'format -c DIRECTORY/static.properties -t 5L6g3nShT-eMCtK--X86sw --release-version 3.7',
  'format -c DIRECTORY/broker.properties -t 5L6g3nShT-eMCtK--X86sw',
  'format -c DIRECTORY/voters.properties -t 5L6g3nShT-eMCtK--X86sw -I 0@a:1:JEXY6aqzQY-32P5TStzaFg,1@b:2:MvDxzVmcRsaTz33bUuRU6A -f transaction.version=1',
  'format -c DIRECTORY/scram.properties -t x -s -S nonsense',
  'format -c DIRECTORY/scram.properties -t x -s -S SCRAM-SHA-256=[name=alice]',
  'format -c DIRECTORY/scram.properties -t x -s -S SCRAM-SHA-1=[name=alice,password=a]',
  'format -c DIRECTORY/scram.properties -t x -s -r 3.5-IV1 -S SCRAM-SHA-256=[name=alice,password=a]',
  'info -c DIRECTORY/file.properties',
];

/** Writes the configuration files that the calls use. */
function writeConfigs(directory: string): void {
  const combined = [
    'process.roles=broker,controller',
    'node.id=1',
    'listeners=PLAINTEXT://127.0.0.1:19092,CONTROLLER://127.0.0.1:19093',
    'controller.listener.names=CONTROLLER',
  ];
  const dynamic = [...combined, 'controller.quorum.bootstrap.servers=127.0.0.1:19093'];

  const configs: Record<string, readonly string[]> = {
    one: [...dynamic, `log.dirs=${directory}/one`],
    two: [...dynamic, `log.dirs=${directory}/one,${directory}/two`, `metadata.log.dir=${directory}/meta`],
    scram: [...dynamic, `log.dirs=${directory}/scram`],
    voters: [...dynamic, `log.dirs=${directory}/voters`],
    static: [...combined, 'controller.quorum.voters=1@127.0.0.1:19093', `log.dirs=${directory}/static`],
    broker: [
      'process.roles=broker',
      'node.id=2',
      'listeners=PLAINTEXT://127.0.0.1:19092',
      'controller.listener.names=CONTROLLER',
      'controller.quorum.bootstrap.servers=127.0.0.1:19093',
      `log.dirs=${directory}/broker`,
    ],
    wrong: [...dynamic, 'num.partitions=x'],
    file: [...dynamic, `log.dirs=${directory}/file,${directory}/unformatted`],
  };

  for (const [name, lines] of Object.entries(configs))
    writeFileSync(join(directory, `${name}.properties`), `${lines.join('\n')}\n`);
  writeFileSync(join(directory, 'file'), '');
  mkdirSync(join(directory, 'unformatted'));
}

/**
 * Removes the expected differences: paths and random IDs, the order of directories (a hash map's in the JVM), the
 * whitespace of error lines, and stacks.
 */
function essence(text: string, directory: string): string {
  return text
    .replaceAll(directory, 'DIRECTORY')
    .replace(/(directory\.id=)[\w-]{22}/g, '$1ID')
    .replace(/(?:^Formatting .*\n)+/gm, (lines) =>
      lines
        .split(/(?<=\n)/)
        .sort()
        .join(''),
    )
    .replace(/^\tat .*\n/gm, '')
    .replace(/^Exception in thread "main" (?:java\.lang\.\S+?: )?/gm, '')
    .replace(/(?<=kafka-storage: error:)[\s\S]*/g, (message) => ` ${message.split(/\s+/).filter(Boolean).join(' ')}`)
    .trim();
}

test('the storage tool prints what the JVM’s prints', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;

  const tools = jvm.toolServer();
  t.after(() => tools.close());
  const directories = await Promise.all(['jvm', 'ours'].map((name) => mkdtemp(join(tmpdir(), `storage-${name}-`))));
  t.after(() => Promise.all(directories.map((directory) => rm(directory, { recursive: true }))));
  for (const directory of directories) writeConfigs(directory);
  const [theirDirectory = '', ourDirectory = ''] = directories;

  for (const call of calls) {
    const words = (directory: string) => call.replaceAll('DIRECTORY', directory).split(' ').filter(Boolean);
    const theirs = await tools.tool('storage', words(theirDirectory));
    const ours = await runProgram(storage, words(ourDirectory));

    const shape = (outcome: typeof theirs, directory: string) => ({
      call,
      code: outcome.code,
      stdout: essence(outcome.stdout, directory),
      stderr: essence(outcome.stderr, directory),
    });

    await t.test(call === '' ? 'no arguments' : call, () =>
      assert.deepEqual(shape(ours, ourDirectory), shape(theirs, theirDirectory)),
    );
  }
});
