import assert from 'node:assert/strict';
import { copyFileSync, existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Kafka } from '@skarab/client';
import { runProgram } from '@skarab/command-line/testing';
import { startBroker } from '@skarab/testing';
import { until } from '../../../../tests/harness/eventually.ts';
import { skarab } from '../src/skarab.ts';
import { verifyStorageCommand } from '../src/tiered/verify-storage-command.ts';

const program = skarab([verifyStorageCommand], '1.2.3');

test('lists missing, orphaned and foreign objects, and deletes only the orphans', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'verify-storage-'));
  const [bucket, file] = [mkdtempSync(join(directory, 'bucket-')), join(directory, 'server.properties')];
  const url = pathToFileURL(bucket).href;
  writeFileSync(file, `rsm.config.url=${url}\n`);

  const config = { 'rsm.config.url': url, 'remote.log.manager.task.interval.ms': '20' };
  const broker = await startBroker({ config });
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  const [admin, producer] = [kafka.admin(), kafka.producer()];
  t.after(async () => {
    await Promise.all([admin.close(), producer.close()]);
    await broker.close();
    rmSync(directory, { recursive: true });
  });

  await admin.createTopics({
    name: 'orders',
    configs: { 'remote.storage.enable': 'true', 'internal.segment.bytes': '1024' },
  });
  for (let count = 0; count < 3; count++) await producer.send({ topic: 'orders', value: new Uint8Array(800) });

  const verify = (...args: string[]) =>
    runProgram(program, ['verify-storage', file, '--bootstrap-server', broker.bootstrapServers, ...args]);
  const isCopied = async () => (await verify()).stdout.startsWith('Segments: 2 finished');
  await until(isCopied);
  assert.equal((await verify()).code, 0);

  const keys = readdirSync(bucket, { recursive: true, encoding: 'utf8' })
    .filter((key) => key.endsWith('.log'))
    .sort();
  const orphan = keys[0]!.replace(/.{22}\.log$/, 'AAAAAAAAAAAAAAAAAAAAAQ.log');
  copyFileSync(join(bucket, keys[0]!), join(bucket, orphan));
  writeFileSync(join(bucket, 'notes.txt'), 'not a segment');
  rmSync(join(bucket, keys[1]!));

  const { code, stdout } = await verify('--json');
  const { missing, orphaned, foreign } = JSON.parse(stdout);
  const slashed = (key: string): string => key.replaceAll('\\', '/');
  assert.deepEqual(
    [code, missing, orphaned[0].key, foreign[0].key],
    [
      1,
      [{ key: slashed(keys[1]!), topic: 'orders', partition: 0, startOffset: 1, endOffset: 1 }],
      slashed(orphan),
      'notes.txt',
    ],
  );

  assert.match(
    (await verify('--delete-orphans')).stdout,
    /^Objects: 1 missing, 1 orphaned, 0 unlisted, 1 of no topic of this cluster\.$/m,
  );
  assert.deepEqual(
    [orphan, keys[0]!, 'notes.txt'].map((key) => existsSync(join(bucket, key))),
    [false, true, true],
  );

  writeFileSync(file, `rsm.config.url=${url}\nrsm.config.key.prefix=typo/\n`);
  assert.match((await verify()).stdout, /^Every object is missing\. Check that the properties name the bucket/m);
});
