/** The Iceberg sink, with a warehouse in a local directory. */
import { mkdtempDisposable, readdir, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { foregroundClock, systemRandom } from '@skarab/base';
import { cpuSecondsOf, resetPeak, residentOf } from '@skarab/bench';
import { SinkRun } from '@skarab/connector';
import { until } from '../../../harness/eventually.ts';
import { CREATING, sink } from '../iceberg/judges.ts';
import { type ConnectCase, remove } from './measure.ts';
import { produceRows } from './sink-cases.ts';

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
async function timeCommits(count: number) {
  await using warehouse = await mkdtempDisposable(join(tmpdir(), 'warehouse-'));
  const [times, startMs] = [[] as number[], Date.now()];
  const clock = { ...foregroundClock, nowMs: () => startMs + 300_000 * times.length };
  await using run = await SinkRun.start(sink, configOf(warehouse.path), { clock, random: systemRandom });

  while (times.length < count) {
    const records = Array.from({ length: 10 }, (_, index) => ({
      topic: 't',
      value: { id: 10 * times.length + index },
    }));
    const beforeMs = performance.now();
    await run.put(records);
    await run.flush(true);
    times.push(performance.now() - beforeMs);
    await until(() => run.metrics.get('iceberg_sink_maintenance_active')!() === 0);
  }

  const median = (some: number[]): number => some.sort((a, b) => a - b)[some.length >> 1]!;
  return {
    'ms for the 10th commit': median(times.slice(1, 20)),
    'ms for the last commit': median(times.slice(-19)),
    files: (await readdir(warehouse.path, { recursive: true })).length,
  };
}

const commits: ConnectCase = {
  name: 'iceberg-commits',
  about: '10,000 commits of ten rows by a task without a worker; each time is the median of 19 consecutive commits',
  isOursOnly: true,
  isWarm: true,
  prepare: async () => void (await timeCommits(300)),
  run: ({ count }) => timeCommits(count / 30),
};

export const icebergCases: readonly ConnectCase[] = [appends, commits];
