/** The Iceberg sink, with a warehouse in a local directory. */
import { mkdtempDisposable, readdir, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { foregroundClock, systemRandom } from '@skarab/base';
import { cpuSecondsOf, resetPeak, residentOf } from '@skarab/bench';
import { type Properties, SinkRun } from '@skarab/connector';
import { until } from '../../../harness/eventually.ts';
import { CREATING, sink } from '../iceberg/judges.ts';
import { type ConnectCase, remove } from './measure.ts';
import { produceRows } from './sink-cases.ts';

const SAMPLES = 19;

const configOf = (warehouse: string) => ({
  ...CREATING,
  'iceberg.tables': 'db.t',
  'iceberg.catalog.type': 'hadoop',
  'iceberg.catalog.warehouse': warehouse,
});

async function rowsIn(warehouse: string): Promise<number> {
  const read = (name: string): Promise<string> => readFile(join(warehouse, 'db/t/metadata', name), 'utf8');
  const { snapshots } = JSON.parse(await read(`v${await read('version-hint.text')}.metadata.json`));
  return Number(snapshots.at(-1).summary['total-records']);
}

/** The first records of a run are not measured, so that neither the start of a task nor its warm-up counts. */
const appends: ConnectCase = {
  name: 'iceberg-sink',
  about: "appends with a commit every 5 s, beside Apache Iceberg's sink 1.12; neither maintains the table",
  warmUpMs: 150_000,
  async run(stage, worker, name) {
    await using warehouse = await mkdtempDisposable(join(tmpdir(), 'warehouse-'));
    for (const topic of [name, 'control-iceberg']) await stage.admin.ensureTopic({ name: topic, partitions: 1 });
    await worker.rest.run(name, {
      ...configOf(warehouse.path),
      topics: name,
      'iceberg.control.commit.interval-ms': '5000',
      'iceberg.control.commit.timeout-ms': '5000',
      'iceberg.kafka.bootstrap.servers': stage.bootstrapServers,
      'iceberg.tables.maintenance-enabled': 'false',
    });

    // An idle task of Iceberg's sink looks for commit requests only once a minute, so tombstones keep it awake.
    await using producer = stage.kafka.producer();
    const append = async (count: number, total: number): Promise<void> => {
      await produceRows({ ...stage, count }, name);
      await until(async () => {
        await producer.send({ topic: name, value: null });
        return (await rowsIn(warehouse.path).catch(() => 0)) === total;
      });
    };

    await append(stage.count, stage.count);
    resetPeak(worker.pid);
    const startCpu = cpuSecondsOf(worker.pid)!;
    await append(3 * stage.count, 4 * stage.count);
    const results = {
      'records per CPU second': (3 * stage.count) / (cpuSecondsOf(worker.pid)! - startCpu),
      'peak MiB': residentOf(worker.pid)!.peakMiB,
    };
    await remove(stage, worker, name, name);
    return results;
  },
};

/** The date advances by the default commit interval with each commit, so that snapshots expire as in production. */
async function startTable(cleanUp: AsyncDisposableStack) {
  const { path } = cleanUp.use(await mkdtempDisposable(join(tmpdir(), 'warehouse-')));
  const [times, startMs] = [[] as number[], Date.now()];
  const clock = { ...foregroundClock, nowMs: () => startMs + 300_000 * times.length };
  const run = cleanUp.use(await SinkRun.start(sink, configOf(path), { clock, random: systemRandom }));

  const commit = async (): Promise<void> => {
    const records = Array.from({ length: 10 }, (_, index) => ({
      topic: 't',
      value: { id: 10 * times.length + index },
    }));
    const beforeMs = performance.now();
    await run.put(records);
    await run.flush(true);
    times.push(performance.now() - beforeMs);
    while (run.metrics.get('iceberg_sink_maintenance_active')!() === 1) await sleep(1);
  };
  return { path, commit, medianMs: () => times.slice(-SAMPLES).sort((a, b) => a - b)[SAMPLES >> 1]! };
}

let oldTable: Awaited<ReturnType<typeof startTable>>;

/** A new table takes turns with the old one, so that both have the same warm code and the same noise. */
const commits: ConnectCase = {
  name: 'iceberg-commits',
  about: 'commits of ten rows by a task without a worker; each time is the median of 19 consecutive commits',
  isOursOnly: true,
  isWarm: true,
  async prepare({ count, cleanUp, progress }) {
    oldTable = await startTable(cleanUp);
    for (let done = 1; done <= count / 30; done++) {
      await oldTable.commit();
      if (done % 1000 === 0) progress.print(`${done} commits`);
    }
  },
  async run() {
    await using cleanUp = new AsyncDisposableStack();
    const newTable = await startTable(cleanUp);
    for (let i = 0; i < SAMPLES; i++) for (const table of [newTable, oldTable]) await table.commit();
    return {
      'ms for the 10th commit': newTable.medianMs(),
      'ms for the 10,000th commit': oldTable.medianMs(),
      'files after 10,000 commits': (await readdir(oldTable.path, { recursive: true })).length,
    };
  },
};

const upserts: ConnectCase = {
  name: 'iceberg-upserts',
  about: 'one commit of 1,000 scattered integer keys to a table with 3 million rows, by a task without a worker',
  isOursOnly: true,
  isWarm: true,
  async run({ count }) {
    await using warehouse = await mkdtempDisposable(join(tmpdir(), 'warehouse-'));
    const start = (more: Properties) =>
      SinkRun.start(sink, { ...configOf(warehouse.path), ...more }, { random: systemRandom });
    const recordsOf = (topic: string, idOf: (index: number) => number) =>
      Array.from({ length: 1000 }, (_, index) => ({ topic, value: { id: idOf(index) } }));
    const rowCount = 10 * count;

    await using load = await start({});
    for (let first = 0; first < rowCount; first += 1000) await load.put(recordsOf('load', (index) => first + index));
    await load.flush(true);

    await using run = await start({
      'iceberg.tables.upsert-mode-enabled': 'true',
      'iceberg.tables.default-id-columns': 'id',
    });
    await run.put(recordsOf('changes', (index) => (index * rowCount) / 1000));
    const startMs = performance.now();
    await run.flush(true);
    return { 'searched rows/s': (1000 * rowCount) / (performance.now() - startMs) };
  },
};

export const icebergCases: readonly ConnectCase[] = [appends, commits, upserts];
