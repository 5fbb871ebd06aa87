import assert from 'node:assert/strict';
import { basename } from 'node:path';
import { test } from 'node:test';
import { findingsOf } from './layers.ts';
import { type Manifest, packageDirectoryOf, type Workspace } from './workspace.ts';

/**
 * Returns a valid workspace with these files. `manifests` overrides fields of the manifests, by the last part of the
 * package's directory.
 */
function tree(files: Record<string, string>, manifests: Record<string, Manifest> = {}): Workspace {
  const directories = [...new Set(Object.keys({ ...files }).flatMap((path) => packageDirectoryOf(path) ?? []))];
  const validManifest = (directory: string): Manifest => ({
    name: `@skarab/${basename(directory)}`,
    description: 'x',
    license: 'Apache-2.0',
    exports: { '.': './src/index.ts' },
  });
  const readmes = Object.fromEntries(directories.map((directory) => [`packages/${directory}/README.md`, '# x']));
  return {
    root: '/none',
    manifest: { devDependencies: { kafkajs: '1' } },
    packages: directories.map((directory) => ({
      directory,
      manifest: { ...validManifest(directory), ...manifests[basename(directory)] },
    })),
    files: Object.entries({ ...readmes, ...files }).map(([path, text]) => ({ path, text })),
  };
}

const findingLines = (workspace: Workspace): string[] =>
  findingsOf(workspace).map(({ where, what }) => `error: ${where}: ${what}`);

const needs = (...names: string[]): Manifest => ({
  dependencies: Object.fromEntries(names.map((name) => [name, '*'])),
});

test('finds polling loops and seeds from the clock in the helpers of tests, but not paced loads', () => {
  const findingsIn = (text: string) => findingLines(tree({ 'tests/harness/helper.ts': `${text}\n` })).join();
  for (const loop of [
    'while (!isReady()) await sleep(10);',
    'while (!isDone) await Promise.race([work, sleep(500)]);',
    'for (let turn = 0; turn < 100; turn++) await simulateDelay(1);',
    'for (; files.length === 0; await sleep(50)) files = list();',
    'while (!(await isReady())) {\n  check();\n  await sleep(10);\n}',
    'while (!(await isReady())) {\n  await new Promise((resolve) => setTimeout(resolve, 10));\n}',
    'while (isMissing() && Date.now() < deadline) await ask();',
    'for (;;) if (performance.now() > deadlineMs) break;',
    'function waitFor(condition) {}',
  ])
    assert.match(findingsIn(loop), /helper.ts:1: polls/, loop);
  assert.match(findingsIn('const seed = Date.now() >>> 0;'), /helper.ts:1: has randomness/);

  for (const load of [
    'while (!signal.aborted) {\n  await write();\n  await sleep(10);\n}',
    'for (; !signal.aborted; await simulateDelay(200)) await write();',
  ])
    assert.equal(findingsIn(load), '', load);
});

test('a valid workspace has no findings', () => {
  const workspace = tree(
    {
      'packages/shared/base/src/index.ts': 'export const a = 1;\n',
      'packages/server/log/src/core/log.ts':
        "import { a } from '@skarab/base';\nimport { Buffer } from 'node:buffer';\nexport const b = [a, Buffer];\n",
      'packages/server/log/src/host/disk.ts':
        "import { open } from 'node:fs/promises';\nexport const c = async () => await open('x');\n",
      'packages/server/log/src/core/log.test.ts':
        "import { requireKafkaJvm } from '../../../../../tests/harness/kafka-jvm/jvm.ts';\nimport 'kafkajs';\n",
      'tests/harness/kafka-jvm/jvm.ts': "import { a } from '@skarab/base';\n",
    },
    { log: needs('@skarab/base') },
  );
  assert.deepEqual(findingLines(workspace), []);
});

test('a package must have a layer, a README and a complete manifest', () => {
  const workspace = tree({ 'packages/shared/zoo/src/index.ts': '' }, { zoo: { name: 'zoo', license: '' } });
  const without = { ...workspace, files: workspace.files.filter(({ path }) => !path.endsWith('README.md')) };
  assert.deepEqual(findingLines(without), [
    'error: packages/shared/zoo: has no layer in tools/check/layer-table.ts',
    'error: packages/shared/zoo: has no README.md',
    'error: packages/shared/zoo: package.json "name" must be @skarab/zoo',
    'error: packages/shared/zoo: package.json has no "license"',
  ]);
});

test('imports from a higher layer or the other package group are errors', () => {
  const workspace = tree(
    {
      'packages/shared/base/src/index.ts': '',
      'packages/server/log/src/index.ts': "import '@skarab/raft';\n",
      'packages/server/raft/src/index.ts': '',
      'packages/clients/client/src/index.ts': "import '@skarab/log';\n",
    },
    { log: needs('@skarab/raft'), client: needs('@skarab/log') },
  );
  assert.deepEqual(findingLines(workspace), [
    'error: packages/server/log/package.json: server/log (layer 3) may not import server/raft (layer 4)',
    'error: packages/clients/client/package.json: clients/client may not import from the package group of server/log',
    'error: packages/server/log/src/index.ts:1: server/log (layer 3) may not import server/raft (layer 4)',
    'error: packages/clients/client/src/index.ts:1: clients/client may not import from the package group of server/log',
  ]);
});

test('relative imports out of a package are errors', () => {
  const workspace = tree({
    'packages/shared/base/src/index.ts':
      "import '../../../server/log/src/index.ts';\nimport '../../../../tools/x.ts';\n",
    'packages/shared/base/src/a.test.ts': "import '../../../../tools/x.ts';\n",
    'packages/server/log/src/index.ts': '',
    'tests/interop/a.test.ts': "import '../../packages/server/log/src/index.ts';\n",
    'tools/x.ts': '',
  });
  assert.deepEqual(findingLines(workspace), [
    'error: packages/shared/base/src/index.ts:1: reaches into packages/server/log by a relative path',
    'error: packages/shared/base/src/index.ts:2: relative import leaves the package: ../../../../tools/x.ts',
    'error: tests/interop/a.test.ts:1: reaches into packages/server/log by a relative path',
  ]);
});

test('undeclared or unexported imports and dependencies that only tests import are errors', () => {
  const workspace = tree(
    {
      'packages/shared/base/src/index.ts': '',
      'packages/server/log/src/index.ts': "import '@skarab/base/deep';\nimport 'left-pad/x';\n",
      'packages/server/log/src/a.test.ts': "import '@skarab/base';\nimport 'tested';\n",
    },
    { log: needs('@skarab/base', 'tested') },
  );
  assert.deepEqual(findingLines(workspace), [
    'error: packages/server/log/src/index.ts:1: @skarab/base/deep is not in the "exports" of @skarab/base',
    'error: packages/server/log/src/index.ts:2: left-pad is not declared in packages/server/log/package.json',
    'error: packages/server/log/package.json: declares tested, which only tests import',
  ]);
});

test('asynchrony, clocks, randomness and I/O in pure code are errors', () => {
  const impure =
    "import 'node:fs';\nimport 'node:zlib';\nexport const a = async () => await b(Date.now()); // Promise\nconst s = 'await';\n";
  const workspace = tree({
    'packages/server/log/src/core/a.ts': impure,
    'packages/shared/records/src/a.ts': "import 'node:zlib';\nMath.random();\n",
    'packages/shared/network/src/a.ts': impure,
  });
  assert.deepEqual(findingLines(workspace), [
    'error: packages/server/log/src/core/a.ts:3: pure code uses await',
    'error: packages/server/log/src/core/a.ts:3: pure code uses async',
    'error: packages/server/log/src/core/a.ts:3: pure code uses Date.now',
    'error: packages/server/log/src/core/a.ts:1: pure code imports node:fs',
    'error: packages/server/log/src/core/a.ts:2: pure code imports node:zlib',
    'error: packages/shared/records/src/a.ts:2: pure code uses Math.random',
  ]);
});

test('a spread object literal is an error', () => {
  const workspace = tree({ 'tools/a.ts': 'f({ ...a, ...(b && { c }) });\nf({ ...{ d, e } });\n' });
  assert.deepEqual(findingLines(workspace), ['error: tools/a.ts:2: spreads an object literal: write its fields']);
});

test('registry hosts and local paths are errors', () => {
  const workspace = tree({
    'docs/lock.json': '{\n "resolved": "https://example.com/x" }',
    'docs/a.md': 'https://registry.example.com/x /home/alice/x',
    'docs/b.md': 'https://example.com/home/page/registry',
  });
  assert.deepEqual(findingLines(workspace), [
    'error: docs/lock.json:2: locks the address of a package registry: "resolved": "https://example.com/x"',
    'error: docs/a.md:1: names a registry host: https://registry.example.com',
    'error: docs/a.md:1: names a home directory: /home/alice/',
  ]);
});

test('services name the clock and randomness of the system only as defaults of options', () => {
  const lines = [
    "import { systemClock, systemRandom } from './base.ts';",
    'const { clock = systemClock, random = systemRandom } = options;',
    'socket.setTimeout(1);',
    'const clock = systemClock;',
    'sleep(systemClock, Math.random());',
    'setInterval(() => Date.now());',
    "import 'node:timers/promises';",
  ];

  const text = `${lines.join('\n')}\n`;
  const workspace = tree({
    'packages/services/gateway/src/a.ts': text,
    'packages/services/gateway/src/a.test.ts': text.replace('sleep(systemClock, Math.random());', ''),
  });

  assert.deepEqual(
    findingLines(workspace).map((line) => /a\.ts:(\d: uses [^ ]*):/.exec(line)?.[1]),
    [
      '4: uses systemClock',
      '5: uses systemClock',
      '5: uses Math.random',
      '6: uses Date.now',
      '6: uses setInterval',
      '7: uses node:timers/promises',
    ],
  );
});

test('components in .tsx files are checked like all other code', () => {
  const workspace = tree({ 'tools/a.tsx': "<p>It's {f({ ...{ d } })}</p>;\n" });
  assert.deepEqual(findingLines(workspace), ['error: tools/a.tsx:1: spreads an object literal: write its fields']);
});

test('tests must not sleep, poll by themselves or draw unseeded random numbers, but helpers may sleep', () => {
  const lines = [
    "import { setTimeout as sleep } from 'node:timers/promises';",
    'await new Promise((resolve) => setTimeout(resolve, 50));',
    'while (!isDone()) await sleep(5);',
    'async function waitFor(condition) {}',
    "const seed = process.env['MY_SEED'] ?? Math.random();",
    'await until(isDone); // Not Math.random',
  ].join('\n');
  const places = (path: string) =>
    findingsOf(tree({ [path]: lines }))
      .map(({ where }) => where.at(-1))
      .join('');
  assert.deepEqual(['tests/a.test.ts', 'tests/helper.ts', 'tools/a.ts'].map(places), ['123455', '3455', '']);
});
