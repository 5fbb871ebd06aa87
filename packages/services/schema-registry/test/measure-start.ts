/**
 * Measures how a node starts: `npm run build && node measure-start.ts [VERSIONS]`, on Linux. By default, its topic has
 * 100,000 schema versions of 850 B. Prints the time from the start of the process to its first response, and its CPU
 * time and memory by then, for an empty topic and for the full one.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { startBroker } from '@skarab/testing';
import { encodeRecord } from '../src/core/registry-record.ts';
import { usageOf } from './process-usage.ts';

const BATCH = 5000;
const [, , versions = '100000'] = process.argv;
const program = fileURLToPath(new URL('../../../../bin/skarab', import.meta.url));

/** Ten versions for each subject. */
function recordOf(i: number) {
  const fields = Array.from({ length: 14 }, (_, n) => ({ name: `field_number_${n}`, type: ['null', 'string'] }));
  const schema = JSON.stringify({ type: 'record', name: `Record${i}`, fields });
  const place = { subject: `subject-${Math.floor(i / 10)}`, version: (i % 10) + 1, id: i + 1 };
  return encodeRecord({ keytype: 'SCHEMA', ...place, schemaType: 'AVRO', schema, references: [], deleted: false });
}

async function measure(bootstrapServers: string, topic: string): Promise<void> {
  const startMs = performance.now();
  const args = ['schema-registry', '--bootstrap-server', bootstrapServers, '--listen-addr', '127.0.0.1:0'];
  const variables = { SCHEMA_REGISTRY_KAFKASTORE_TOPIC: topic, SCHEMA_REGISTRY_SCHEMA_REGISTRY_GROUP_ID: topic };
  const node = spawn(program, args, { env: { ...process.env, ...variables }, stdio: ['ignore', 'pipe', 'inherit'] });
  let output = '';
  while (!/"url":"/.test(output)) output += (await once(node.stdout, 'data'))[0];
  const [, url] = /"url":"(.*?)"/.exec(output)!;
  await (await fetch(`${url}/schemas/types`)).arrayBuffer();
  const ms = Math.round(performance.now() - startMs);
  const { cpuMs, megabytes } = usageOf(node.pid!);
  console.log(`${topic}: ${ms} ms, ${cpuMs} ms of CPU time, ${megabytes} MB`);
  node.kill();
  await once(node, 'exit');
}

await using broker = await startBroker();
for (const topic of ['empty', 'full']) await broker.createTopic({ topic, configs: { 'cleanup.policy': 'compact' } });
for (let i = 0; i < Number(versions); i += BATCH)
  await broker.produce(
    'full',
    Array.from({ length: BATCH }, (_, n) => recordOf(i + n)),
  );
for (const topic of ['empty', 'empty', 'empty', 'full']) await measure(broker.bootstrapServers, topic);
