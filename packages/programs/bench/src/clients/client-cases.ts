/**
 * Defines the loads that the client libraries run, and their results. Each run has its own process.
 *
 * Each load first runs for a while without being measured. The CPU time covers all threads of the process.
 */
import { randomBytes } from 'node:crypto';
import { now, pause, Samples } from '@skarab/load';
import type { CompressionType } from '@skarab/records';
import type { ClientDriver, OnValue, OpenDriver } from './client-driver.ts';

export interface CaseOptions {
  readonly address: string;
  /** The topic of the run. It contains `records` records if the case reads, and is empty otherwise. */
  readonly topic: string;
  readonly records: number;
  /** The duration of each phase of the case. */
  readonly seconds: number;
}

/**
 * The measured values, with the keys of `results`. The extra key `sent` holds the number of records that the topic must
 * contain after the run.
 */
export type CaseResult = Readonly<Record<string, number>>;

export interface ClientCase {
  readonly name: string;
  readonly about: string;
  /** How many records the case reads or writes in a full run. */
  readonly records: number;
  /** What the topic contains before the case runs. */
  readonly reads?: { readonly bytes: number; readonly compression: CompressionType };
  readonly run: (open: OpenDriver, options: CaseOptions) => Promise<CaseResult>;
}

/** Maps each key of a `CaseResult` to the label of its row in the report. */
export const results: Readonly<Record<string, string>> = {
  cpuUs: 'CPU µs/record',
  p50Ms: 'p50 ms',
  p99Ms: 'p99 ms',
  firstMs: 'ms',
  restMiB: 'MiB at rest',
  loadMiB: 'MiB under load',
};

const RECORDS_PER_SECOND = 1000;
const READ_BYTES = 50 * 2 ** 20;
const MIB = 2 ** 20;

/** Returns 1,000 values. Half of each value is random letters, as in the broker benchmarks. */
export function valuesOf(bytes: number): string[] {
  return Array.from({ length: 1000 }, () =>
    randomBytes(bytes / 4)
      .toString('hex')
      .padEnd(bytes, 'abcdefgh'),
  );
}

interface WriteLoad {
  /** The number of records in each `sendAll` call, or the number of single sends in flight. */
  readonly atOnce: number;
  readonly areLists: boolean;
  readonly bytes: number;
  readonly compression?: CompressionType;
}

/** Returns a case that writes `records` records twice: first to warm up the process, then for the measurement. */
function write(name: string, about: string, records: number, load: WriteLoad): ClientCase {
  const { atOnce, areLists, bytes, compression = 'none' } = load;

  return {
    name,
    about,
    records,
    async run(open, { address, topic, records: total }) {
      const driver = await open({ address, topic, compression });
      const values = valuesOf(bytes).slice(0, atOnce);
      const round = async (): Promise<CaseResult> => {
        const start = now();
        const used = process.cpuUsage();
        for (let sent = 0; sent < total; sent += atOnce)
          await (areLists ? driver.sendAll(values) : Promise.all(values.map((value) => driver.send(value))));
        return usageOf(total, start, used);
      };
      await round();
      const usage = await round();
      await driver.close();
      return { ...usage, sent: 2 * total };
    },
  };
}

function usageOf(records: number, start: number, used: NodeJS.CpuUsage): CaseResult {
  const { user, system } = process.cpuUsage(used);
  return { cpuUs: (user + system) / records, recordsPerSecond: (records / (now() - start)) * 1000 };
}

type Read = (driver: ClientDriver, onValue: OnValue) => Promise<unknown>;
const byRecord: Read = (driver, onValue) => driver.readRecords(onValue);
const byBatch: Read = (driver, onValue) => driver.readBatches(onValue);

/**
 * Resolves when `count` records have been read.
 *
 * @throws the errors of the driver.
 */
function readAll(driver: ClientDriver, read: Read, count: number): Promise<void> {
  return new Promise((resolve, reject) => {
    let left = count;
    const onValue = (): void => {
      if (--left === 0) resolve();
    };
    read(driver, onValue).catch(reject);
  });
}

/**
 * Reads the whole topic twice, each time in a new group. The second time is measured, from before the client connects.
 */
function read(name: string, about: string, kind: Read, bytes: number, compression: CompressionType): ClientCase {
  return {
    name,
    about,
    reads: { bytes, compression },
    records: READ_BYTES / bytes,
    async run(open, { address, topic, records }) {
      const round = async (): Promise<CaseResult> => {
        const start = now();
        const used = process.cpuUsage();
        const driver = await open({ address, topic, compression });
        await readAll(driver, kind, records);
        const usage = usageOf(records, start, used);
        await driver.close();
        return usage;
      };
      await round();
      return round();
    },
  };
}

/** Measures the time from a record's scheduled send time until the same process has read it. */
const latency: ClientCase = {
  name: 'latency',
  records: 0,
  about: `write to read, ${RECORDS_PER_SECOND} single sends of 100 B a second`,
  async run(open, { address, topic, seconds }) {
    const driver = await open({ address, topic, compression: 'none' });
    const samples = new Samples();
    let received = 0;
    let measureFrom = Number.POSITIVE_INFINITY;
    const failures: unknown[] = [];
    const onFailure = (error: unknown): number => failures.push(error);

    driver
      .readRecords((value) => {
        received++;
        const scheduled = Number(Buffer.from(value).toString('latin1'));
        if (scheduled >= measureFrom) samples.add(now() - scheduled);
      })
      .catch(onFailure);

    let sent = 0;
    const send = (scheduled: number): void => {
      sent++;
      driver.send(scheduled.toFixed(3).padEnd(100)).catch(onFailure);
    };

    while (received === 0 && failures.length === 0) {
      send(0);
      await pause(100);
    }

    const start = now();
    measureFrom = start + seconds * 500;
    const end = measureFrom + seconds * 1000;
    for (let next = start; next < end && failures.length === 0; await pause(1))
      for (; next <= now(); next += 1000 / RECORDS_PER_SECOND) send(next);
    while (received < sent && failures.length === 0) await pause(10);
    if (failures.length > 0) throw failures[0];
    await driver.close();
    return { p50Ms: samples.at(0.5), p99Ms: samples.at(0.99), sent };
  },
};

const startToWrite: ClientCase = {
  name: 'start-write',
  records: 0,
  about: 'start of the process to first acknowledged record',
  async run(open, { address, topic }) {
    const driver = await open({ address, topic, compression: 'none' });
    await driver.send('first');
    const firstMs = now();
    await driver.close();
    return { firstMs, sent: 1 };
  },
};

const startToRead: ClientCase = {
  name: 'start-read',
  records: 1,
  about: 'start of the process to first record read in a new group',
  reads: { bytes: 100, compression: 'none' },
  async run(open, { address, topic }) {
    const driver = await open({ address, topic, compression: 'none' });
    await readAll(driver, byRecord, 1);
    const firstMs = now();
    await driver.close();
    return { firstMs };
  },
};

const memory: ClientCase = {
  name: 'memory',
  records: 0,
  about: 'resident memory with a producer and a consumer; under load: lists of 100, 1 KiB, written and read',
  async run(open, { address, topic, seconds }) {
    const driver = await open({ address, topic, compression: 'none' });
    let received = 0;
    let sent = 1;
    const failures: unknown[] = [];
    driver.readRecords(() => received++).catch((error: unknown) => failures.push(error));
    await driver.send('first');
    while (received === 0 && failures.length === 0) await pause(10);
    await pause(1000);
    const rest = process.memoryUsage.rss();
    const values = valuesOf(1024).slice(0, 100);
    for (const end = now() + seconds * 1000; now() < end; sent += values.length) await driver.sendAll(values);
    while (received < sent && failures.length === 0) await pause(10);
    if (failures.length > 0) throw failures[0];
    const { maxRSS } = process.resourceUsage();
    await driver.close();
    return { restMiB: rest / MIB, loadMiB: maxRSS / 1024, sent };
  },
};

export const clientCases: readonly ClientCase[] = [
  write('send-1', 'one awaited send after the other, 100 B', 5000, { atOnce: 1, areLists: false, bytes: 100 }),
  write('send-500', '500 sends in flight, 100 B', 50_000, { atOnce: 500, areLists: false, bytes: 100 }),
  write('lists-100', 'lists of 100, 100 B', 200_000, { atOnce: 100, areLists: true, bytes: 100 }),
  write('lists-1000', 'lists of 1,000, 100 B', 500_000, { atOnce: 1000, areLists: true, bytes: 100 }),
  ...(['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const).flatMap((compression) => {
    const [suffix, text] = compression === 'none' ? ['', ''] : [`-${compression}`, `, ${compression}`];
    const load = { atOnce: 100, areLists: true, bytes: 1024, compression };
    return [
      write(`lists-100-1k${suffix}`, `lists of 100, 1 KiB${text}`, 50_000, load),
      read(`records-1k${suffix}`, `read records, 1 KiB${text}`, byRecord, 1024, compression),
    ];
  }),
  read('records', 'read records, 100 B', byRecord, 100, 'none'),
  read('batches', 'read batches, 100 B', byBatch, 100, 'none'),
  latency,
  startToWrite,
  startToRead,
  memory,
];
