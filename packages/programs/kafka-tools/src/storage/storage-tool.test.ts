import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { isUuid } from '@skarab/base';
import { runProgram } from '@skarab/command-line/testing';
import { toolScript } from '../kafka-tool.ts';
import { storageInfo, storageInfoCode, storageInfoText } from './storage-info.ts';
import { storageTool } from './storage-tool.ts';

const storage = (...args: string[]) =>
  runProgram(toolScript(storageTool(() => assert.fail('nothing is formatted'))), args);

function report(directories: readonly string[]): { text: string; code: number } {
  const info = storageInfo(directories);
  return { text: storageInfoText(info), code: storageInfoCode(info) };
}

test('random-uuid prints a UUID', async () => {
  const { code, stdout } = await storage('random-uuid');
  assert.deepEqual([code, isUuid(stdout.trim())], [0, true]);
});

test('version-mapping and feature-dependencies print the tables of the metadata package', async () => {
  const newest = [
    'metadata.version=33 (4.4-IV2)',
    'kraft.version=1',
    'transaction.version=2',
    'group.version=1',
    'eligible.leader.replicas.version=1',
    'share.version=2',
    'streams.version=1',
    '',
  ];
  assert.deepEqual(await storage('version-mapping'), { code: 0, stdout: newest.join('\n'), stderr: '' });

  assert.deepEqual(
    await storage('feature-dependencies', '-feligible.leader.replicas.version=1', '--feature=group.version=2'),
    {
      code: 1,
      stdout: 'eligible.leader.replicas.version=1 requires:\n    metadata.version=23 (4.0-IV1)\n',
      stderr: 'Feature level 2 is not supported for feature group.version\n',
    },
  );
});

test('rejects invalid arguments with Kafka’s error texts', async () => {
  const errorOf = async (...args: string[]) => (await storage(...args)).stderr.split('\n').at(-2);
  assert.equal(await errorOf(), 'kafka-storage: error: too few arguments');
  assert.equal(await errorOf('info', '-c'), 'kafka-storage: error: argument --config/-c: expected one argument');
  assert.equal(await errorOf('info'), 'kafka-storage: error: argument --config/-c is required');
  assert.equal(
    await errorOf('format', '-c', 'x', '-s', '-N'),
    'kafka-storage: error: argument --no-initial-controllers/-N: not allowed with argument --standalone/-s',
  );
  assert.equal(await errorOf('format', '--s'), 'kafka-storage: error: argument --config/-c is required');
  assert.equal(
    await errorOf('format', '--i'),
    'kafka-storage: error: ambiguous option: --i could match --ignore-formatted, --initial-controllers',
  );
  assert.match(
    (await storage('format', '--help')).stdout,
    /^usage: kafka-storage format \[-h\] --config CONFIG --cluster-id CLUSTER_ID\n/,
  );
});

test('info prints the metadata and the problems of log directories', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'info-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const at = (name: string): string => join(directory, name);
  for (const name of ['a', 'b', 'bare']) mkdirSync(at(name));
  writeFileSync(at('file'), '');

  const meta = (name: string, node: number) =>
    writeFileSync(
      join(at(name), 'meta.properties'),
      `version=1\nnode.id=${node}\ncluster.id=c\ndirectory.id=${name.padEnd(22, 'A')}\n`,
    );

  meta('a', 1);
  meta('b', 1);
  const metadata = 'Found metadata: {cluster.id=c, directory.id=aAAAAAAAAAAAAAAAAAAAAA, node.id=1, version=1}\n\n';
  assert.deepEqual(report([]), { text: 'No directories specified.\n', code: 0 });
  assert.deepEqual(report([at('b'), at('a')]), {
    text: `Found log directories:\n  ${at('a')}\n  ${at('b')}\n\n${metadata}`,
    code: 0,
  });

  assert.deepEqual(report([at('a'), at('bare'), at('file'), at('none')]), {
    text:
      `Found log directories:\n  ${at('a')}\n  ${at('bare')}\n\n${metadata}` +
      `Found problems:\n  ${at('bare')} is not formatted.\n  ${at('file')} is not a directory\n  ${at('none')} does not exist\n\n`,
    code: 1,
  });

  meta('b', 2);
  assert.match(
    report([at('a'), at('b')]).text,
    /Found problem:\n {2}Mismatched node IDs between storage directories\.\n/,
  );

  writeFileSync(at('b/meta.properties'), 'version=2\n');
  assert.deepEqual(report([at('b')]), {
    text:
      `Found log directory:\n  ${at('b')}\n\n` +
      `Found problem:\n  Error loading ${at('b/meta.properties')}: Unknown meta.properties version number 2\n\n`,
    code: 1,
  });
});
