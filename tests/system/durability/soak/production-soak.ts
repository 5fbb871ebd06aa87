/** Three secured nodes that never restart, under a steady load of clients that come and go. See main.ts. */
import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Admin, Kafka } from '@skarab/client';
import { ChangingGroups, TOPIC } from './changing-groups.ts';
import { connectTo, createResources, samplesFile, startProductionCluster } from './production-cluster.ts';
import { repeat } from './repeat.ts';
import { formatUsage, judgeUsage, measureUsage, type Usage } from './usage.ts';
import { COMPACTED, VISITS } from './visits.ts';

interface ProductionSoakOptions {
  readonly durationMs: number;
  /** Makes node 1 leak, to show that the verdict can fail. */
  readonly hasLeak: boolean;
  readonly say: (line: string) => void;
}

const MAX_SAMPLES = 120;
/** A sample collects the garbage of every thread. Frequent ones would starve the nodes. */
const MIN_SAMPLE_MS = 10_000;
const READ_TIMEOUT_MS = 120_000;
const VALUE_SIZE = 500;
const MEMBER_CHANGE_MS = 7000;
const VISIT_MS = 10_000;
/** Records, producers and groups expire after this part of the time, but not before a slow client has caught up. */
const EXPIRY = 1 / 15;
const MIN_EXPIRY_MS = 60_000;

/** Resolves with what was wrong. */
export async function runProductionSoak({ durationMs, hasLeak, say }: ProductionSoakOptions): Promise<string[]> {
  const expiryMs = Math.max(MIN_EXPIRY_MS, Math.round(durationMs * EXPIRY));
  await using directory = await mkdtempDisposable(join(tmpdir(), 'skarab-soak-'));
  await using cluster = await startProductionCluster(directory.path, expiryMs, hasLeak);
  await using admin = connectTo(cluster, 'admin').admin();
  await createResources(admin, expiryMs);

  const sampleCount = Math.min(MAX_SAMPLES, Math.floor(durationMs / MIN_SAMPLE_MS));
  const findings: string[] = [];
  const ofClients: Usage[] = [];
  const readSamples = async (id: number): Promise<Usage[]> => {
    const lines = await readFile(samplesFile(directory.path, id), { encoding: 'utf8', flag: 'a+' });
    return lines
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line));
  };
  const sample = async (): Promise<void> => {
    ofClients.push(measureUsage());
    say(`sample ${ofClients.length} of ${sampleCount}, clients: ${formatUsage(ofClients.at(-1)!)}`);
    for (const { id, pid, logFile } of cluster.nodes) {
      if (pid === undefined)
        throw new Error(`node ${id} has exited:\n${(await readFile(logFile, 'utf8')).slice(-4000)}`);
      const last = (await readSamples(id)).at(-1);
      if (last !== undefined) say(`  node ${id}: ${formatUsage(last)}`);
      process.kill(pid, 'SIGUSR2');
    }
  };

  const endMs = Date.now() + durationMs;
  const groups = new ChangingGroups(connectTo(cluster, 'app'));
  let visits = 0;
  await Promise.all([
    groups.write(endMs, VALUE_SIZE).catch((error: unknown) => findings.push(`the producer has failed: ${error}`)),
    repeat(MEMBER_CHANGE_MS, endMs, () => groups.replaceMember()),
    repeat(durationMs / (sampleCount + 1), endMs, sample),
    ...Object.entries(VISITS).map(([name, visit]) =>
      repeat(VISIT_MS, endMs, async () => {
        if (Date.now() > endMs) return;
        const id = `${TOPIC}-${++visits}`;
        await visit((password) => connectTo(cluster, 'app', password, id), id, visits).catch((error: unknown) => {
          findings.push(`a client could not ${name}: ${String(error)}`);
          say(findings.at(-1)!);
        });
      }),
    ),
  ]);

  say(`${visits} visits of short-lived clients`);
  findings.push(...judgeUsage('clients', ofClients, say));
  for (const { id } of cluster.nodes) findings.push(...judgeUsage(`node ${id}`, await readSamples(id), say));
  return [...findings, ...(await groups.end(say)), ...(await findIdleFeatures(connectTo(cluster, 'admin'), admin))];
}

/** A soak proves nothing about a feature that has not run. */
async function findIdleFeatures(kafka: Kafka, admin: Admin): Promise<string[]> {
  const offsetAt = async (topic: string, at: 'earliest' | 'earliest-local' | 'latest'): Promise<number> =>
    (await admin.listOffsets({ topic, partition: 0, at })).offset;
  const [start, localStart] = [await offsetAt(TOPIC, 'earliest'), await offsetAt(TOPIC, 'earliest-local')];

  const signal = AbortSignal.timeout(READ_TIMEOUT_MS);
  await using consumer = kafka.consumer({ groupId: 'audit', topics: COMPACTED, autoOffsetReset: 'earliest', signal });
  const first = await consumer[Symbol.asyncIterator]().next();

  return [
    ...(start > 0 ? [] : ['retention has deleted no remote segment']),
    ...(localStart > start ? [] : ['no record is only in the object store']),
    ...(first.value?.offset > 0 ? [] : ['compaction has removed no record']),
  ];
}
