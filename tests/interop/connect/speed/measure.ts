/** What the cases of Connect's benchmark share: their context, and the measurement of one run. */
import { setTimeout as sleep } from 'node:timers/promises';
import { cpuSecondsOf, type Results, resetPeak, residentOf } from '@skarab/bench';
import type { Admin, Kafka } from '@skarab/client';
import type { Progress } from '@skarab/command-line';
import type { WorkerProcess } from '../../../harness/connect/worker-process.ts';
import type { Postgres } from '../../../harness/postgres/postgres.ts';
import type { S3Server } from '../../../harness/s3/s3-server.ts';

export interface Stage {
  readonly kafka: Kafka;
  readonly admin: Admin;
  readonly bootstrapServers: string;
  /** The same broker, with a round trip of 100 ms. */
  readonly distantServers: string;
  readonly postgres: Postgres;
  readonly s3: () => Promise<S3Server>;
  /** Disposed of when the benchmark ends. */
  readonly cleanUp: AsyncDisposableStack;
  readonly progress: Progress;
  /** How many rows or records a run moves. */
  readonly count: number;
}

export interface ConnectCase {
  readonly name: string;
  readonly about: string;
  /** Whether the JVM has no connector to compare with. */
  readonly isOursOnly?: true;
  /** Whether the case before it has warmed up the same code. */
  readonly isWarm?: true;
  /** How long the JVM warms up, if it needs longer than in the other cases. */
  readonly warmUpMs?: number;
  prepare?(stage: Stage): Promise<void>;
  /** `name` is new for each run, and serves for its connector, slot and topics. */
  run(stage: Stage, worker: WorkerProcess, name: string): Promise<Results>;
}

const MAX_RUN_MS = 8000;

/**
 * Measures until `total` is reached, or for 8 s. The rate counts from the first progress. CPU time counts from the
 * moment at which the task runs, because a worker does much of its work before anything arrives.
 */
export async function throughput(
  worker: WorkerProcess,
  name: string,
  total: number,
  progress: () => Promise<number>,
): Promise<Results> {
  resetPeak(worker.pid);
  await worker.rest.reaches(name, 'RUNNING');
  const [before, startCpu] = [await progress(), cpuSecondsOf(worker.pid)!];
  let first = before;
  for (let polls = 1; first === 0; polls++) {
    await sleep(5);
    first = await progress();
    if (polls % 400 === 0) await worker.rest.reaches(name, 'RUNNING');
  }

  const startMs = performance.now();
  let last = first;
  while (last < total && performance.now() - startMs < MAX_RUN_MS) {
    await sleep(20);
    last = await progress();
  }

  return {
    'records/s': (1000 * (last - first)) / (performance.now() - startMs),
    'records per CPU second': (last - before) / (cpuSecondsOf(worker.pid)! - startCpu),
    'peak MiB': residentOf(worker.pid)!.peakMiB,
  };
}

/** Returns the number of records in a topic, or 0 while it does not exist. */
export async function recordsIn({ admin }: Stage, topic: string, partitions = 1): Promise<number> {
  if (!(await admin.listTopics()).some(({ name }) => name === topic)) return 0;
  const queries = Array.from({ length: partitions }, (_, partition) => ({ topic, partition, at: 'latest' as const }));
  const ends = await admin.listOffsets(queries).catch(() => []);
  return ends.reduce((sum, { offset }) => sum + offset, 0);
}

/** Deletes a connector, and the topic that it has filled. */
export async function remove({ admin }: Stage, worker: WorkerProcess, name: string, topic?: string): Promise<void> {
  await worker.rest.call('PUT', `/connectors/${name}/stop`);
  await worker.rest.reaches(name, 'STOPPED', 0);
  await worker.rest.call('DELETE', `/connectors/${name}`);
  if (topic !== undefined) await admin.deleteTopics(topic);
}
