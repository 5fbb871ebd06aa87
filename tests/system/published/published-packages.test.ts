/**
 * Tests the published packages: installs the tarballs into separate projects, runs the examples with Vitest and Jest,
 * checks modules, types and versions of Node, and starts `skarab`.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { freePort } from '../../harness/ports.ts';
import { runProgram, scratchDirectory } from '../../interop/harness.ts';
import { testClientPackage } from './client-package.ts';
import { testCompiledCode } from './compiled-code.ts';
import { testConnectorPackage } from './connector-package.ts';
import { testKafkajs } from './kafkajs.ts';
import { createLibraryProject, testLibraries } from './libraries.ts';
import { testParallelFiles, testThousandBrokers } from './many-brokers.ts';
import { createProject, install, nodePackage, packPackages, root, select } from './packed-packages.ts';
import { testRecipes } from './recipes.ts';
import { testRunners } from './test-runners.ts';
import { testTiering } from './tiering.ts';

const FAILS_THEN_STARTS = `
  startBroker({ topics: ['not a name!'] })
    .catch(() => startBroker({ topics: ['orders'] }))
    .then(() => console.log('open'));`;
const TYPED = `
  import { type StartBrokerOptions, startBroker, startCluster, type TestBroker } from '@skarab/testing';
  const options: StartBrokerOptions = { topics: ['orders'], config: { 'num.partitions': 3 } };
  export const broker: Promise<TestBroker> = startBroker(options);
  export const port: Promise<number> = broker.then((started) => started.port);
  export const leader: Promise<number> = startCluster().then((cluster) => cluster.partitionState('orders', 0).leader);`;

// Its dozens of subtests together can exceed the usual protection against a hang.
test('the published packages work in other projects', { timeout: 1_800_000 }, async (t) => {
  const tarballs = await packPackages(t);
  const testing = select(tarballs, '@skarab/testing');
  const libraries = await createLibraryProject(t, tarballs);
  await testLibraries(t, libraries);
  await testTiering(t, libraries);

  for (const [runner, passed] of [
    ['vitest', /Tests\s+5 passed \(5\)/],
    ['jest', /Tests:\s+3 passed, 3 total/],
    ['jest-commonjs', /Tests:\s+2 passed, 2 total/],
  ] as const) {
    await t.test(`${runner} runs the example`, async (t) => {
      const project = join(await scratchDirectory(t), runner);
      await cp(join(root, 'examples', runner), project, { recursive: true });
      await install(project, testing);
      const env = { NO_COLOR: '1', FORCE_COLOR: '0' };
      const result = await runProgram('npm', ['test', '--prefix', project], { timeoutMs: 120_000, env });
      assert.equal(result.code, 0, result.stdout + result.stderr);
      assert.match(result.stdout + result.stderr, passed);
    });
  }

  await testClientPackage(t, tarballs, libraries);
  await testConnectorPackage(t, tarballs, libraries);
  await testRunners(t, testing);
  await testRecipes(t, tarballs);
  await testCompiledCode(t, testing);
  await testKafkajs(t, tarballs);
  await testParallelFiles(t, testing);
  await testThousandBrokers(t, testing);

  for (const version of ['22.15.0', '22.14.0']) {
    await t.test(`brokers in a process of Node ${version}`, async (t) => {
      const project = await createProject(
        t,
        { ...testing, [nodePackage]: version },
        {
          'required.cjs': `const { startBroker } = require('@skarab/testing');${FAILS_THEN_STARTS}`,
          'imported.mjs': `import { startBroker } from '@skarab/testing';${FAILS_THEN_STARTS}`,
        },
      );
      const node = join(project, 'node_modules', nodePackage, 'bin', 'node');
      for (const file of ['required.cjs', 'imported.mjs']) {
        // The program never closes its broker, but must exit anyway.
        const { code, stdout, stderr } = await runProgram(node, [join(project, file)], { timeoutMs: 60_000 });
        if (version === '22.15.0') assert.deepEqual([code, stdout], [0, 'open\n'], stderr);
        else assert.match(stderr, /Error: @skarab\/testing needs Node.js 22.15 or later; this is v22.14.0/);
      }
    });
  }

  await t.test('TypeScript finds the types with every module resolution', async (t) => {
    const dependencies = { ...testing, typescript: '5.9.3', '@arethetypeswrong/cli': '0.18.5' };
    const project = await createProject(t, dependencies, { 'a.ts': TYPED, 'b.mts': TYPED });
    const bin = (name: string): string => join(project, 'node_modules', '.bin', name);
    const strict = ['--noEmit', '--strict', '--skipLibCheck', 'false', '--target', 'es2022', '--lib', 'es2022'];

    for (const [module, resolution, file] of [
      ['commonjs', 'node10', 'a.ts'],
      ['nodenext', 'nodenext', 'a.ts'],
      ['nodenext', 'nodenext', 'b.mts'],
      ['esnext', 'bundler', 'a.ts'],
    ] as const) {
      const args = [...strict, '--module', module, '--moduleResolution', resolution, join(project, file)];
      const { code, stdout } = await runProgram(bin('tsc'), args, { timeoutMs: 60_000 });
      assert.equal(code, 0, `${module}, ${resolution}, ${file}: ${stdout}`);
    }

    const checked = await runProgram(bin('attw'), [testing['@skarab/testing']!.replace('file:', '')], {
      timeoutMs: 60_000,
    });
    assert.equal(checked.code, 0, checked.stdout + checked.stderr);
  });

  await t.test('skarab has the CRC addon and threads, starts, and shuts down cleanly on SIGTERM', async (t) => {
    const project = await createProject(t, { skarab: tarballs['skarab']! }, {});
    const doctor = await runProgram(join(project, 'node_modules', '.bin', 'skarab'), ['doctor', '--installation'], {});
    assert.match(doctor.stdout, /as bundle.*✔ CRC .*✔ Threads /s);

    const listen = `127.0.0.1:${await freePort()}`;
    const args = ['dev', '--log-dir', join(project, 'data'), '--listen-addr', listen];
    const child = spawn(join(project, 'node_modules', '.bin', 'skarab'), args, { stdio: ['ignore', 'pipe', 'pipe'] });
    t.after(() => child.kill('SIGKILL'));

    let printed = '';
    const ready = new Promise<void>((resolve, reject) => {
      child.once('exit', (code) => reject(new Error(`exited with ${code}: ${printed}`)));
      for (const stream of [child.stdout, child.stderr]) {
        stream.on('data', (chunk: Buffer) => {
          printed += chunk;
          if (printed.includes(listen)) resolve();
        });
      }
    });
    await ready;
    child.removeAllListeners('exit');

    const ended = new Promise((resolve) => child.once('exit', resolve));
    child.kill('SIGTERM');
    assert.equal(await ended, 0, printed);
  });
});
