/**
 * Follows the guide for authors of connectors: builds the example package, and runs it in the installed worker on the
 * oldest supported Node.
 */
import assert from 'node:assert/strict';
import { cp, glob, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { Kafka } from '@skarab/client';
import { startBroker } from '@skarab/testing';
import { startWorkerProcess, workerProperties } from '../../harness/connect/worker-process.ts';
import { until } from '../../harness/eventually.ts';
import { runProgram, scratchDirectory } from '../../interop/harness.ts';
import { install, nodePackage, root, select, type Tarballs } from './packed-packages.ts';

/** `libraries` is a project with `skarab` and the oldest supported Node. */
export async function testConnectorPackage(t: TestContext, tarballs: Tarballs, libraries: string): Promise<void> {
  await t.test('the installed worker runs the example connector from plugin.path', async (t) => {
    const directory = await scratchDirectory(t);
    const [plugins, output, script] = [
      join(directory, 'plugins'),
      join(directory, 'output'),
      join(directory, 'worker'),
    ];

    const project = join(plugins, 'example-connector');
    await cp(join(root, 'examples/connector'), project, { recursive: true });
    await install(project, select(tarballs, '@skarab/connector'));
    for (const command of ['test', 'build']) {
      const options = { timeoutMs: 120_000, env: { NODE_TEST_CONTEXT: undefined } };
      const { code, stdout, stderr } = await runProgram('npm', ['run', command, '--prefix', project], options);
      assert.equal(code, 0, stdout + stderr);
    }

    const modules = join(libraries, 'node_modules');
    const command = `exec ${modules}/${nodePackage}/bin/node ${modules}/skarab/launch.mjs connect --config "$1"`;
    await writeFile(script, `#!/bin/sh\n${command}\n`, { mode: 0o755 });
    await mkdir(output);
    await using broker = await startBroker({ topics: ['orders'] });
    await using producer = new Kafka({ bootstrapServers: broker.bootstrapServers }).producer();
    await producer.send({ topic: 'orders', key: '"a"', value: '{"product":"tea"}' });

    const schemaless = { 'key.converter.schemas.enable': 'false', 'value.converter.schemas.enable': 'false' };
    const properties = { ...workerProperties(broker.bootstrapServers), ...schemaless, 'plugin.path': plugins };
    const worker = await startWorkerProcess({ bin: () => script }, properties, { NODE_OPTIONS: '' });
    t.after(() => worker.stop('SIGKILL'));
    await worker.rest.run('copy', { 'connector.class': 'DirectorySink', topics: 'orders', directory: output });
    const file = await until(async () => (await Array.fromAsync(glob(join(output, '**/*.json'))))[0]);
    assert.match(await readFile(file, 'utf8'), /"product": ?"tea"/);
    await worker.stop();
  });
}
