/**
 * `npm run bench -- --connect`: runs each case in our worker and in the JVM's in turns, on one Skarab broker, and
 * prints a table for each.
 *
 * It takes the options `--scenario`, `--systems`, `--rounds` and `--quick` of the benchmark, and needs
 * `npm run test:install`.
 */
import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describeResults, parseOptions, type Results, renderComparison, residentOf, selectByName } from '@skarab/bench';
import { Kafka } from '@skarab/client';
import { Progress } from '@skarab/command-line';
import { startWorkerProcess, type WorkerProcess, workerProperties } from '../../../harness/connect/worker-process.ts';
import { startDistantLink } from '../../../harness/distant-link.ts';
import { requireKafkaJvm, startBrokerProcess } from '../../../harness/kafka-jvm/jvm.ts';
import { Postgres } from '../../../harness/postgres/postgres.ts';
import { type S3Server, startS3Server } from '../../../harness/s3/s3-server.ts';
import { requireThirdParty, runProgram, skarab } from '../../harness.ts';
import { icebergCases } from './iceberg-cases.ts';
import type { ConnectCase, Stage } from './measure.ts';
import { mirrorCases } from './mirror-cases.ts';
import { sinkCases } from './sink-cases.ts';
import { sourceCases } from './source-cases.ts';

/**
 * A JVM's CPU time for a record falls for about a minute. The cases share most of its code, so the later ones need
 * less.
 */
const [FIRST_WARM_UP_MS, WARM_UP_MS] = [60_000, 20_000];
/** The flags of Kafka's own script. */
const JVM_FLAGS = { KAFKA_HEAP_OPTS: '-Xms256M -Xmx2G', KAFKA_JVM_PERFORMANCE_OPTS: '' };

const options = parseOptions(process.argv.slice(2), new Date());
const systems = options.systems.filter((name) => name === 'skarab' || name === 'jvm');
const progress = new Progress(process.stderr);
const demand = { skip: (reason?: string) => assert.fail(reason) };
const [jvm, software] = [(await requireKafkaJvm(demand, 'previous'))!, (await requireThirdParty(demand, 'debezium'))!];
const { iceberg } = (await requireThirdParty(demand, 'iceberg'))!;
const jdbcSink = await runProgram(join(import.meta.dirname, 'install-jdbc-sink'), [], { timeoutMs: 600_000 });
assert.equal(jdbcSink.code, 0, jdbcSink.stderr);

await using cleanUp = new AsyncDisposableStack();
const broker = await startBrokerProcess(skarab, {
  listeners: { DISTANT: { advertisedHost: '127.0.0.2' } },
  properties: { 'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,DISTANT:PLAINTEXT' },
});
cleanUp.defer(() => broker.kill());
const { bootstrapServers } = broker;
const kafka = new Kafka({ bootstrapServers });
let s3: Promise<S3Server> | undefined;
cleanUp.defer(async () => (await s3)?.stop());
const stage: Stage = {
  kafka,
  admin: cleanUp.use(kafka.admin()),
  bootstrapServers,
  distantServers: cleanUp.use(await startDistantLink(broker.listenerPorts['DISTANT']!, 100)).address,
  postgres: cleanUp.use(await Postgres.create(software.postgres15)),
  s3: () => (s3 ??= startS3Server(software.weed)),
  cleanUp,
  progress,
  count: options.isQuick ? 30_000 : 300_000,
};
await stage.postgres.query('create publication everything for all tables');

function startWorker(system: string): Promise<WorkerProcess> {
  const { 'offset.flush.interval.ms': _, ...properties } = workerProperties(bootstrapServers, system);
  if (system === 'skarab') return startWorkerProcess(skarab, { ...properties, 'connector.allowed.paths': tmpdir() });
  return startWorkerProcess(
    jvm,
    { ...properties, 'plugin.path': `${software.debezium},${jdbcSink.stdout.trim()},${iceberg.pluginPath}` },
    JVM_FLAGS,
  );
}

/** Runs the rounds of the systems in turns. */
async function compare(
  title: string,
  names: readonly string[],
  run: (system: string) => Promise<Results>,
): Promise<void> {
  const runs = new Map(names.map((system) => [system, [] as Results[]]));
  for (let round = 0; round < options.runSize.rounds; round++)
    for (const system of names) runs.get(system)!.push(await run(system));
  if (runs.size > 0) console.log(renderComparison(title, runs));
}

const workers = new Map<string, WorkerProcess>();
for (const system of systems) workers.set(system, await startWorker(system));
cleanUp.defer(async () => void (await Promise.all(workers.values().map((worker) => worker.stop()))));

const startCase = {
  name: 'start',
  about: 'from the start of the process until /health responds with 200; the topics exist',
};
let [runCount, warmUpMs] = [0, FIRST_WARM_UP_MS];
for (const selected of selectByName(
  [startCase, ...sourceCases, ...mirrorCases, ...sinkCases, ...icebergCases],
  options.scenarios ?? ['*'],
)) {
  const title = `${selected.name}: ${selected.about}`;
  progress.print(title);
  if (selected === startCase) await compare(title, systems, restart);
  else await measure(title, selected as ConnectCase);
}

async function restart(system: string): Promise<Results> {
  await workers.get(system)!.stop();
  const startMs = performance.now();
  workers.set(system, await startWorker(system));
  const readyMs = performance.now() - startMs;
  await sleep(1000);
  return { 'ms until ready': readyMs, 'MiB at rest': residentOf(workers.get(system)!.pid)!.nowMiB };
}

async function measure(title: string, one: ConnectCase): Promise<void> {
  const names = systems.filter((system) => system === 'skarab' || !one.isOursOnly);
  const run = async (system: string): Promise<Results> => {
    const results = await one.run(stage, workers.get(system)!, `run${++runCount}`);
    progress.print(`${one.name} ${system}: ${describeResults(results)}`);
    return results;
  };
  await one.prepare?.(stage);
  for (const system of one.isWarm || options.isQuick ? [] : names) {
    progress.print(`warming up ${system}`);
    const endMs = performance.now() + (system === 'jvm' ? (one.warmUpMs ?? warmUpMs) : 0);
    do await run(system);
    while (performance.now() < endMs);
    if (system === 'jvm') warmUpMs = WARM_UP_MS;
  }
  await compare(title, names, run);
}
