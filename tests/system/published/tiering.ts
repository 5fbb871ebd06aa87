/** Tests that the installed packages can tier, although npm installs no SDK of an object store with them. */
import assert from 'node:assert/strict';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { pathToFileURL } from 'node:url';
import { freePort } from '../../harness/ports.ts';
import { runProgram } from '../../interop/harness.ts';

/** Fills three segments at `bootstrapServers`, waits until the first is only remote, and reads all. */
const TIERS = `
  const { setTimeout } = await import('node:timers/promises');
  const kafka = new (await import('@skarab/client')).Kafka({ bootstrapServers });
  const admin = kafka.admin();
  const configs = { 'remote.storage.enable': 'true', 'segment.bytes': 1048576, 'local.retention.bytes': 1 };
  await admin.ensureTopic({ name: 'old', partitions: 1, configs });
  const producer = kafka.producer({ compression: 'none' });
  for (const letter of 'abc') await producer.send({ topic: 'old', value: letter.repeat(700_000) });
  while ((await admin.listOffsets([{ topic: 'old', partition: 0, at: 'earliest-local' }]))[0].offset === 0) await setTimeout(100);
  let letters = '';
  for await (const { value } of kafka.consumer({ groupId: 'readers', topics: 'old', autoOffsetReset: 'earliest' })) {
    letters += String.fromCharCode(value[0]);
    if (letters.length === 3) break;
  }
  console.log(letters);
  process.exit();`;

const startsBroker = (url: string): string => `
  const config = {
    'remote.log.storage.system.enable': true,
    'rsm.config.url': '${url}',
    'rlmm.config.remote.log.metadata.topic.num.partitions': 1,
    'remote.log.manager.task.interval.ms': 100,
    'log.retention.check.interval.ms': 100,
    'log.initial.task.delay.ms': 0,
  };
  const { bootstrapServers } = await (await import('@skarab/testing')).startBroker({ config });`;

/** `project` has all packages. */
export async function testTiering(t: TestContext, project: string): Promise<void> {
  const options = { cwd: project, timeoutMs: 120_000 };
  const skarab = join(project, 'node_modules/.bin/skarab');
  const evaluate = (program: string): string[] => ['--input-type=module', '--eval', program];
  const assertTiers = async (directory: string, program: string, args: string[]): Promise<void> => {
    await mkdir(directory);
    const { code, stdout, stderr } = await runProgram(program, args, options);
    assert.equal(code, 0, stdout + stderr);
    assert.match(stdout, /^abc$/m);
    assert.match((await readdir(directory, { recursive: true })).join(), /\.rsm-manifest/);
  };

  await t.test('@skarab/testing tiers to a directory', async () => {
    const directory = join(project, 'tier-of-testing');
    await assertTiers(directory, process.execPath, evaluate(startsBroker(pathToFileURL(directory).href) + TIERS));
  });

  await t.test('skarab tiers to a directory', async () => {
    const directory = join(project, 'tier-of-program');
    const client = evaluate(`const bootstrapServers = process.env.KAFKA_BOOTSTRAP_SERVERS;${TIERS}`);
    const dev = ['dev', '--tier-dir', directory, '--set', 'log.initial.task.delay.ms=0'];
    await assertTiers(directory, skarab, [...dev, '--', process.execPath, ...client]);
  });

  await t.test('@skarab/testing names the SDK to install', async () => {
    for (const [url, name] of [
      ['s3://data', '@aws-sdk/client-s3'],
      ['gs://data', '@googleapis/storage'],
    ] as const) {
      const { stderr } = await runProgram(process.execPath, evaluate(startsBroker(url)), options);
      assert.ok(stderr.includes(`is not installed; run npm install ${name}`), stderr);
    }
  });

  await t.test("skarab contains Google's SDK", async (t) => {
    const port = await freePort();
    const server = createServer((request, response) =>
      request.resume().on('end', () => response.writeHead(403).end()),
    ).listen(port, '127.0.0.1');
    t.after(() => server.close().closeAllConnections());
    const lines = [
      'remote.log.storage.system.enable=true',
      `rsm.config.url=gs://data?endpoint=http://127.0.0.1:${port}`,
      'rsm.config.storage.gcs.credentials.default=false',
    ];
    await writeFile(join(project, 'gcs.properties'), lines.join('\n'));
    const { stdout, stderr } = await runProgram(skarab, ['doctor', '--config', 'gcs.properties'], options);
    assert.match(stdout, /Storage Object User/, stdout + stderr);
  });
}
