/** State that is far larger than the memory of its process. */
import assert from 'node:assert/strict';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { residentOf } from '@skarab/bench';
import { Kafka, text } from '@skarab/client';
import { committedOutput } from '../harness/streams/committed-output.ts';
import { untilDrained } from '../harness/streams/group-progress.ts';
import { bundleMember, QUICK_GROUPS, startOurMember } from '../harness/streams/member-process.ts';
import { scratchDirectory, skarab, startBroker } from '../interop/harness.ts';

const KEYS = 2_500_000;
const VALUE_BYTES = 2000;
/** As docs/streams/operating.md recommends for a small process on a large machine. */
const FLAGS = ['--max-semi-space-size=4', '--heap-growing-percent=30'];
const LOOKUPS = 20_000;
const TIMEOUT_MS = 1_800_000;

/** The keys come in no order. */
const keyOf = (index: number): string => (Math.imul(index, 0x9e3779b1) >>> 0).toString(16);
const valueAt = (index: number): string => String(index).padEnd(VALUE_BYTES, '.');

test('builds 5 GB of state in 300 MiB of memory, and reads it after kill -9 with a restore of only the tail', {
  timeout: TIMEOUT_MS,
}, async (t) => {
  const { bootstrapServers } = await startBroker(t, skarab, {
    ...QUICK_GROUPS,
    'group.streams.session.timeout.ms': '45000',
  });
  const kafka = new Kafka({ bootstrapServers });
  await using admin = kafka.admin();
  await using producer = kafka.producer();
  await admin.createTopics(['in', 'in-lookups', 'out'].map((name) => ({ name, partitions: 4 })));
  for (let index = 0; index < KEYS; index++)
    if (!producer.write({ topic: 'in', key: keyOf(index), value: valueAt(index) })) await producer.drained();
  await producer.flush();

  const [program, stateDirectory] = [await bundleMember(), await scratchDirectory(t)];
  const options = {
    topology: 'lookup',
    input: 'in',
    output: 'out',
    applicationId: 'app',
    bootstrapServers,
    stateDirectory,
  };

  const first = await startOurMember(program, FLAGS);
  t.after(() => first.close());
  await first.run('start', options, TIMEOUT_MS);
  await untilDrained(admin, 'app', ['in'], TIMEOUT_MS);
  const peaks = [residentOf(first.pid)!.peakMiB];
  process.kill(first.pid, 'SIGKILL');
  await first.close();

  const wanted = Array.from({ length: LOOKUPS }, (_, index) => Math.floor(((index + 1) * (KEYS - 1)) / LOOKUPS));
  await Promise.all(wanted.map((index) => producer.send({ topic: 'in-lookups', key: keyOf(index), value: '' })));
  const second = await startOurMember(program, FLAGS);
  t.after(() => second.close());
  const restored = (await second.run('start', options, TIMEOUT_MS))['org.apache.kafka.stream.task.restore.total']!;
  await untilDrained(admin, 'app', ['in', 'in-lookups'], TIMEOUT_MS);
  peaks.push(residentOf(second.pid)!.peakMiB);
  await second.run('stop', {}, TIMEOUT_MS);

  const directory = join(stateDirectory, 'app', '0');
  const size = readdirSync(directory).reduce((sum, name) => sum + statSync(join(directory, name)).size, 0);
  t.diagnostic(
    `${(size / 1e9).toFixed(2)} GB on disk; peaks of ${peaks.map(Math.round)} MiB; ${restored} records restored`,
  );
  assert.deepEqual(
    new Map(await committedOutput(kafka, 'out', text)),
    new Map(wanted.map((index) => [keyOf(index), valueAt(index)])),
  );
  assert.ok(size > KEYS * VALUE_BYTES);
  assert.ok(restored < 50_000, `${restored} records were restored`);
  assert.ok(Math.max(...peaks) < 300, `the peaks were ${peaks} MiB`);
});
